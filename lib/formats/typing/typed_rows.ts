/** The rows of CSV that one pattern checks, so that their values need only be cut out. */
import { SPECIAL_BYTES } from "../../model/record/mod.ts";
import type { PlainLines } from "../file_text.ts";
import { CsvCells } from "./csv_cells.ts";
import { PatternChain } from "./pattern_chain.ts";
import { literalPattern, NO_MATCH } from "./reading.ts";
import type { PlainColumn, RowTyping } from "./typing.ts";

const QUOTE = 0x22;

/** `start`: a pattern for what the line must not begin with. `anyValue`: one for a value of text. */
export function typedPlainRows(
  { layout, added, label: { shape } }: Pick<RowTyping, "layout" | "label" | "added">,
  columns: readonly PlainColumn[],
  delimiter: string,
  { start, anyValue }: { readonly start: string; readonly anyValue: string },
): PlainLines {
  const separator = literalPattern(delimiter);
  const values = columns.map(({ pattern }) => {
    if (pattern === undefined) return anyValue;
    const quoted = pattern.replaceAll(/\\x(22|5c|[01].)/g, NO_MATCH);
    // The lookahead keeps a mismatch from trying every alternative of all columns before it.
    return String.raw`(?:${quoted.replaceAll(separator, NO_MATCH)}|"(?:${quoted})?"|)` +
      String.raw`(?![^${separator}\r\n])`;
  });
  const { names } = layout;
  const byte = delimiter.charCodeAt(0);
  const hasCells = added === undefined && SPECIAL_BYTES[byte] === 1 &&
    new Set(names).size === names.length;
  return {
    pattern: new PatternChain(values.map((value, i) => (i === 0 ? start : separator) + value)),
    toRow(line) {
      const values = toValues(line, delimiter, columns);
      if (added !== undefined) values.splice(added.index, 0, added.json);
      return { layout: added?.layout ?? layout, values };
    },
    cells: hasCells ? new CsvCells({ names, shape }, columns, byte) : undefined,
  };
}

function toValues(line: string, delimiter: string, columns: readonly PlainColumn[]): string[] {
  const { length } = columns;
  const values = new Array<string>(length);
  let at = 0;
  for (let i = 0; i < length; i++) {
    const column = columns[i] as PlainColumn;
    if (at < line.length && line.charCodeAt(at) === QUOTE) {
      const end = line.indexOf('"', at + 1);
      values[i] = end === at + 1 ? column.quotedEmpty : column.toJson(line.slice(at + 1, end));
      at = end + 2;
    } else {
      const end = i === length - 1 ? line.length : line.indexOf(delimiter, at);
      values[i] = end === at ? column.empty : column.toJson(line.slice(at, end));
      at = end + 1;
    }
  }
  return values;
}
