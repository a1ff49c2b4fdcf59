/** The flags of `copy` that set the options of its steps. */
import type { NamedOption } from "../../../base/mod.ts";
import { findStep } from "../../../engine/catalog/mod.ts";
import { optionsSchema } from "../../../steps/mod.ts";
import { escapeControlCharacters } from "../output/format.ts";
import type { CopySteps } from "./manifest.ts";

/** Options with a flag of their own, and the name of its value. The others are set with `--read` or `--write`. */
const OWN_FLAGS = {
  source: new Map<string, readonly [flag: string, value?: string]>([
    ["sheet", ["--sheet", "NAME"]],
    ["types", ["--type", "COLUMN=TYPE"]],
    ["nulls", ["--null", "WORD"]],
    ["snakeCase", ["--snake-case"]],
    ["fileColumn", ["--file-column", "NAME"]],
    ["headers", ["--http-header", "NAME=env:VARIABLE"]],
    ["table", ["--table", "NAME"]],
    ["tables", ["--table", "PATTERN"]],
    ["exclude", ["--exclude", "PATTERN"]],
    ["excludeColumns", ["--exclude-column", "TABLE.COLUMN"]],
    ["query", ["--query", "SQL"]],
    ["cursor", ["--cursor", "COLUMNS"]],
    ["sheets", ["--sheet", "'*'"]],
    ["excludeSheets", ["--exclude", "SHEET"]],
  ]),
  sink: new Map<string, readonly [flag: string, value?: string]>([
    ["key", ["--key", "COLUMNS"]],
    ["table", ["--into", "NAME"]],
    ["convert", ["--convert", "TABLE.COLUMN=CONVERSION"]],
  ]),
} as const;

type Role = keyof typeof OWN_FLAGS;

/** Returns the flags for the options that a step has named, as alternatives; "" if there are none. */
export function formatFlags(
  steps: CopySteps,
  namedBy: Role,
  options: readonly NamedOption[],
): string {
  const flags = options.flatMap((option) => findFlag(steps, namedBy, option) ?? []);
  return [...new Set(flags)].join(" or ");
}

/** A sink can name an option of the source. */
function findFlag(steps: CopySteps, namedBy: Role, [name, value]: NamedOption): string | undefined {
  const role = ([namedBy, "source", "sink"] as const).find((it) => hasOption(steps, it, name));
  if (role === undefined) return undefined;
  // Without `header`, the row with the old names would be data.
  if (name === "columns" && role === "source" && value === undefined) {
    const header = "header" in steps.source.options ? "" : " --read header=true";
    return `--read 'columns=[NAME,…]'${header}`;
  }
  // A flag takes no empty value.
  if (name === "nulls" && value === "") return withValue("--read", 'nulls=[""]');
  // A source of files takes the names in `--exclude` for sheets.
  const isFileExclusion = name === "exclude" && hasOption(steps, role, "excludeSheets");
  const [flag, placeholder] = (isFileExclusion ? undefined : OWN_FLAGS[role].get(name)) ?? [];
  if (flag === undefined) {
    const general = role === "source" ? "--read" : "--write";
    // A list, a map or a pattern needs quotes in a shell. A string in quotes has them already.
    if (/^[[{]|\*/.test(value ?? "")) return withValue(general, `${name}=${value}`);
    return `${general} ${name}=${value ?? "VALUE"}`;
  }
  if (placeholder === undefined) return flag;
  return value === undefined ? `${flag} ${placeholder}` : withValue(flag, value);
}

export function hasOption(steps: CopySteps, role: Role, name: string): boolean {
  const kind = findStep(role, steps[role].name);
  const [option = ""] = name.split(".");
  return kind !== undefined && option in (optionsSchema(kind).properties ?? {});
}

/** The result can be pasted into a shell. */
export function withValue(flag: string, value: string): string {
  const word = /^[\w./=,+-]+$/.test(value) ? value : `'${value.replaceAll("'", "'\\''")}'`;
  return `${flag}${value.startsWith("-") ? "=" : " "}${escapeControlCharacters(word)}`;
}
