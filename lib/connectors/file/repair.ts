/** New options are meant to repair the lines that failed, so their file is read again. */
import { crc32 } from "node:zlib";
import type { SourceContext } from "../../steps/step.ts";
import type { SourceOptions } from "./source_options.ts";

/** The reasons for which a position is given up. A rotation is none: its next file is new input. */
export const READ_AGAIN = {
  changed: "it differs from the file that was read before",
  repair: "the options of the source have changed after it had unreadable lines",
} as const;

/** The options that choose files, and do not decide which lines are dead letters. */
export const CHOICE_OPTIONS: readonly string[] = [
  "path",
  "follow",
  "since",
  "exclude",
  "loadChecks",
  "allowMissingColumns",
  "ignoreTableLog",
];

export function checksumOfOptions(options: SourceOptions): number {
  const deciding = Object.entries(options).filter(([name]) => !CHOICE_OPTIONS.includes(name));
  return crc32(JSON.stringify(Object.fromEntries(deciding)));
}

/** With `exactlyOnce` there is no repair, since the other lines would get new ids. */
export function isRepair(
  { failedOptions }: { readonly failedOptions: number },
  { name, optionsChecksum }: { readonly name: string; readonly optionsChecksum: number },
  context: SourceContext<"exactlyOnce">,
): boolean {
  if ([0, optionsChecksum].includes(failedOptions)) return false;
  if (!context.hasExactlyOnce?.()) return true;
  // On a node, `apply` has warned of the edit.
  if (context.mode.job === undefined) return false;
  const text = `${name} is not read again with the new options, since its other rows would be ` +
    "written twice; put the lines that have failed into a new file, and move this one away";
  context.status.report({ kind: "warning", code: "earlier_state", key: `repair ${name}`, text });
  return false;
}
