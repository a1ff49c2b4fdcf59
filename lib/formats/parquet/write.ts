/** Writes records as a Parquet file, one row group at a time. */
import { gzipSync, zstdCompressSync } from "node:zlib";
import type { SchemaElement } from "hyparquet";
import { ByteWriter, ParquetWriter } from "hyparquet-writer";
import { STEP_LIMITS } from "../../base/mod.ts";
import { systemTimers } from "../../base/system.ts";
import { yieldToIo } from "../../base/wait.ts";
import {
  CellRows,
  checkWidth,
  itemsOf,
  measureJson,
  membersOf,
  RecordError,
  Row,
  type Shape,
  type StepRecord,
} from "../../model/record/mod.ts";
import {
  hasQuotients,
  isQuotientAt,
  type ScalarType,
  scalarTypeAt,
  withNearestFloats,
} from "../../model/values/mod.ts";
import { literalsOf, refuseArrayBounds } from "../../steps/literals.ts";
import type { MissingFields } from "../../steps/missing_fields.ts";
import { PATH_TYPES_KEY } from "../hive_paths.ts";
import type { ReadableFile } from "../input.ts";
import {
  type Encoder,
  type OutputOptions,
  type Parts,
  replaceValues,
  splitLines,
} from "../output.ts";
import type { ColumnChunk } from "./chunk_writer.ts";
import { type Column, Columns, type Struct, typesIn } from "./columns.ts";
import { FlatColumn, type GroupColumn } from "./flat_column.ts";
import { LibraryColumn } from "./library_column.ts";
import { typeOfNumbers } from "./numbers.ts";
import { type Convert, converterOf, elementOf, JSON_NULL, NULL_ELEMENT } from "./scalars.ts";

/** Other work runs after parts of this size. */
const SLICE_BYTES = 64 * 1_024;
const CODECS = { none: "UNCOMPRESSED", snappy: "SNAPPY", gzip: "GZIP", zstd: "ZSTD" } as const;

export class ParquetEncoder implements Encoder {
  readonly #columns: Columns;

  /** The names in `types` that no record has had. */
  readonly #unseen: Set<string>;

  constructor(
    private readonly options: OutputOptions,
    shape: Shape | undefined,
    private readonly missing: MissingFields,
  ) {
    const declared = options.types ?? new Map();
    this.#columns = new Columns({
      declared,
      isForSpark: options.typeSet === "spark",
      hasFixedTypes: options.changes === true,
    }, shape);
    this.#unseen = new Set(declared.keys());
  }

  accept(record: StepRecord): string | undefined {
    checkWidth(record);
    const { shape } = record;
    refuseArrayBounds(shape, "Parquet");
    const marked = this.#markJsonNulls(record);
    const line = hasQuotients(shape) ? this.#roundQuotients(marked ?? record.text, shape) : marked;
    const { layout: { names }, values } = (line === undefined ? record.findRow() : undefined) ??
      rowOf(line ?? record.text);
    this.#columns.add(names, values, shape);
    if (this.#unseen.size > 0) this.#noteSeen(names, record);
    return line;
  }

  /** Undefined if the record has no JSON null. Any type in `types` but `json` and `string` takes it for no value. */
  #markJsonNulls(record: StepRecord): string | undefined {
    const literals = literalsOf(record.shape);
    if (literals === undefined) return undefined;
    return replaceValues(record.object, (name) => {
      if (!literals.has(name)) return undefined;
      const kind = this.options.types?.get(name)?.kind ?? "json";
      return kind === "json" ? JSON_NULL : kind === "string" ? '"null"' : undefined;
    });
  }

  /** A quotient gets a column of doubles, unless `types` gives it another. */
  #roundQuotients(text: string, shape: Shape | undefined): string {
    return withNearestFloats(text, (number, path) => {
      if (!isQuotientAt(shape, path.join("."), number)) return undefined;
      const declared = path.map((_, i) => this.options.types?.get(path.slice(0, i + 1).join(".")));
      const type = scalarTypeAt(declared.find((it) => it !== undefined), []);
      return type === undefined ? 64 : type.kind === "float" ? type.bits : undefined;
    });
  }

  acceptCells(rows: CellRows): boolean {
    return this.#columns.addCells(rows);
  }

  #noteSeen(names: readonly string[], record: StepRecord): void {
    for (const path of this.#unseen) {
      const isFound = names.includes(path) ||
        (path.includes(".") && record.object.edit(path, (value) => value));
      this.missing.note(path, isFound, record);
      if (isFound) this.#unseen.delete(path);
    }
  }

  types(): ReadonlyMap<string, string> {
    return new Map(typesIn(this.#columns.root, ""));
  }

  async follow(earlier: ReadableFile): Promise<ReadonlyMap<string, string>> {
    const shape = await (await import("./read.ts")).readShape(earlier);
    const options = { declared: new Map(), isForSpark: false, hasFixedTypes: false };
    // A column with only nulls is read as JSON too.
    const types = new Map(
      typesIn(new Columns(options, shape).root, "").filter(([, it]) => it !== "json"),
    );
    this.#columns.followTypes(types);
    return types;
  }

  async *encode(parts: Parts, pathTypes?: string): AsyncGenerator<Uint8Array> {
    const file = new OutputFile(this.#columns.root, this.options);
    let bytes = 0;
    for await (const part of parts) {
      if (part instanceof CellRows) {
        const lengths = measureJson(part);
        for (let row = 0; row < part.rowCount;) {
          row = file.addCells(part, row, lengths);
          if (file.isGroupFull) yield await file.writeGroup();
        }
      } else {
        for (const line of splitLines(part)) {
          file.add(rowOf(line), line.length);
          if (file.isGroupFull) yield await file.writeGroup();
        }
      }
      if ((bytes += part instanceof CellRows ? part.size : part.length) < SLICE_BYTES) continue;
      bytes = 0;
      await yieldToIo(systemTimers);
    }
    if (file.hasOpenGroup) yield await file.writeGroup();
    yield file.finish(pathTypes);
  }
}

function rowOf(text: string): Row {
  const row = Row.parse(text);
  if (row === undefined) throw new RecordError("the payload is not a JSON object");
  return row;
}

class OutputFile {
  readonly #bytes = new ByteWriter();
  readonly #writer: ParquetWriter;
  readonly #columns = new Map<string, GroupColumn>();
  #rowCount = 0;
  /** The length of the JSON of those rows. */
  #groupChars = 0;
  /** Of the last row. */
  #names: readonly string[] = [];
  /** Where they have the value for each column. Of equal names, the last counts. */
  #indexes: ReadonlyMap<GroupColumn, number> = new Map();

  constructor({ fields }: Struct, { compression = "zstd", typeSet }: OutputOptions) {
    const schema: SchemaElement[] = [{ name: "schema", num_children: fields.size }];
    for (const [name, column] of fields) {
      const start = schema.length;
      const convert = describe(name, column, schema, typeSet === "spark");
      const element = schema[start] as SchemaElement;
      const hasFloats = schema.slice(start).some(({ type }) =>
        type === "FLOAT" || type === "DOUBLE"
      );
      const stored = FlatColumn.supports(element)
        ? new FlatColumn(element, convert, scalarTypeOf(column))
        : new LibraryColumn(name, convert, hasFloats);
      this.#columns.set(name, stored);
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
    const { parquetGroupBytes, parquetGroupRows, parquetGroupValues } = STEP_LIMITS;
    return this.#groupChars >= parquetGroupBytes || this.#rowCount >= parquetGroupRows ||
      this.#rowCount * this.#columns.size >= parquetGroupValues;
  }

  get hasOpenGroup(): boolean {
    return this.#rowCount > 0;
  }

  /** Adds the rows from `from` on, until the group is full. Returns the next one. `lengths`: of their JSON. */
  addCells(rows: CellRows, from: number, lengths: Int32Array): number {
    const { names } = rows.form;
    const first = this.#rowCount;
    let to = from;
    for (; to < rows.rowCount && !this.isGroupFull; this.#rowCount++) {
      this.#groupChars += lengths[to++] as number;
    }
    names.forEach((name, place) => {
      const cells = { rows, start: from * names.length + place, end: to * names.length };
      (this.#columns.get(name) as GroupColumn).setCells(first, cells);
    });
    return to;
  }

  /** `length`: that of the row's JSON. */
  add({ layout: { names }, values }: Row, length: number): void {
    this.#groupChars += length;
    if (names !== this.#names) {
      this.#names = names;
      this.#indexes = new Map(names.map((name, i) => [this.#columns.get(name)!, i]));
    }
    const row = this.#rowCount++;
    this.#indexes.forEach((index, column) => column.set(row, values[index] as string));
  }

  async writeGroup(): Promise<Uint8Array> {
    const writer = this.#writer;
    const columns: ColumnChunk[] = [];
    for (const column of this.#columns.values()) {
      columns.push(...column.write(writer, this.#rowCount));
      await yieldToIo(systemTimers);
    }
    const rowCount = BigInt(this.#rowCount);
    const size = columns.reduce((sum, it) => sum + it.meta_data!.total_uncompressed_size, 0n);
    writer.row_groups.push({ columns, num_rows: rowCount, total_byte_size: size });
    writer.num_rows += rowCount;
    this.#rowCount = this.#groupChars = 0;
    return this.#take();
  }

  finish(pathTypes: string | undefined): Uint8Array {
    for (const column of this.#columns.values()) column.free?.();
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

function scalarTypeOf(column: Column): ScalarType | undefined {
  if (column.kind === "numbers") return typeOfNumbers(column);
  return column.kind === "typed" ? column.type : undefined;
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
  const type = scalarTypeOf(column) ?? { kind: "json" };
  const convert = converterOf(type);
  schema.push({ ...elementOf(type), ...common });
  return (json) => json === "null" ? null : convert(json);
}
