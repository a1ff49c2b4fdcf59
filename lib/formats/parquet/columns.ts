/** The columns of the Parquet files of one target. They widen as far as no earlier value changes. */
import { STEP_LIMITS } from "../../base/mod.ts";
import {
  type CellRows,
  type Field,
  type FieldType,
  InvalidJsonError,
  itemsOf,
  membersOf,
  NULL_CELL,
  RecordError,
  type Shape,
} from "../../model/record/mod.ts";
import { PermanentError } from "../../steps/step.ts";
import {
  type DeclaredTypes,
  isNotFiniteJson,
  type ScalarType,
  typeName,
} from "../../model/values/mod.ts";
import { type Leaf, leafOf, ONLY_NULL, withType, withValue } from "./leaves.ts";
import { describeMisfit } from "./misfits.ts";
import { DECIMAL_DIGITS } from "./scalars.ts";
import { NO_DOUBLES, NO_NUMBERS, typeOfNumbers, withNumber } from "./numbers.ts";
import { testOfUsual } from "./usual_cells.ts";

export type Struct = { readonly kind: "object"; readonly fields: ReadonlyMap<string, Column> };

/** Immutable. */
export type Column = Leaf | Struct | { readonly kind: "list"; readonly items: Column };

export type ColumnOptions = {
  readonly declared: DeclaredTypes;
  readonly isForSpark: boolean;
  /** All files must have the same types, so a decimal without a size is a string. */
  readonly hasFixedTypes: boolean;
};

/** What a shape means for the columns. */
type Source = {
  readonly shape: Shape | undefined;
  /** They get a column only with a record that has them. */
  readonly derived: ReadonlyMap<string, Field>;
  /** Fields whose column has a type of another kind. They can only be null. */
  readonly conflicts: readonly Field[];
};

const NO_FIELDS: Struct = { kind: "object", fields: new Map() };
const NO_SOURCE: Source = { shape: undefined, derived: new Map(), conflicts: [] };
const ONLY_STRING = leafOf({ kind: "string" }, "values", false);
/** A column that has had only `"NaN"` and the infinities. The next value shows whether they are strings or floats. */
const ONLY_NOT_FINITE = leafOf({ kind: "string" }, "values", false);
const NOT_FINITE_DOUBLES: Column = { ...NO_DOUBLES, needsDoubles: true };
const ONLY_BOOLEAN = leafOf({ kind: "boolean" }, "values", false);

export class Columns {
  root: Struct;
  /** Of the last record that was added. */
  #source: Source;
  #earlier: ReadonlyMap<string, string> | undefined;

  constructor(private readonly options: ColumnOptions, shape: Shape | undefined) {
    const { root, source } = this.#withShape(NO_FIELDS, shape);
    const fields = new Map(root.fields);
    for (const name of options.declared.keys()) {
      if (!name.includes(".")) fields.set(name, this.#columnOf(undefined, name));
    }
    this.root = { kind: "object", fields };
    this.#source = source;
  }

  /** Throws RecordError, and then changes nothing. `values` are JSON. */
  add(names: readonly string[], values: readonly string[], shape: Shape | undefined): void {
    const known = shape === this.#source.shape ? undefined : this.#withShape(this.root, shape);
    const source = known?.source ?? this.#source;
    for (const { name, type } of source.conflicts) {
      const json = values[names.indexOf(name)] ?? "null";
      const column = this.root.fields.get(name) ?? ONLY_NULL;
      if (json !== "null") misfit(name, `${json} of the type ${typeName(type)}`, column);
    }
    const root = this.#withFields(known?.root ?? this.root, names, values, "", 0, source.derived);
    if (root !== this.root || root.fields.size === 0) this.#check(root);
    this.root = root;
    this.#source = source;
  }

  /** Adds all rows. Returns false, and changes nothing, if a row is refused or needs a new column. */
  addCells(rows: CellRows): boolean {
    const { names, shape } = rows.form;
    const known = shape === this.#source.shape ? undefined : this.#withShape(this.root, shape);
    const { root: before = this.root, source = this.#source } = known ?? {};
    const isKnown = source.conflicts.length === 0 && names.every((it) => before.fields.has(it));
    // The names in `types` are looked for in records.
    if (!isKnown || this.options.declared.size > 0) return false;
    try {
      const fields = new Map(before.fields);
      names.forEach((name, i) => fields.set(name, this.#withCells(fields.get(name)!, rows, i)));
      const isSame = names.every((name) => fields.get(name) === before.fields.get(name));
      const root: Struct = isSame ? before : { kind: "object", fields };
      if (root !== this.root) this.#check(root);
      this.root = root;
      this.#source = source;
      return true;
    } catch (error) {
      if (error instanceof RecordError || error instanceof InvalidJsonError) return false;
      throw error;
    }
  }

  /** Numbers stay doubles where an earlier file has them, also if all new ones are whole. */
  followTypes(earlier: ReadonlyMap<string, string>): void {
    this.#earlier = earlier;
  }

  #check(root: Struct): void {
    if (root.fields.size === 0) {
      throw new RecordError("the payload has no field to make a column of");
    }
    if (this.options.isForSpark) checkCase(root, "");
    const count = countColumns(root);
    if (count <= STEP_LIMITS.parquetColumns) return;
    throw new RecordError(
      `the file would have ${count} columns; the limit is ${STEP_LIMITS.parquetColumns}; remove ` +
        "fields, or give an object the type json in types",
    );
  }

  #withShape(before: Struct, shape: Shape | undefined): { root: Struct; source: Source } {
    if (shape === undefined) return { root: before, source: NO_SOURCE };
    // No row of such an input could be written.
    if (shape.fields.length > STEP_LIMITS.parquetColumns) {
      throw new PermanentError(
        `the input has ${shape.fields.length} columns; the limit of Parquet is ` +
          `${STEP_LIMITS.parquetColumns}; remove columns, or write it to a file of JSON lines`,
      );
    }
    const fields = new Map(before.fields);
    const derived = new Map<string, Field>();
    const conflicts: Field[] = [];
    for (const field of shape.fields) {
      const { name } = field;
      const column = fields.get(name);
      if (field.isDerived) derived.set(name, field);
      if (field.isDerived && column === undefined) continue;
      const wide = column === undefined || column === ONLY_NULL
        ? this.#columnOf(field.type, name)
        : this.#withType(column, field.type, name);
      if (wide === undefined) conflicts.push(field);
      else fields.set(name, wide);
    }
    const isSame = fields.entries().every(([name, it]) => it === before.fields.get(name));
    const root: Struct = isSame ? before : { kind: "object", fields };
    return { root, source: { shape, derived, conflicts } };
  }

  /** Widens the column to hold `type`; undefined if impossible. */
  #withType(column: Column, type: FieldType, path: string): Column | undefined {
    if (column === ONLY_NULL) return this.#columnOf(type, path);
    if (this.options.declared.has(path)) return column;
    if (column.kind === "list") {
      const items = type.kind === "list"
        ? this.#withType(column.items, type.items, path)
        : undefined;
      return items === column.items ? column : items && { kind: "list", items };
    }
    if (column.kind !== "object") return withType(column, type, this.options.isForSpark);
    if (type.kind !== "object") return undefined;
    const fields = new Map(column.fields);
    for (const { name, type: inner } of type.fields) {
      const wide = this.#withType(fields.get(name) ?? ONLY_NULL, inner, join(path, name));
      if (wide === undefined) return undefined;
      fields.set(name, wide);
    }
    return { kind: "object", fields };
  }

  #columnOf(given: FieldType | undefined, path: string): Column {
    const declared = this.options.declared.get(path);
    const create = (type: FieldType): Column => {
      if (type.kind === "list") return { kind: "list", items: create(type.items) };
      if (type.kind !== "object") {
        const stored = this.#withSize(declared ? type : this.#shortened(type));
        return leafOf(stored, declared ? "option" : "source", this.options.isForSpark);
      }
      const fields = type.fields.map(({ name, type }) =>
        [name, this.#columnOf(type, join(path, name))] as const
      );
      return { kind: "object", fields: new Map(fields) };
    };
    const type = declared ?? given;
    return type === undefined ? ONLY_NULL : create(type);
  }

  #withSize(type: ScalarType): ScalarType {
    const hasAnySize = type.kind === "decimal" && type.precision === undefined;
    return hasAnySize && this.options.hasFixedTypes ? { kind: "string" } : type;
  }

  /** DuckDB misreads a decimal of more than 38 digits, and a query of MySQL gives 65. So the values decide. */
  #shortened(type: ScalarType): ScalarType {
    const { hasFixedTypes, isForSpark } = this.options;
    const isLong = type.kind === "decimal" && (type.precision ?? 0) > DECIMAL_DIGITS;
    return isLong && !hasFixedTypes && !isForSpark ? { kind: "decimal" } : type;
  }

  /** `place`: that of the column's cell in a row. */
  #withCells(before: Column, rows: CellRows, place: number): Column {
    const { cellCount, form: { names } } = rows;
    let column = before;
    let isUsual = testOf(column);
    for (let cell = place; cell < cellCount; cell += names.length) {
      if (rows.kindAt(cell) === NULL_CELL || isUsual(rows, cell)) continue;
      const next = this.#withValue(column, rows.jsonAt(cell), names[place] as string, 0);
      if (next !== column) isUsual = testOf(column = next);
    }
    return column;
  }

  #withFields(
    struct: Struct,
    names: readonly string[],
    values: readonly string[],
    path: string,
    depth: number,
    derived?: Source["derived"],
  ): Struct {
    let fields: Map<string, Column> | undefined;
    for (let i = 0; i < names.length; i++) {
      const name = names[i] as string;
      const inner = join(path, name);
      const before = (fields ?? struct.fields).get(name);
      const field = before === undefined ? derived?.get(name) : undefined;
      const start = before ?? this.#columnOf(field?.type, inner);
      const after = this.#withValue(start, values[i] as string, inner, depth);
      if (after !== before) (fields ??= new Map(struct.fields)).set(name, after);
    }
    return fields === undefined ? struct : { kind: "object", fields };
  }

  #withValue(given: Column, json: string, path: string, depth: number): Column {
    if (json === "null") return given;
    const column = given.kind === "null"
      ? firstColumnFor(json)
      : given === ONLY_NOT_FINITE
      ? columnAfterNotFinite(json)
      : given;
    if (column.kind === "numbers") {
      const isDouble = column === NO_NUMBERS && this.#earlier?.get(path) === "double";
      return withNumber(isDouble ? NO_DOUBLES : column, json) ?? misfit(path, json, column);
    }
    if (column.kind === "typed") {
      return withValue(column, json, this.options.isForSpark) ?? misfit(path, json, column);
    }
    if (depth >= STEP_LIMITS.parquetDepth) {
      throw new RecordError(
        `${path} is nested more than ${depth} deep, which is the limit; give it the type json in types`,
      );
    }
    if (column.kind === "object") {
      const members = membersOf(json) ?? misfit(path, json, column);
      const values = members.map(({ text, valueAt }) => text.slice(valueAt));
      return this.#withFields(column, members.map(({ key }) => key), values, path, depth + 1);
    }
    if (column.kind === "null") return column;
    let { items } = column;
    for (const { text } of itemsOf(json) ?? misfit(path, json, column)) {
      items = this.#withValue(items, text, path, depth + 1);
    }
    return items === column.items ? column : { kind: "list", items };
  }
}

function testOf(column: Column): ReturnType<typeof testOfUsual> {
  return column.kind === "list" || column.kind === "object" ? () => false : testOfUsual(column);
}

function firstColumnFor(json: string): Column {
  if (json[0] === '"') return isNotFiniteJson(json) ? ONLY_NOT_FINITE : ONLY_STRING;
  if (json[0] === "{") return NO_FIELDS;
  if (json[0] === "[") return { kind: "list", items: ONLY_NULL };
  return json === "true" || json === "false" ? ONLY_BOOLEAN : NO_NUMBERS;
}

function columnAfterNotFinite(json: string): Column {
  if (isNotFiniteJson(json)) return ONLY_NOT_FINITE;
  return /^[-\d]/.test(json) ? NOT_FINITE_DOUBLES : ONLY_STRING;
}

function misfit(path: string, json: string, column: Column): never {
  const type = column.kind === "typed" ? column.type : undefined;
  throw new RecordError(describeMisfit(path, json, nameOf(column), type));
}

/** The path and type of each leaf. */
export function typesIn(column: Column, path: string): [string, string][] {
  if (column.kind === "list") return typesIn(column.items, path);
  if (column.kind === "typed") return [[path, typeName(column.type)]];
  if (column.kind !== "object") return [[path, nameOf(column)]];
  return [...column.fields].flatMap(([name, inner]) => typesIn(inner, join(path, name)));
}

function nameOf(column: Column): string {
  if (column.kind === "numbers") return typeName(typeOfNumbers(column));
  if (column.kind !== "typed") return column.kind;
  const { type } = column;
  if (type.kind === "bytes") return `bytes in ${type.encoding}`;
  if (type.kind !== "timestamp") return typeName(type);
  return `${typeName(type)}, ${type.hasZone ? "with" : "without"} a zone`;
}

function checkCase(column: Column, path: string): void {
  if (column.kind === "list") return checkCase(column.items, path);
  const seen = new Map<string, string>();
  for (const [name, inner] of column.kind === "object" ? column.fields : []) {
    const other = seen.get(name.toLowerCase());
    if (other !== undefined) {
      throw new RecordError(
        `${join(path, name)} and ${join(path, other)} differ only in case, which Spark ignores; ` +
          "rename one",
      );
    }
    seen.set(name.toLowerCase(), name);
    checkCase(inner, join(path, name));
  }
}

function join(path: string, name: string): string {
  return path === "" ? name : `${path}.${name}`;
}

function countColumns(column: Column): number {
  if (column.kind === "list") return countColumns(column.items);
  if (column.kind !== "object") return 1;
  return Math.max(1, column.fields.values().reduce((sum, it) => sum + countColumns(it), 0));
}
