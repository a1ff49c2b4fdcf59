/** The option `flatten`: the fields of nested objects become columns, before they get their types. */
import { finish, STEP_LIMITS } from "../../base/mod.ts";
import { type Field, membersOf, quoteString, Row, type Shape } from "../../model/record/mod.ts";
import { ContentError, quote } from "../file_text.ts";
import { DEFAULT_SEPARATOR, flattenRow } from "../flat_fields.ts";
import type { Reshaping } from "./reshaped_objects.ts";

/** The names of the fields that lead to a value. */
export type FieldPath = readonly string[];

export type FlatOptions = {
  /** The columns of earlier runs. */
  readonly earlier: readonly FieldPath[];
  /** Whether a record gets null for the nested columns that it lacks. An update by key would keep their old values. */
  readonly addsNulls: boolean;
};

/** Remembers the origin of each column of one table, so that two records cannot fill it from different fields. */
export class FlatColumns {
  readonly #separator: string;
  readonly #paths = new Map<string, FieldPath>();
  /** The names of the columns, by the first field of their path. */
  readonly #namesByField = new Map<string, string[]>();

  constructor(option: true | string, private readonly options: FlatOptions) {
    this.#separator = option === true ? DEFAULT_SEPARATOR : option;
    for (const path of options.earlier) this.#add(path.join(this.#separator), path);
  }

  get paths(): FieldPath[] {
    return [...this.#paths.values()];
  }

  /** With a schema, only its structs are flattened: a first pass does not read the rows of such a file. */
  readonly reshape: Reshaping = (shape) => {
    if (shape === undefined) return { shape, convert: (json) => this.#flatten(json) };
    if (!shape.fields.some(isStruct)) return { shape, convert: undefined };
    const flat: Shape = { ...shape, fields: this.#leavesOf(shape.fields, []) };
    const names = flat.fields.map(({ name }) => quoteString(name));
    const convert = (json: string): string =>
      `{${valuesOf(shape.fields, json).map((value, i) => `${names[i]}:${value}`).join()}}`;
    return { shape: flat, convert };
  };

  #flatten(json: string): string {
    const row = Row.parse(json);
    if (row === undefined) return json;
    const names = this.options.addsNulls ? new Set<string>() : undefined;
    const flat = String(finish(flattenRow(row, this.#separator, (name, parents, key) => {
      this.#claim(name, parents, key);
      names?.add(name);
    })));
    if (names === undefined) return flat;
    const nulls = row.layout.names.flatMap((key) => this.#namesByField.get(key) ?? [])
      .filter((name) => !names.has(name))
      .map((name) => `,${quoteString(name)}:null`);
    return `${flat.slice(0, -1)}${nulls.join("")}}`;
  }

  #leavesOf(fields: readonly Field[], parents: readonly string[]): Field[] {
    return fields.flatMap((field) => {
      const path = [...parents, field.name];
      if (isStruct(field)) return this.#leavesOf(field.type.fields, path);
      const name = path.join(this.#separator);
      this.#claim(name, parents, field.name);
      return { ...field, name, isNullable: field.isNullable || parents.length > 0 };
    });
  }

  #add(name: string, path: FieldPath): void {
    if (this.#paths.size >= STEP_LIMITS.typedColumns || this.#paths.has(name)) return;
    this.#paths.set(name, path);
    const [first = ""] = path;
    const columns = this.#namesByField.get(first) ?? [];
    columns.push(name);
    this.#namesByField.set(first, columns);
  }

  /** Throws FileError if another field has the name. */
  #claim(name: string, parents: readonly string[], key: string): void {
    const known = this.#paths.get(name);
    if (known === undefined) return this.#add(name, [...parents, key]);
    if (known.length === parents.length + 1 && parents.every((it, i) => it === known[i])) return;
    const other = this.#separator === "__" ? "." : "__";
    throw new ContentError({
      text: `the fields ${describe(known)} and ${describe([...parents, key])} both become the ` +
        `column ${quote(name)}; set flatten to another separator, such as ${other}`,
      options: [["flatten", other]],
    });
  }
}

function isStruct(field: Field): field is Field & { readonly type: { readonly kind: "object" } } {
  return field.type.kind === "object" && field.type.fields.length > 0;
}

/** The JSON of each column. A struct that is null gives null for all its fields. */
function valuesOf(fields: readonly Field[], json: string): string[] {
  const values = new Map(membersOf(json)?.map((it) => [it.key, it.text.slice(it.valueAt)]));
  return fields.flatMap((field) => {
    const value = values.get(field.name) ?? "null";
    return isStruct(field) ? valuesOf(field.type.fields, value) : value;
  });
}

function describe(path: FieldPath): string {
  return path.map(quote).join(".");
}
