/** A row that cannot be read keeps the header of its file, so that it can be corrected as a row. */
import { RecordError } from "../../model/record/mod.ts";
import { parseCsvRow } from "./csv.ts";
import type { Dialect } from "./csv_row.ts";

const MAX_HEADER_CHARS = 8_192;

type RowHeader = Dialect & { readonly names: readonly string[] };

/** Returns undefined for a header that is too long for metadata. */
export function encodeRowHeader(header: RowHeader): string | undefined {
  const encoded = JSON.stringify(header);
  return encoded.length > MAX_HEADER_CHARS ? undefined : encoded;
}

/** Returns the row as a JSON object. Throws RecordError if it does not fit the header. */
export function readCorrectedRow(row: string, encodedHeader: string): string {
  const { names, delimiter, quote, escape } = JSON.parse(encodedHeader) as RowHeader;
  const values = parseCsvRow(row.replace(/\r?\n$/, ""), delimiter, undefined, { quote, escape });
  if (values.length !== names.length) {
    const count = `${values.length} ${values.length === 1 ? "value" : "values"}`;
    throw new RecordError(`the row has ${count}; its columns are ${names.join(", ")}`);
  }
  // An object would move names that are numbers to the front.
  const fields = names.map((name, i) => `${JSON.stringify(name)}:${JSON.stringify(values[i])}`);
  return `{${fields.join(",")}}`;
}
