/** The rows of a file by the values of some columns. */
import { STEP_LIMITS } from "../../base/mod.ts";
import { closestMatch, didYouMean } from "../../base/config/mod.ts";
import { JsonObject } from "../../model/record/mod.ts";
import { ContentError, FileError } from "../../formats/file_text.ts";
import { compareKeys, hashOf, type Key, toKey } from "./lookup_key.ts";
import type { OpenFile } from "../../formats/files/open_file.ts";
import { PackedRows } from "./packed_rows.ts";
import type { Slices } from "../../steps/in_slices.ts";
import type { RecordReader } from "../../formats/input.ts";
import { openReader, type ReadOptions } from "../../formats/record_reader.ts";

export type TableOptions = ReadOptions & {
  readonly slices: Slices;
  readonly keyColumns: readonly string[];
  /** What the table may take however little memory is left. */
  readonly grantedBytes: number;
  readonly freeMemoryBytes: (() => number) | undefined;
};

/** Other work runs between two reads. */
const READ_BYTES = 8 * 1_024;

const DECODER = new TextDecoder();

export class LookupTable {
  takenBytes = 0;
  /** The first row in JSON, with null for each value. */
  nullRow: string | undefined;
  readonly #rows: PackedRows;

  private constructor(private readonly options: TableOptions, fileBytes: number) {
    // A compressed file can have a row per byte.
    this.#rows = new PackedRows(fileBytes, (bytes) => this.#reserve(bytes));
  }

  /** Throws FileError if any row cannot be read: a table with holes would give wrong results. */
  static async read(file: OpenFile, options: TableOptions): Promise<LookupTable> {
    const table = new LookupTable(options, (await file.readState()).size);
    try {
      await table.#read(await openReader(file, { ...options, readBytes: READ_BYTES }));
      return table;
    } catch (error) {
      table.free();
      throw error;
    }
  }

  /** The different rows with this key, as JSON objects. The table keeps at most two. */
  find(key: Key): string[] {
    const exact: string[] = [];
    const byValue: string[] = [];
    for (const row of this.#rows.find(hashOf(key))) {
      const match = compareKeys(key, toKey(this.#keyValuesOf(JsonObject.parse(row)!))!);
      if (match === "exact") exact.push(row);
      else if (match === "by_value") byValue.push(row);
    }
    return exact.length > 0 ? exact : byValue;
  }

  /** The last call. */
  free(): void {
    this.#rows.free();
  }

  async #read(reader: RecordReader): Promise<void> {
    const { keyColumns, slices } = this.options;
    const unseen = new Set(keyColumns);
    let [count, bytes] = [0, 0];
    let names: readonly string[] | undefined;
    for (let records; (records = await reader.read("final")).length > 0;) {
      for (const { payload, error, line } of records) {
        if (slices.isOver()) await slices.pause();
        const row = error === undefined ? JsonObject.parse(DECODER.decode(payload)) : undefined;
        if (row === undefined) throw new ContentError(`line ${line}: ${error ?? NO_OBJECT}`);
        checkSize(count, bytes += payload.length);
        names ??= row.names;
        this.nullRow ??= withNulls(row);
        const values = this.#keyValuesOf(row);
        if (unseen.size > 0) keyColumns.forEach((name, i) => values[i] && unseen.delete(name));
        const key = toKey(values);
        if (key === undefined) continue;
        if (this.#isKnown(key, row)) continue;
        this.#rows.add(hashOf(key), row);
        count++;
      }
    }
    if (reader.mark.offset === 0) throw new FileError("is empty");
    const [column] = unseen;
    if (column === undefined || names === undefined) return;
    const hint = didYouMean(closestMatch(column, names)) ||
      `; it has ${names.slice(0, 20).join(", ")}`;
    throw new ContentError(`has no column ${column}${hint}`);
  }

  /** Whether the row changes no result: an equal one is there, or its key is ambiguous already. */
  #isKnown(key: Key, row: JsonObject): boolean {
    const twins = this.find(key).map((it) => JsonObject.parse(it)!)
      .filter((it) => compareKeys(key, toKey(this.#keyValuesOf(it))!) === "exact");
    const isEqual = (twin: JsonObject): boolean =>
      twin.names.length === row.names.length &&
      row.names.every((name) => twin.get(name)?.trim() === row.get(name)?.trim());
    return twins.length > 1 || twins.some(isEqual);
  }

  #keyValuesOf(row: JsonObject): (string | undefined)[] {
    return this.options.keyColumns.map((name) => valueAt(row, name));
  }

  #reserve(bytes: number): void {
    const isGranted = (this.takenBytes += bytes) <= this.options.grantedBytes;
    if (isGranted || bytes <= (this.options.freeMemoryBytes?.() ?? Infinity)) return;
    throw new FileError(
      `does not fit in memory, which is near its limit after ${
        Math.round(this.takenBytes / 1e6)
      } MB ` +
        "of the table; raise the memory limit, remove columns, or join in a database",
    );
  }
}

const NO_OBJECT = "is not a JSON object; for lines of text, set format: text and column: line";

function withNulls({ prefixes, values }: JsonObject): string {
  const nulls = values.map((value, i) => {
    const inner = JsonObject.parse(value);
    return prefixes[i] + (inner?.names.length ? withNulls(inner) : "null");
  });
  return `{${nulls.join()}}`;
}

/** `path` is the name of a field, or else names with dots. */
function valueAt(object: JsonObject | undefined, path: string): string | undefined {
  const [value, dot] = [object?.get(path), path.indexOf(".")];
  if (value !== undefined || dot < 0) return value;
  const inner = object?.get(path.slice(0, dot));
  return inner === undefined ? undefined : valueAt(JsonObject.parse(inner), path.slice(dot + 1));
}

function checkSize(rowCount: number, bytes: number): void {
  const { lookupRows, lookupBytes } = STEP_LIMITS;
  if (rowCount < lookupRows && bytes <= lookupBytes) return;
  throw new FileError(
    `is too large: the limit is ${lookupRows} rows and ${lookupBytes} bytes as JSON; ` +
      "remove columns, or join in a database",
  );
}
