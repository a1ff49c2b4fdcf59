/** Options in the config of a stage, whose values are strings. */
import { tryParseJson } from "../../base/mod.ts";
import { asReference } from "./reference.ts";

/** Values that are not strings become JSON. */
export function toStageConfig(options: Readonly<Record<string, unknown>>): Map<string, string> {
  return new Map(
    Object.entries(options).map(([name, value]) => [
      name,
      typeof value === "string" ? value : JSON.stringify(value),
    ]),
  );
}

/**
 * The options as `validateOptions` and `openStep` take them. They also accept JSON where an option is
 * not a string; only a reference could be taken for a string.
 */
export function fromStageConfig(config: ReadonlyMap<string, string>): Record<string, unknown> {
  return Object.fromEntries(
    [...config].map(([name, text]) => [name, referenceIn(text) ?? text]),
  );
}

function referenceIn(text: string): unknown {
  if (!text.startsWith("{")) return undefined;
  return asReference(tryParseJson(text));
}
