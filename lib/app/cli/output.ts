import { stringify } from "@std/yaml";
import stringWidth from "string-width";
import type { Invocation } from "./command.ts";
import { escapeControlCharacters } from "./format.ts";
import type { Io } from "./io.ts";

/** Prints a result in the format of `--output`: `data` as JSON or YAML, or `text`. */
export function printResult(
  io: Io,
  { output }: Pick<Invocation, "output">,
  data: unknown,
  text: () => string,
): void {
  switch (output) {
    case "table":
      return io.out(withNewline(text()));
    case "json":
      return io.out(`${JSON.stringify(data, null, 2)}\n`);
    case "yaml":
      return io.out(stringify(data, { lineWidth: -1 }));
    default: {
      const rest: never = output;
      return rest;
    }
  }
}

/** As `printResult`, for one of many results: JSON takes a line, and YAML a document. */
export function printItem(
  io: Io,
  { output }: Pick<Invocation, "output">,
  data: unknown,
  text: () => string,
): void {
  if (output === "json") return io.out(`${JSON.stringify(data)}\n`);
  if (output === "yaml") io.out("---\n");
  printResult(io, { output }, data, text);
}

function withNewline(text: string): string {
  return text.endsWith("\n") ? text : `${text}\n`;
}

const COLUMN_GAP = 3;

/** Formats rows in aligned columns. Returns `emptyText` if there are no rows. */
export function formatTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  emptyText: string,
): string {
  if (rows.length === 0) return emptyText;
  const lines = [head, ...rows].map((row) =>
    row.map(escapeControlCharacters).map((text) => ({ text, width: stringWidth(text) }))
  );
  const widths = head.map((_, i) =>
    lines.reduce((most, row) => Math.max(most, row[i]?.width ?? 0), 0)
  );
  return lines.map((row) =>
    row.map(({ text, width }, i) => text + " ".repeat((widths[i] ?? width) - width + COLUMN_GAP))
      .join("").trimEnd()
  ).join("\n");
}
