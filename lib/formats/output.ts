/** Writes whole files and bodies, in two passes: a header or schema needs all records. */
import { Buffer } from "node:buffer";
import {
  CellRows,
  type JsonObject,
  quoteString,
  RecordError,
  RecordList,
  type Shape,
  StepRecord,
  toJsonLines,
} from "../model/record/mod.ts";
import type { DeclaredTypes } from "../model/values/mod.ts";
import { literalsOf } from "../steps/literals.ts";
import type { MissingFields } from "../steps/missing_fields.ts";
import { finish } from "../steps/in_slices.ts";
import { type Compression, COMPRESSIONS } from "./compression.ts";
import { checkCsvRows, writeCsvRows } from "./csv/csv_cell_output.ts";
import { CsvOutput, type CsvOutputOptions } from "./csv/csv_output.ts";
import type { ReadableFile } from "./input.ts";

export type OutputOptions = CsvOutputOptions & {
  readonly compression?: Compression | "snappy" | "none" | undefined;
  readonly types?: DeclaredTypes | undefined;
  readonly changes?: boolean | undefined;
  readonly typeSet?: "all" | "spark" | undefined;
};

/** Whole payloads, each followed by a newline; or cells that were accepted, which are valid until the next part. */
export type Part = Buffer | CellRows;
export type Parts = AsyncIterable<Part> | Iterable<Part>;

/** Writes the files of one target. What it has learned of the fields carries over to the next file. */
export interface Encoder {
  /**
   * The first pass. Throws RecordError or InvalidJsonError if the format cannot have the record. The second pass has no
   * shapes, so this returns a line in place of the payload if the shape decides how a value is written.
   */
  accept(record: StepRecord): string | undefined;
  /** Accepts all rows. Returns false, and changes nothing, if they must be accepted as records. */
  acceptCells?(rows: CellRows): boolean;
  /** Of the columns of a file that is encoded now, by their paths. */
  types?(): ReadonlyMap<string, string>;
  /** Before any record: keeps to the types of an earlier file where it can, and returns them. */
  follow?(earlier: ReadableFile): Promise<ReadonlyMap<string, string>>;
  /**
   * The file with records that were accepted. The caller can pass each result to `freeBytes`, which then also frees
   * a part that is passed through. `pathTypes`: for the entry `PATH_TYPES_KEY`, if the format has one.
   */
  encode(parts: Parts, pathTypes?: string): AsyncIterable<Uint8Array>;
}

export type CreateEncoder = (shape: Shape | undefined) => Encoder;

export type FormatOutput = {
  readonly extension: string;
  readonly contentType: string;
  /** It compresses its own blocks, and stores the types of the source. */
  readonly isBinary: boolean;
  load(options: OutputOptions, missing: MissingFields): Promise<CreateEncoder>;
};

export const JSON_LINES_OUTPUT: FormatOutput = {
  ...{ extension: ".jsonl", contentType: "application/x-ndjson", isBinary: false },
  load: (options) =>
    Promise.resolve(() => ({
      accept: () => undefined,
      acceptCells: () => true,
      encode: (parts) => compress(toLines(parts), options),
    })),
};

export const CSV_OUTPUT: FormatOutput = {
  ...{ extension: ".csv", contentType: "text/csv", isBinary: false },
  load: (options, missing) =>
    Promise.resolve((shape) => new CsvEncoder(new CsvOutput(options, missing), options, shape)),
};

/** The compression around a text format. */
export function outerCompression({ compression }: OutputOptions): Compression | undefined {
  return compression === "gzip" || compression === "zstd" ? compression : undefined;
}

/** The payloads of the parts, each followed by a newline. */
export async function* toLines(parts: Parts): AsyncGenerator<Buffer> {
  for await (const part of parts) yield part instanceof CellRows ? toJsonLines(part).copy() : part;
}

const MEMBER_BYTES = 4 * 1024 ** 2;

export async function* compress(
  parts: AsyncIterable<Buffer>,
  options: OutputOptions,
): AsyncGenerator<Uint8Array> {
  const name = outerCompression(options);
  if (name === undefined) return yield* parts;
  let [waiting, bytes, isEmpty]: [Buffer[], number, boolean] = [[], 0, true];
  for await (const part of parts) {
    waiting.push(part);
    if ((bytes += part.length) < MEMBER_BYTES) continue;
    yield await COMPRESSIONS[name].pack(Buffer.concat(waiting));
    [waiting, bytes, isEmpty] = [[], 0, false];
  }
  if (bytes > 0 || isEmpty) yield await COMPRESSIONS[name].pack(Buffer.concat(waiting));
}

/** For a long text, five times as fast as a Buffer. */
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });

export function splitLines(part: Buffer): string[] {
  const lines = DECODER.decode(part).split("\n");
  lines.pop();
  return lines;
}

/** Returns the line of an object with other values. `valueOf` returns JSON, or undefined to keep a value. */
export function replaceValues(
  { names, values }: JsonObject,
  valueOf: (name: string) => string | undefined,
): string {
  const members = names.map((name, i) => `${quoteString(name)}:${valueOf(name) ?? values[i]}`);
  return `{${members.join()}}`;
}

class CsvEncoder implements Encoder {
  #columns: readonly string[];

  constructor(
    private readonly csv: CsvOutput,
    private readonly options: OutputOptions,
    private readonly shape: Shape | undefined,
  ) {
    this.#columns = options.columns ?? [];
  }

  accept(record: StepRecord): string | undefined {
    const { columns, results: [result] } = finish(
      this.csv.toRows(RecordList.of([record]), this.#columns),
    );
    if (result?.kind === "failed") {
      throw new RecordError({ text: result.error, options: result.options });
    }
    this.#columns = columns;
    const literals = literalsOf(record.shape);
    return literals && replaceValues(record.object, (name) => literals.get(name));
  }

  acceptCells(rows: CellRows): boolean {
    const layout = this.csv.layoutOf(rows, this.#columns);
    if (layout === undefined) return false;
    try {
      checkCsvRows(rows, layout);
      return true;
    } catch (error) {
      if (error instanceof RecordError) return false;
      throw error;
    }
  }

  encode(parts: Parts): AsyncIterable<Uint8Array> {
    const declared = this.shape?.fields.map(({ name }) => name) ?? [];
    const columns = this.#columns.length > 0 ? this.#columns : declared;
    return compress(this.#toRows(parts, columns), this.options);
  }

  async *#toRows(parts: Parts, columns: readonly string[]): AsyncGenerator<Buffer> {
    const csv = this.csv.forAccepted();
    if (columns.length > 0) yield Buffer.from(csv.headerOf(columns));
    for await (const part of parts) {
      const layout = part instanceof CellRows ? csv.layoutOf(part, columns) : undefined;
      if (layout !== undefined) {
        yield writeCsvRows(part as CellRows, layout).copy();
        continue;
      }
      const lines = splitLines(part instanceof CellRows ? toJsonLines(part).written : part);
      const records = lines.map((line) => StepRecord.ofText(line));
      yield finish(csv.toRows(RecordList.of(records), columns)).rows;
    }
  }
}
