/** Writes records as a Parquet file, one row group at a time. */
import { Buffer } from "node:buffer";
import { gzipSync, zstdCompressSync } from "node:zlib";
import type { SchemaElement } from "hyparquet";
import { ByteWriter, ParquetWriter } from "hyparquet-writer";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { systemTimers } from "../../../base/system.ts";
import { yieldToIo } from "../../../base/wait.ts";
import {
  itemsOf,
  LayoutMatcher,
  membersOf,
  RecordError,
  type Shape,
  type StepRecord,
  TextRow,
} from "../../../model/record/mod.ts";
import type { ScalarType } from "../../../model/values/mod.ts";
import type { OutputNotices } from "../../changed_values.ts";
import { PATH_TYPES_KEY } from "../hive_paths.ts";
import type { ReadableFile } from "../input.ts";
import { type Encoder, type Lines, type OutputOptions, splitLines } from "../output.ts";
import { type Column, Columns, type Struct, typesIn } from "./columns.ts";
import { typeOfNumbers } from "./numbers.ts";
import { type Convert, converterOf, elementOf, NULL_ELEMENT } from "./scalars.ts";

const CODECS = { none: "UNCOMPRESSED", snappy: "SNAPPY", gzip: "GZIP", zstd: "ZSTD" } as const;

type Fields = { readonly names: readonly string[]; readonly values: readonly string[] };
type Stored = {
  readonly convert: Convert;
  readonly isText: boolean;
  readonly hasFloats: boolean;
  data: unknown[];
};

export class ParquetEncoder implements Encoder {
  readonly #columns: Columns;
  readonly #matcher = new LayoutMatcher();

  /** The names in `schema` that no record has had. */
  readonly #unseen: Set<string>;

  constructor(
    private readonly options: OutputOptions,
    shape: Shape | undefined,
    private readonly notices: OutputNotices,
  ) {
    const declared = options.schema ?? new Map();
    this.#columns = new Columns({
      declared,
      isForSpark: options.types === "spark",
      hasFixedTypes: options.changes === true,
      changed: notices.changed,
    }, shape);
    this.#unseen = new Set(declared.keys());
  }

  accept(record: StepRecord): void {
    const { names, values } = this.#fieldsOf(record.text);
    this.#columns.add(names, values, record.shape);
    if (this.#unseen.size > 0) this.#noteSeen(names, record);
  }

  #noteSeen(names: readonly string[], record: StepRecord): void {
    for (const path of this.#unseen) {
      const isFound = names.includes(path) ||
        (path.includes(".") && record.object.edit(path, (value) => value));
      this.notices.note(path, isFound, record);
      if (isFound) this.#unseen.delete(path);
    }
  }

  types(): ReadonlyMap<string, string> {
    return new Map(typesIn(this.#columns.root, ""));
  }

  async follow(earlier: ReadableFile): Promise<ReadonlyMap<string, string>> {
    const shape = await (await import("./read.ts")).readShape(earlier);
    const { changed } = this.notices;
    const options = { declared: new Map(), isForSpark: false, hasFixedTypes: false, changed };
    // A column with only nulls is read as JSON too.
    const types = new Map(
      typesIn(new Columns(options, shape).root, "").filter(([, it]) => it !== "json"),
    );
    this.#columns.followTypes(types);
    return types;
  }

  async *encode(lines: Lines, pathTypes?: string): AsyncGenerator<Uint8Array> {
    const file = new OutputFile(this.#columns.root, this.options);
    let bytes = 0;
    for await (const part of lines) {
      for (const line of splitLines(part)) {
        file.add(this.#fieldsOf(line));
        if ((bytes += line.length) < STEP_LIMITS.parquetGroupBytes && !file.isGroupFull) continue;
        yield await file.writeGroup();
        bytes = 0;
      }
      await yieldToIo(systemTimers);
    }
    if (bytes > 0) yield await file.writeGroup();
    yield file.finish(pathTypes);
  }

  #fieldsOf(text: string): Fields {
    const { layout } = this.#matcher.find(text) ?? {};
    if (layout) return { names: layout.names, values: new TextRow(layout, text).values };
    const members = membersOf(text);
    if (members === undefined) throw new RecordError("the payload is not a JSON object");
    const values = members.map(({ text, valueAt }) => text.slice(valueAt));
    return { names: members.map(({ key }) => key), values };
  }
}

class OutputFile {
  readonly #bytes = new ByteWriter();
  readonly #writer: ParquetWriter;
  readonly #columns = new Map<string, Stored>();
  #rowCount = 0;

  constructor({ fields }: Struct, { compression = "zstd", types }: OutputOptions) {
    const schema: SchemaElement[] = [{ name: "schema", num_children: fields.size }];
    for (const [name, column] of fields) {
      const start = schema.length;
      const convert = describe(name, column, schema, types === "spark");
      const isText = schema[start]?.converted_type === "UTF8";
      const hasFloats = schema.slice(start).some(({ type }) =>
        type === "FLOAT" || type === "DOUBLE"
      );
      this.#columns.set(name, { convert, isText, hasFloats, data: [] });
    }
    const compressors = { GZIP: gzipSync, ZSTD: zstdCompressSync };
    this.#writer = new ParquetWriter({
      writer: this.#bytes,
      schema: schema as never,
      codec: CODECS[compression],
      compressors: compressors as never,
    });
  }

  /** A column is encoded without a pause, and absent fields take memory too. */
  get isGroupFull(): boolean {
    const { parquetGroupRows, parquetGroupValues } = STEP_LIMITS;
    return this.#rowCount >= parquetGroupRows ||
      this.#rowCount * this.#columns.size >= parquetGroupValues;
  }

  add({ names, values }: Fields): void {
    const row = this.#rowCount++;
    for (let i = 0; i < names.length; i++) {
      const { convert, data } = this.#columns.get(names[i] as string)!;
      while (data.length < row) data.push(null);
      data[row] = convert(values[i] as string);
    }
  }

  /** The library writes a group per call. Those of the columns are merged, to pause between them. */
  async writeGroup(): Promise<Uint8Array> {
    const [writer, rowGroupSize] = [this.#writer, this.#rowCount];
    const [{ num_rows: rowsBefore }, first] = [writer, writer.row_groups.length];
    for (const [name, column] of this.#columns) {
      const { data } = column;
      column.data = [];
      while (data.length < rowGroupSize) data.push(null);
      const plain = plainValuesOf(column, data);
      const values = plain === undefined ? { data } : { data: plain, encoding: "PLAIN" as const };
      writer.write({ columnData: [{ name, ...values, offsetIndex: false }], rowGroupSize });
      await yieldToIo(systemTimers);
    }
    const groups = writer.row_groups.splice(first);
    writer.row_groups.push({
      columns: groups.flatMap(({ columns }) => columns),
      num_rows: BigInt(rowGroupSize),
      total_byte_size: groups.reduce((sum, it) => sum + it.total_byte_size, 0n),
    });
    for (const { meta_data } of groups.flatMap(({ columns }) => columns)) {
      if (meta_data?.statistics) meta_data.statistics = detached(meta_data.statistics);
    }
    [writer.num_rows, this.#rowCount] = [rowsBefore + BigInt(rowGroupSize), 0];
    return this.#take();
  }

  finish(pathTypes: string | undefined): Uint8Array {
    if (pathTypes) this.#writer.kvMetadata = [{ key: PATH_TYPES_KEY, value: pathTypes }];
    // With this mark, the library would have taken the text for a value, and quoted it.
    this.#writer.schema = this.#writer.schema.map((it) =>
      it.logical_type?.type === "JSON" ? { ...it, converted_type: "JSON" } : it
    );
    this.#writer.finish();
    return this.#take();
  }

  #take(): Uint8Array {
    const bytes = this.#bytes.getBytes().slice();
    this.#bytes.index = 0;
    return bytes;
  }
}

/** The footer keeps the statistics, and a slice of a string or buffer keeps the whole of it. */
export function detached<T extends object>(statistics: T): T {
  const entries = Object.entries(statistics).map(([name, value]) => {
    return [name, value instanceof Uint8Array ? new Uint8Array(value) : structuredClone(value)];
  });
  return Object.fromEntries(entries);
}

/** Undefined if the library may use a dictionary. In that, 0 and -0 would be one entry. */
function plainValuesOf({ isText, hasFloats }: Stored, data: unknown[]): unknown[] | undefined {
  if (isText) return isVaried(data) ? toUtf8(data as (string | null)[]) : undefined;
  return hasFloats && data.some(hasNegativeZero) ? data : undefined;
}

function hasNegativeZero(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return Object.is(value, -0);
  return !(value instanceof Uint8Array) && Object.values(value).some(hasNegativeZero);
}

const SAMPLE_VALUES = 1_000;

/** Whether a dictionary would save little. */
function isVaried(values: readonly unknown[]): boolean {
  const stride = Math.ceil(values.length / SAMPLE_VALUES);
  const sample = values.filter((value, i) => i % stride === 0 && value !== null);
  return new Set(sample).size > 0.8 * sample.length;
}

/** Views of one buffer. The library allocates one per string, which takes longer than all else. */
function toUtf8(texts: readonly (string | null)[]): (Uint8Array | null)[] {
  const joined = texts.join("");
  const { buffer, byteOffset, length } = Buffer.from(joined);
  let at = byteOffset;
  return texts.map((text) => {
    if (text === null) return null;
    const count = length === joined.length ? text.length : Buffer.byteLength(text);
    return new Uint8Array(buffer, (at += count) - count, count);
  });
}

/** Appends the elements of a column to `schema`. Returns what makes its values of JSON. */
function describe(
  name: string,
  column: Column,
  schema: SchemaElement[],
  isForSpark: boolean,
): Convert {
  const common = { name, repetition_type: "OPTIONAL" } as const;
  if (column.kind === "list") {
    schema.push(
      { ...common, num_children: 1, converted_type: "LIST", logical_type: { type: "LIST" } },
      { name: "list", repetition_type: "REPEATED", num_children: 1 },
    );
    const convert = describe("element", column.items, schema, isForSpark);
    return (json) => itemsOf(json)?.map(({ text }) => convert(text)) ?? null;
  }
  if (column.kind === "object" && column.fields.size > 0) {
    schema.push({ ...common, num_children: column.fields.size });
    const fields = new Map(
      [...column.fields].map(([key, it]) => [key, describe(key, it, schema, isForSpark)]),
    );
    return (json) => {
      if (json === "null") return null;
      const value: Record<string, unknown> = Object.create(null);
      for (const { key, text, valueAt } of membersOf(json) ?? []) {
        value[key] = fields.get(key)?.(text.slice(valueAt));
      }
      return value;
    };
  }
  if (column.kind === "null") {
    schema.push({ ...isForSpark ? elementOf({ kind: "string" }) : NULL_ELEMENT, ...common });
    return () => null;
  }
  // Parquet has no group without fields.
  const type: ScalarType = column.kind === "object"
    ? { kind: "json" }
    : column.kind === "numbers"
    ? typeOfNumbers(column)
    : column.type;
  const convert = converterOf(type);
  schema.push({ ...elementOf(type), ...common });
  return (json) => json === "null" ? null : convert(json);
}
