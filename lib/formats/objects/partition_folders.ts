/** What `partitionBy` does to a record: some of its fields become folders. */
import {
  cachedByShape,
  type FieldType,
  type JsonObject,
  RecordError,
  type Shape,
  type StepRecord,
  stringOf,
  withoutFields,
} from "../../model/record/mod.ts";
import { NULL_FOLDER, toFolder } from "../hive_paths.ts";
import type { OutputOptions } from "../output.ts";
import { MissingFields } from "../../steps/missing_fields.ts";

export type Partition = {
  /** Such as `country=DE/year=2025/`. */
  readonly folders: string;
  /** A JSON object with the `FieldType` of each column, as far as it is known. */
  readonly types: string;
};

const [STRING, BOOLEAN, INTEGER, NUMBER] = ([
  { kind: "string" },
  { kind: "boolean" },
  { kind: "integer", bits: 64, isSigned: true },
  { kind: "decimal" },
] satisfies FieldType[]).map((type) => JSON.stringify(type));

export class PartitionFolders {
  readonly missing: MissingFields = new MissingFields();
  readonly shapeInFile: (shape: Shape) => Shape;
  /** As JSON, in the order of `names`. */
  readonly #declared: readonly (string | undefined)[];
  readonly #typesIn: (shape: Shape) => readonly (string | undefined)[];

  /** `names` need no escapes. */
  constructor(
    private readonly names: readonly string[],
    types: OutputOptions["types"],
    private readonly escapesLastDot: boolean = false,
  ) {
    this.shapeInFile = cachedByShape((shape) => withoutFields(shape, names));
    this.#declared = names.map((name) => toJson(types?.get(name)));
    this.#typesIn = cachedByShape(({ fields }) =>
      names.map((name) => toJson(fields.find((field) => field.name === name)?.type))
    );
  }

  /** Removes the fields from `object`, which is that of `record`. Throws RecordError. */
  takeFrom(object: JsonObject, record: StepRecord): Partition {
    const { shape } = record;
    const known = shape && this.#typesIn(shape);
    let folders = "";
    let types = "";
    for (const [i, name] of this.names.entries()) {
      const json = object.get(name)?.trim() ?? "null";
      this.missing.note(name, object.edit(name, () => undefined), record);
      folders += toFolder(name, textOf(name, json), this.escapesLastDot);
      const type = this.#declared[i] ?? known?.[i] ?? typeOf(json);
      if (type !== undefined) types += `,"${name}":${type}`;
    }
    return { folders, types: `{${types.slice(1)}}` };
  }
}

/** A value of the type `json` has a type of its own. */
function toJson(type: FieldType | undefined): string | undefined {
  return type === undefined || type.kind === "json" ? undefined : JSON.stringify(type);
}

function textOf(name: string, json: string): string | null {
  if (json === "null") return null;
  if (json[0] === "{" || json[0] === "[") {
    throw new RecordError(
      `${name} is ${json[0] === "{" ? "an object" : "a list"}, but partitionBy needs a string, ` +
        "a number or a boolean; set a field to one of its values",
    );
  }
  const text = json[0] === '"' ? stringOf(json) : json;
  if (!text.isWellFormed()) throw new RecordError(`${name} is not valid Unicode; correct it`);
  if (text !== NULL_FOLDER) return text;
  throw new RecordError(`${name} is ${json}, which means null in a folder; replace the value`);
}

function typeOf(json: string): string | undefined {
  if (json === "null") return undefined;
  if (json[0] === '"') return STRING;
  if (json === "true" || json === "false") return BOOLEAN;
  return /^-?\d{1,18}$/.test(json) ? INTEGER : NUMBER;
}
