/** Writes whole files and bodies, in two passes: a header or schema needs all records. */
import { Buffer } from "node:buffer";
import { NO_BYTES } from "../../base/mod.ts";
import { RecordError, RecordList, type Shape, StepRecord } from "../../model/record/mod.ts";
import type { DeclaredTypes } from "../../model/values/mod.ts";
import type { OutputNotices } from "../changed_values.ts";
import type { Work } from "../in_slices.ts";
import { type Compression, COMPRESSIONS } from "./compression.ts";
import { CsvOutput, type CsvOutputOptions } from "./csv_output.ts";
import type { ReadableFile } from "./input.ts";

export type OutputOptions = CsvOutputOptions & {
  readonly compression?: Compression | "snappy" | "none" | undefined;
  readonly schema?: DeclaredTypes | undefined;
  readonly changes?: boolean | undefined;
  readonly types?: "all" | "spark" | undefined;
};

/** Payloads, each followed by a newline. A part has whole lines. */
export type Lines = AsyncIterable<Buffer> | Iterable<Buffer>;

/** Writes the files of one target. What it has learned of the fields carries over to the next file. */
export interface Encoder {
  /** The first pass. Throws RecordError or InvalidJsonError if the format cannot have the record. */
  accept(record: StepRecord): void;
  /** Of the columns of a file that is encoded now, by their paths. */
  types?(): ReadonlyMap<string, string>;
  /** Before any record: keeps to the types of an earlier file where it can, and returns them. */
  follow?(earlier: ReadableFile): Promise<ReadonlyMap<string, string>>;
  /** The file with records that were accepted. `pathTypes`: for the entry `PATH_TYPES_KEY`, if the format has one. */
  encode(lines: Lines, pathTypes?: string): AsyncIterable<Uint8Array>;
}

export type CreateEncoder = (shape: Shape | undefined) => Encoder;

export type FormatOutput = {
  readonly extension: string;
  readonly contentType: string;
  /** It compresses its own blocks, and stores the types of the source. */
  readonly isBinary: boolean;
  load(options: OutputOptions, notices: OutputNotices): Promise<CreateEncoder>;
};

export const JSON_LINES_OUTPUT: FormatOutput = {
  ...{ extension: ".jsonl", contentType: "application/x-ndjson", isBinary: false },
  load: (options) =>
    Promise.resolve(() => ({ accept() {}, encode: (lines) => compress(lines, options) })),
};

export const CSV_OUTPUT: FormatOutput = {
  ...{ extension: ".csv", contentType: "text/csv", isBinary: false },
  load: (options, notices) =>
    Promise.resolve((shape) => new CsvEncoder(new CsvOutput(options, notices), options, shape)),
};

/** The compression around a text format. */
export function outerCompression({ compression }: OutputOptions): Compression | undefined {
  return compression === "gzip" || compression === "zstd" ? compression : undefined;
}

const MEMBER_BYTES = 4 * 1024 ** 2;

async function* compress(parts: Lines, options: OutputOptions): AsyncGenerator<Uint8Array> {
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

const BLANK = new StepRecord(NO_BYTES);

class CsvEncoder implements Encoder {
  #columns: readonly string[];

  constructor(
    private readonly csv: CsvOutput,
    private readonly options: OutputOptions,
    private readonly shape: Shape | undefined,
  ) {
    this.#columns = options.columns ?? [];
  }

  accept(record: StepRecord): void {
    const { columns, results: [result] } = finish(
      this.csv.toRows(RecordList.of([record]), this.#columns),
    );
    if (result?.kind === "failed") throw new RecordError(result.error);
    this.#columns = columns;
  }

  encode(lines: Lines): AsyncIterable<Uint8Array> {
    const declared = this.shape?.fields.map(({ name }) => name) ?? [];
    const columns = this.#columns.length > 0 ? this.#columns : declared;
    return compress(this.#toRows(lines, columns), this.options);
  }

  async *#toRows(lines: Lines, columns: readonly string[]): AsyncGenerator<Buffer> {
    const csv = new CsvOutput(this.options);
    if (columns.length > 0) yield Buffer.from(csv.headerOf(columns));
    for await (const part of lines) {
      const records = splitLines(part).map((line) => BLANK.withPayload(line));
      yield Buffer.from(finish(csv.toRows(RecordList.of(records), columns)).rows);
    }
  }
}

function finish<T>(work: Work<T>): T {
  for (;;) {
    const next = work.next();
    if (next.done) return next.value;
  }
}
