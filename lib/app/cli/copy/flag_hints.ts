/** The messages of steps name options. A user of `copy` needs the flags that set them. */
import { findStep } from "../../../engine/catalog/mod.ts";
import { optionsSchema } from "../../../steps/mod.ts";
import type { CopySteps } from "./manifest.ts";

const READ_FLAGS = new Map([
  ["sheet", "--sheet NAME"],
  ["types", "--type COLUMN=TYPE"],
  ["nulls", "--null WORD"],
  ["snakeCase", "--snake-case"],
  ["table", "--table NAME"],
  ["tables", "--table PATTERN"],
  ["exclude", "--exclude PATTERN"],
  ["query", "--query SQL"],
]);
const WRITE_FLAGS = new Map([["key", "--key COLUMNS"], ["table", "--into NAME"]]);

const HAS_DATA = /, so nothing is written to it with requireEmpty$/m;
const REPLAY = /run with --replay$/m;
/** Such as `set dateOrder: dmy`, `with skipRows` or `or decimalMark: ","`. */
const NAMED = /\b(set|with|or|to|in|by) `?([a-z]\w*)(?:: ("[^"]*"|[\w-]+))?/g;

/** Returns a function that adds a line to a message for the options that it names. */
export function flagHints({ source, sink }: CopySteps): (text: string) => string {
  const sides = [
    { flag: "--read", names: namesOf("source", source.name), own: READ_FLAGS },
    { flag: "--write", names: namesOf("sink", sink.name), own: WRITE_FLAGS },
  ];
  const remedy = "createKey" in sink.options
    ? "--append to keep it, --key COLUMNS to update it, or --replace"
    : "--append to keep it, or --replace";
  const shown = new Set<string>();
  return (text) => {
    if (HAS_DATA.test(text)) return text.replace(HAS_DATA, `; add ${remedy}`);
    if (REPLAY.test(text) && sink.options.replace) return text.replace(REPLAY, "copy again");
    if (REPLAY.test(text) && sink.options.requireEmpty) return text.replace(REPLAY, "$& --append");
    // A sink can name an option of the source.
    const order = text.includes("copy/to:") ? sides.toReversed() : sides;
    const flags = Array.from(text.matchAll(NAMED)).flatMap(([, verb, name = "", value]) => {
      // Most names are ordinary words too.
      const isOption = verb === "set" || value !== undefined || /[A-Z]/.test(name);
      const side = order.find(({ names }) => names.includes(name));
      if (side === undefined || !isOption || !/copy\/(from|to):/.test(text)) return [];
      return side.own.get(name) ?? `${side.flag} ${name}=${value ?? "VALUE"}`;
    });
    const line = `  with copy: ${[...new Set(flags)].join(" or ")}\n`;
    return flags.length > 0 && shown.size < shown.add(line).size ? text + line : text;
  };
}

function namesOf(role: "source" | "sink", name: string): string[] {
  const kind = findStep(role, name);
  return Object.keys(kind === undefined ? {} : optionsSchema(kind).properties ?? {});
}
