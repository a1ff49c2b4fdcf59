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
/** Such as `set dateOrder: dmy`, `with skipRows` or `or decimalMark: ","`. */
const NAMED = /\b(set|with|or|to|in|by) `?([a-z]\w*)(?:: ("[^"]*"|[\w-]+))?/g;

/** Returns a function that adds a line to a message for the options that it names. */
export function flagHints({ source, sink }: CopySteps): (text: string) => string {
  const sides = [
    { stage: "copy/from", flag: "--read", names: namesOf("source", source.name), own: READ_FLAGS },
    { stage: "copy/to", flag: "--write", names: namesOf("sink", sink.name), own: WRITE_FLAGS },
  ];
  const remedy = "createKey" in sink.options
    ? "--append to keep it, --key COLUMNS to update it, or --replace"
    : "--append to keep it, or --replace";
  const shown = new Set<string>();
  return (text) => {
    if (HAS_DATA.test(text)) return text.replace(HAS_DATA, `; add ${remedy}`);
    const side = sides.find(({ stage }) => text.includes(`${stage}:`));
    const flags = Array.from(text.matchAll(NAMED)).flatMap(([, verb, name = "", value]) => {
      // Most names are ordinary words too.
      const isOption = verb === "set" || value !== undefined || /[A-Z]/.test(name);
      if (side === undefined || !isOption || !side.names.includes(name)) return [];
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
