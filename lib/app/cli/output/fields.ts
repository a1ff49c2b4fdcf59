import { escapeControlCharacters } from "./format.ts";

/** Formats one name and value per line, and leaves out empty values. */
export function formatFields(fields: readonly (readonly [name: string, value: string])[]): string {
  return fields.filter(([, value]) => value !== "")
    .map(([name, value]) => `${`${name}:`.padEnd(14)}${escapeControlCharacters(value)}`)
    .join("\n");
}
