import stringWidth from "string-width";
import { formatYaml } from "../../api/operations/format_yaml.ts";
import type { Invocation } from "./command.ts";
import { escapeControlCharacters, escapeForTerminal, formatJson } from "./format.ts";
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
      return io.out(withNewline(escapeForTerminal(text())));
    case "json":
      return io.out(`${formatJson(data, 2)}\n`);
    case "yaml":
      return io.out(formatYaml(data));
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
  if (output === "json") return io.out(`${formatJson(data)}\n`);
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
  return rows.length === 0 ? emptyText : alignRows([head, ...rows], []).join("\n");
}

/** A table that is printed in parts. A column only grows, and the head is then printed again. */
export class GrowingTable {
  readonly #widths: number[] = [];
  #printedHead: string | undefined;

  constructor(private readonly head: readonly string[]) {}

  /** Returns whole lines. */
  format(rows: readonly (readonly string[])[]): string {
    if (rows.length === 0) return "";
    const lines = alignRows([this.head, ...rows], this.#widths);
    const isHeadCurrent = lines[0] === this.#printedHead;
    this.#printedHead = lines[0];
    return `${lines.slice(isHeadCurrent ? 1 : 0).join("\n")}\n`;
  }
}

/** Raises `widths` to those of the rows. */
function alignRows(rows: readonly (readonly string[])[], widths: number[]): string[] {
  const lines = rows.map((row) =>
    row.map(escapeControlCharacters).map((text) => ({ text, width: stringWidth(text) }))
  );
  for (const row of lines) {
    for (const [i, { width }] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, width);
  }
  return lines.map((row) =>
    row.map(({ text, width }, i) => text + " ".repeat((widths[i] ?? width) - width + COLUMN_GAP))
      .join("").trimEnd()
  );
}
