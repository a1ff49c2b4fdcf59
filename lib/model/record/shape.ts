/** The fields of a payload and their types, from a source that knows them. */

/** Each case says how a value appears in a JSON payload. Any value can be `null` if its field is nullable. */
export type FieldType =
  /** A number with all its digits. */
  | { readonly kind: "integer"; readonly bits: 8 | 16 | 32 | 64; readonly isSigned: boolean }
  /** A number with all its digits, or as a float that is not finite. Without `precision`, any number. */
  | {
    readonly kind: "decimal";
    readonly precision?: number;
    readonly scale?: number;
    /** For a number of JSON: a format without such a decimal starts with this type, and widens it by the values. */
    readonly start?: "integer" | "float";
  }
  /** A number, `"NaN"`, `"Infinity"` or `"-Infinity"`. */
  | { readonly kind: "float"; readonly bits: 32 | 64 }
  /** Also the text of a type that has no case here. */
  | { readonly kind: "string" }
  /** A string: `"AP8="` in base64, `"\\x00ff"` in hex. */
  | { readonly kind: "bytes"; readonly encoding: "base64" | "hex" }
  | { readonly kind: "boolean" }
  /** `"2026-03-01"`. A database can also give `"infinity"`, or a year that ends in ` BC`. */
  | { readonly kind: "date" }
  /** `"12:00:00.5"`, with at most `precision` digits after the point. */
  | { readonly kind: "time"; readonly precision: number }
  /** A date, `T` and a time; with a zone, followed by `Z` or an offset such as `+02:00`. */
  | { readonly kind: "timestamp"; readonly hasZone: boolean; readonly precision: number }
  /** A string of 36 characters. */
  | { readonly kind: "uuid" }
  /** Any JSON value, in place. */
  | { readonly kind: "json" }
  /** Items can be `null`. An array of PostgreSQL with several dimensions has lists as items. */
  | { readonly kind: "list"; readonly items: FieldType }
  | { readonly kind: "object"; readonly fields: readonly Field[] };

export type Field = {
  readonly name: string;
  readonly type: FieldType;
  readonly isNullable: boolean;
  /** As a column definition of that database names it, such as `character varying(20)` in `postgres`. */
  readonly native?: {
    readonly dialect: string;
    readonly name: string;
    /** Other names by which an option can select the type. Stored definitions lack them. */
    readonly aliases?: readonly string[] | undefined;
    /** A value, if its notation depends on how it was written, or on a setting of the database. */
    readonly sample?: string | undefined;
  } | undefined;
  /** Stays the same when the column is renamed. */
  readonly id?: number | undefined;
  /** The value of this record in the notation of `native`, if the payload does not have it exactly. */
  readonly literal?: string | undefined;
  /** A transform has made it. It is no column of the source, and gives a type only to a value that is there. */
  readonly isDerived?: true | undefined;
  /** The field has the row that a `lookup` has found in a database, and null for a miss. */
  readonly isFoundRow?: true | undefined;
};

/**
 * A payload can lack fields of its shape, and have others, whose types are not known. Records share a shape
 * for as long as it is the same, so a sink can cache by its identity. A record that a service has
 * returned has none. Its JSON is a stored format.
 */
export type Shape = {
  readonly fields: readonly Field[];
  /** Names of the fields that identify a row; empty if there are none. */
  readonly key: readonly string[];
  /** Set by a source of changes. */
  readonly table?: SourceTable | undefined;
  /** The payload lacks values that the row has, so it can only update that row. */
  readonly isPartial?: boolean | undefined;
  /** A row of nulls in JSON, by the path that a lookup in a file fills. Such a row has known columns, but no types. */
  readonly [NULL_ROWS]?: ReadonlyMap<string, string>;
  /** The kinds of the nested times that `parse` has made, by path. Only top-level fields get a type. */
  readonly [NESTED_TIMES]?: ReadonlyMap<string, string>;
  /** The paths at or below which an expression has put a quotient or a double. Their notes are empty. */
  readonly [QUOTIENTS]?: ReadonlyMap<string, string>;
  /** Set by `flatten`, with the top-level fields in which it has seen an object. */
  readonly [FLATTENED]?: { readonly separator: string; readonly objects: ReadonlySet<string> };
};

/** A symbol keeps its field out of a stored shape. */
export const NULL_ROWS: unique symbol = Symbol("null rows");
export const NESTED_TIMES: unique symbol = Symbol("nested times");
export const QUOTIENTS: unique symbol = Symbol("quotients");
export const FLATTENED: unique symbol = Symbol("flattened");

/** A quotient has no exact digits to keep, so a float column takes the nearest float. */
export function isQuotient(shape: Shape | undefined, path: string): boolean {
  for (const quotient of shape?.[QUOTIENTS]?.keys() ?? []) {
    if (quotient === "" || `${path}.`.startsWith(`${quotient}.`)) return true;
  }
  return false;
}

/** Returns `shape` itself if it has all these notes. */
export function withQuotients(shape: Shape, paths: readonly string[]): Shape {
  const added = paths.filter((path) => !isQuotient(shape, path)).map((path) => [path, ""] as const);
  if (added.length === 0) return shape;
  return { ...shape, [QUOTIENTS]: new Map([...shape[QUOTIENTS] ?? [], ...added]) };
}

/** Drops the notes at or below `paths`. */
function withoutQuotients(shape: Shape, paths: readonly string[]): Shape {
  const { [QUOTIENTS]: quotients, ...rest } = shape;
  if (quotients === undefined) return shape;
  const isKept = (noted: string): boolean => !paths.some((it) => `${noted}.`.startsWith(`${it}.`));
  return withQuotients(rest, [...quotients.keys()].filter(isKept));
}

/** A shape as JSON. A replayed dead letter needs its quotients, or a float column would refuse it. */
export type StoredShape = Shape & { readonly quotients?: readonly string[] | undefined };

export function toStoredShape(shape: Shape): StoredShape {
  const quotients = shape[QUOTIENTS];
  return quotients === undefined ? shape : { ...shape, quotients: [...quotients.keys()] };
}

export function fromStoredShape({ quotients = [], ...shape }: StoredShape): Shape {
  return withQuotients(shape, quotients);
}

/** Adds what `source` notes at or below the path `from` to `target`, at the path `to`. The payload has the path "". */
export function withCopiedNotes(target: Shape, source: Shape, from: string, to: string): Shape {
  let result = target;
  for (const kind of [NULL_ROWS, NESTED_TIMES, QUOTIENTS] as const) {
    for (const [path, note] of source[kind] ?? []) {
      if (from !== "" && !`${path}.`.startsWith(`${from}.`)) continue;
      const rest = from === "" ? path : path.slice(from.length + 1);
      const copy = [to, rest].filter(Boolean).join(".");
      result = { ...result, [kind]: new Map(result[kind]).set(copy, note) };
    }
  }
  return result;
}

/** The table that a change belongs to. */
export type SourceTable = {
  /** Stays the same when the table is renamed. */
  readonly id: string;
  /** For messages. */
  readonly name: string;
  /** The ids of all its columns, also if a transform has changed their fields. */
  readonly columns: readonly number[];
  /** Whether the table has a key, also if a transform has changed it. */
  readonly hasKey: boolean;
  /** The source delivers all rows, and delivers them again after the definition has changed. */
  readonly isComplete: boolean;
  /** The record is of an earlier definition. Only set with `isComplete`, so a sink can skip it. */
  readonly isOutdated: boolean;
};

export const NO_SHAPE: Shape = { fields: [], key: [] };

/** For a transform that knows the types of what it makes. `shape` has none of these fields. */
export function withDerived(shape: Shape, fields: readonly Field[]): Shape {
  if (fields.length === 0) return shape;
  const derived = fields.map((field): Field => ({ ...field, isDerived: true }));
  return { ...shape, fields: [...shape.fields, ...derived] };
}

/** What a transform does to a shape. Undefined if it replaces the payload. */
export type Reshape = (shape: Shape) => Shape | undefined;

/** For a transform that sets, changes or removes the values at `paths`. */
export function withoutFields(shape: Shape, paths: readonly string[]): Shape {
  return mapFields(withoutQuotients(shape, paths), (field) => {
    if (paths.includes(field.name)) return undefined;
    return paths.some((path) => isWithin(path, field)) ? asJson(field) : field;
  });
}

/** For a transform that removes all values but those at `paths`. */
export function withOnlyFields(shape: Shape, paths: readonly string[]): Shape {
  const isRemoved = (noted: string): boolean =>
    noted !== "" &&
    !paths.some((it) => `${noted}.`.startsWith(`${it}.`) || it.startsWith(`${noted}.`));
  const removed = [...shape[QUOTIENTS]?.keys() ?? []].filter(isRemoved);
  return mapFields(withoutQuotients(shape, removed), (field) => {
    if (paths.includes(field.name)) return field;
    return paths.some((path) => isWithin(path, field)) ? asJson(field) : undefined;
  });
}

export function withRenamedField(shape: Shape, path: string, name: string): Shape {
  const others = shape.fields.some((field) => field.name === path) && path !== name
    ? withoutFields(shape, [name])
    : shape;
  const renamed = path.slice(0, path.lastIndexOf(".") + 1) + name;
  const moved = withCopiedNotes(withoutQuotients(others, [path]), shape, path, renamed);
  return mapFields(moved, (field) => {
    if (field.name === path) return { ...field, name };
    return isWithin(path, field) ? asJson(field) : field;
  });
}

/** For a dead letter: by the time of its replay, the table can have another definition. */
export const withoutTable: (shape: Shape) => Shape = cachedByShape(({ table: _, ...rest }) => rest);

/** For a payload that a user can have corrected. */
export function withoutLiterals(shape: Shape): Shape {
  return mapFields(shape, ({ literal: _, ...field }) => field);
}

/** The key is lost with any of its fields. */
export function mapFields(shape: Shape, map: (field: Field) => Field | undefined): Shape {
  const mapped = new Map(shape.fields.map((field) => [field.name, map(field)]));
  const fields = [...mapped.values()].filter((field) => field !== undefined);
  const key = shape.key.flatMap((name) => mapped.get(name)?.name ?? []);
  return { ...shape, fields, key: key.length === shape.key.length ? key : [] };
}

/** Computes the result once for each shape. */
export function cachedByShape<T>(compute: (shape: Shape) => T): (shape: Shape) => T {
  const results = new WeakMap<Shape, T>();
  return (shape) => {
    const known = results.get(shape);
    if (known !== undefined || results.has(shape)) return known as T;
    const result = compute(shape);
    results.set(shape, result);
    return result;
  };
}

function isWithin(path: string, { name, type }: Field): boolean {
  return path.startsWith(`${name}.`) && ["json", "list", "object"].includes(type.kind);
}

function asJson({ name, isNullable, isDerived }: Field): Field {
  return { name, isNullable, type: { kind: "json" }, ...isDerived && { isDerived } };
}
