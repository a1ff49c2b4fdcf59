/** The option `partitions` of a source: records get the columns in the path of their file. */
import * as z from "zod";
import { parseJson } from "../model/expressions/mod.ts";
import type { Field, FieldType, SourceRecords } from "../model/record/mod.ts";
import { daysOf } from "../model/values/mod.ts";
import type { StepStatus } from "../steps/step.ts";
import { type AddedField, addingFields } from "./added_fields.ts";
import { withoutPartitions } from "./data_sets.ts";
import { columnsInPath, NULL_FOLDER } from "./hive_paths.ts";

export type PathOptions = {
  readonly partitions?: boolean | undefined;
  readonly format?: string | undefined;
  /** The patterns of a `file` source. */
  readonly path?: string | readonly string[] | undefined;
  /** The start of the keys of an `s3` source. */
  readonly prefix?: string | undefined;
};

export type Extend = (records: SourceRecords) => SourceRecords;

/** GNOME mounts a share at a folder such as `smb-share:server=nas,share=data`. */
const NO_COLUMN = /:/;

const STRING: FieldType = { kind: "string" };
const DATE: FieldType = { kind: "date" };
const INTEGER: FieldType = { kind: "integer", bits: 64, isSigned: true };
const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;

/** DuckDB up to 1.4 writes null so. Later versions and pyarrow write only this string so. */
const NULL_WORD = "NULL";
const FILE_OF_DUCKDB = /\/data_\d+\.[^/]+$/;

const DIGITS = z.int().min(0).max(9);
const STORED_TYPES = z.record(
  z.string(),
  z.discriminatedUnion("kind", [
    z.object({ kind: z.enum(["string", "boolean", "date", "uuid"]) }),
    z.object({
      kind: z.literal("integer"),
      bits: z.literal([8, 16, 32, 64]),
      isSigned: z.boolean(),
    }),
    z.object({
      kind: z.literal("decimal"),
      precision: z.int().min(1).max(1_000).exactOptional(),
      scale: z.int().min(-1_000).max(1_000).exactOptional(),
    }),
    z.object({ kind: z.literal("float"), bits: z.literal([32, 64]) }),
    z.object({ kind: z.literal("bytes"), encoding: z.enum(["base64", "hex"]) }),
    z.object({ kind: z.literal("time"), precision: DIGITS }),
    z.object({ kind: z.literal("timestamp"), hasZone: z.boolean(), precision: DIGITS }),
  ]),
);

export class PathColumns {
  /** By column: the type that all its values so far have. */
  readonly #inferred = new Map<string, FieldType>();
  /** The columns whose writer has a folder of its own for null. */
  readonly #withNullFolder = new Set<string>();
  readonly #isOn: boolean;
  /** The names in folders that only say where the data set is. */
  readonly #ignored: ReadonlySet<string> | undefined;

  constructor(options: PathOptions, private readonly status: StepStatus) {
    const { partitions, format, path, prefix } = options;
    // Lines that are read as they are get no fields, unless the option says so.
    this.#isOn = partitions ?? (format !== "raw" && format !== "container");
    this.#ignored = partitions
      ? undefined
      : new Set([path ?? prefix ?? []].flat().flatMap(namesAbove));
  }

  /** Call for all listed files before the first is read, so that they agree on the types. */
  note(path: string): void {
    for (const [name, value] of this.#columnsOf(path)) {
      if (value === null) this.#withNullFolder.add(name);
      if (value === null || hasNullWord(path, name)) continue;
      const type = inferType(value);
      this.#inferred.set(name, (this.#inferred.get(name) ?? type) === type ? type : STRING);
    }
  }

  /** For the records of one file. `storedTypes`: its entry `PATH_TYPES_KEY`. */
  open(path: string, storedTypes: string | undefined): Extend {
    const columns = this.#columnsOf(path);
    if (columns.size === 0) return (records) => records;
    this.note(path);
    const stored = new Map(
      Object.entries(STORED_TYPES.safeParse(parseJson(storedTypes)).data ?? {}),
    );
    return addingFields(
      Array.from(columns, ([name, value]) => {
        const type = stored.get(name) ?? this.#inferred.get(name) ?? STRING;
        const isNull = hasNullWord(path, name) && this.#meansNull(name, type, path);
        return toField({ name, type, isNullable: true }, isNull ? null : value);
      }),
      this.status,
    );
  }

  /** Among strings the word is ambiguous, unless the data set has another folder for null. */
  #meansNull(name: string, type: FieldType, path: string): boolean {
    if (type.kind !== "string") return true;
    if (this.#withNullFolder.has(name)) return false;
    const isNull = FILE_OF_DUCKDB.test(path);
    this.status.report({
      kind: "warning",
      code: "type_doubtful",
      key: `null folder ${name}`,
      text:
        `the folder ${name}=${NULL_WORD} is read as ${isNull ? "null" : "a string"}; if that is ` +
        `wrong, rename it to ${name}=${isNull ? "%4EULL" : NULL_FOLDER}`,
    });
    return isNull;
  }

  #columnsOf(path: string): ReadonlyMap<string, string | null> {
    const ignored = this.#ignored;
    const columns = columnsInPath(this.#isOn ? path : "");
    if (ignored === undefined || columns.size === 0) return columns;
    return new Map(
      columns.entries().filter(([name]) => !ignored.has(name) && !NO_COLUMN.test(name)),
    );
  }
}

/** The columns in the fixed start of a pattern, except those of the folders directly above its first wildcard or file. */
function namesAbove(pattern: string): string[] {
  const [folder = ""] = /^(?:[^*?[{/]*\/)*/.exec(pattern) ?? [];
  return [...columnsInPath(withoutPartitions(folder)).keys()];
}

/** With an escape, the word is a string. */
function hasNullWord(path: string, name: string): boolean {
  return `/${path}`.includes(`/${name}=${NULL_WORD}/`);
}

/** Only a type that gives the same text back: `01067` and `1.10` stay strings. */
function inferType(value: string): FieldType {
  if (/^(0|-?[1-9]\d{0,17})$/.test(value)) return INTEGER;
  const [, year, month = 0, day = 0] = /^([1-9]\d{3})-(\d\d)-(\d\d)$/.exec(value)?.map(Number) ??
    [];
  return year !== undefined && daysOf(year, month, day) !== undefined ? DATE : STRING;
}

/** A folder can have been renamed since its file was written. */
function toField(field: Field, value: string | null): AddedField {
  if (value === null) return { field, json: "null" };
  const { kind } = field.type;
  const isNumeric = kind === "integer" || kind === "decimal" || kind === "float";
  const isLiteral = isNumeric
    ? JSON_NUMBER.test(value)
    : kind === "boolean" && (value === "true" || value === "false");
  if (isLiteral) return { field, json: value };
  const fits = isNumeric
    ? kind !== "integer" && /^(NaN|-?Infinity)$/.test(value)
    : kind !== "boolean";
  return { field: fits ? field : { ...field, type: STRING }, json: JSON.stringify(value) };
}
