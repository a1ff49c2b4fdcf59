/** The columns of the Parquet files of one target. They widen as far as no earlier value changes. */
import { STEP_LIMITS } from "../../../base/mod.ts";
import {
  type FieldType,
  itemsOf,
  membersOf,
  RecordError,
  type Shape,
} from "../../../model/record/mod.ts";
import { type DeclaredTypes, MAX_DECIMAL_DIGITS } from "./declared_types.ts";
import {
  digitsOf,
  ONLY_BOOLEAN,
  ONLY_NULL,
  ONLY_STRING,
  type Scalar,
  scalarOf,
  SHORT_INTEGER,
  TEXT,
} from "./scalars.ts";

/** What all numbers of a field have in common. */
type Numbers = {
  readonly kind: "numbers";
  readonly areIntegers: boolean;
  readonly areDoubles: boolean;
  /** The most digits before the point, and after it. */
  readonly whole: number;
  readonly scale: number;
};

export type Struct = { readonly kind: "object"; readonly fields: ReadonlyMap<string, Column> };

/** Immutable. */
export type Column = Scalar | Numbers | Struct | { readonly kind: "list"; readonly items: Column };

/** Of a decimal that most engines can read, and its least scale if it is not declared. */
const [DECIMAL_DIGITS, DECIMAL_SCALE] = [38, 9];
/** Every number with so many digits survives as a double. */
const DOUBLE_DIGITS = 15;
const NO_NUMBERS: Numbers = {
  kind: "numbers",
  areIntegers: true,
  areDoubles: true,
  whole: 0,
  scale: 0,
};
const INT64 = scalarOf({ kind: "integer", bits: 64, isSigned: true });
const DOUBLE = scalarOf({ kind: "float", bits: 64 });
const NO_FIELDS: Struct = { kind: "object", fields: new Map() };

export function scalarOfNumbers({ areIntegers, areDoubles, whole, scale }: Numbers): Scalar {
  if (areIntegers || areDoubles) return areIntegers ? INT64 : DOUBLE;
  const padded = Math.max(scale, Math.min(DECIMAL_SCALE, DECIMAL_DIGITS - whole));
  return scalarOf({ kind: "decimal", precision: DECIMAL_DIGITS, scale: padded });
}

export class Columns {
  root: Struct;

  constructor(private readonly declared: DeclaredTypes, shape: Shape | undefined) {
    const known = this.#columnOf({ kind: "object", fields: shape?.fields ?? [] }, "") as Struct;
    const fields = new Map(known.fields);
    for (const [name, type] of declared) {
      if (!name.includes(".")) fields.set(name, this.#columnOf(type, name));
    }
    this.root = { kind: "object", fields };
  }

  /** Throws RecordError, and then changes nothing. `values` are JSON. */
  add(names: readonly string[], values: readonly string[]): void {
    const root = this.#withFields(this.root, names, values, "", 0);
    if (root.fields.size === 0) {
      throw new RecordError("the payload has no field to make a column of");
    }
    if (root === this.root) return;
    const [count, { parquetColumns: limit }] = [countColumns(root), STEP_LIMITS];
    if (count <= limit) return void (this.root = root);
    throw new RecordError(
      `the file would have ${count} columns; the limit is ${limit}; remove fields, or give an ` +
        "object the type json in schema",
    );
  }

  #columnOf(type: FieldType, path: string): Column {
    if (type.kind === "list") return { kind: "list", items: this.#columnOf(type.items, path) };
    if (type.kind === "object") {
      const fields = type.fields.map(({ name, type }) => {
        const inner = join(path, name);
        return [name, this.#columnOf(this.declared.get(inner) ?? type, inner)] as const;
      });
      return { kind: "object", fields: new Map(fields) };
    }
    if (type.kind !== "decimal") return scalarOf(type);
    const { precision, scale = 0 } = type;
    if (precision !== undefined && precision > MAX_DECIMAL_DIGITS) return TEXT;
    const isStorable = precision !== undefined && scale >= 0 && scale <= precision;
    return isStorable ? scalarOf(type) : { ...NO_NUMBERS, areIntegers: false, areDoubles: false };
  }

  #withFields(
    struct: Struct,
    names: readonly string[],
    values: readonly string[],
    path: string,
    depth: number,
  ): Struct {
    let fields: Map<string, Column> | undefined;
    for (let i = 0; i < names.length; i++) {
      const name = names[i] as string;
      const [before, inner] = [(fields ?? struct.fields).get(name), join(path, name)];
      const type = before === undefined ? this.declared.get(inner) : undefined;
      const start = before ?? (type === undefined ? ONLY_NULL : this.#columnOf(type, inner));
      const after = this.#widen(start, values[i] as string, inner, depth);
      if (after !== before) (fields ??= new Map(struct.fields)).set(name, after);
    }
    return fields === undefined ? struct : { kind: "object", fields };
  }

  #widen(given: Column, json: string, path: string, depth: number): Column {
    if (json === "null") return given;
    const column = given === ONLY_NULL ? firstColumnFor(json) : given;
    if (column.kind === "scalar") {
      return column.parse(json) === undefined ? misfit(path, json, column.name) : column;
    }
    if (column.kind === "numbers") {
      return withNumber(column, json) ?? misfit(path, json, scalarOfNumbers(column).name);
    }
    if (depth >= STEP_LIMITS.parquetDepth) {
      throw new RecordError(
        `${path} is nested more than ${depth} deep, which is the limit; give it the type json in schema`,
      );
    }
    if (column.kind === "object") {
      const members = membersOf(json) ?? misfit(path, json, "object");
      const values = members.map(({ text, valueAt }) => text.slice(valueAt));
      return this.#withFields(column, members.map(({ key }) => key), values, path, depth + 1);
    }
    let { items } = column;
    for (const { text } of itemsOf(json) ?? misfit(path, json, "list")) {
      items = this.#widen(items, text, path, depth + 1);
    }
    return items === column.items ? column : { kind: "list", items };
  }
}

function firstColumnFor(json: string): Column {
  if (json[0] === '"') return ONLY_STRING;
  if (json[0] === "{") return NO_FIELDS;
  if (json[0] === "[") return { kind: "list", items: ONLY_NULL };
  return json === "true" || json === "false" ? ONLY_BOOLEAN : NO_NUMBERS;
}

const SHORT_FRACTION = /^-?\d+\.\d+$/;

/** Undefined if no type has the number together with the earlier ones. */
function withNumber(before: Numbers, json: string): Numbers | undefined {
  if (json.length <= before.whole && SHORT_INTEGER.test(json)) return before;
  if (!before.areIntegers && json.length <= DOUBLE_DIGITS && SHORT_FRACTION.test(json)) {
    const point = json.indexOf(".");
    if (point <= before.whole && json.length - point - 1 <= before.scale) return before;
  }
  const number = digitsOf(json);
  if (number === undefined) return undefined;
  const { digits, exponent } = number;
  const again = before.areDoubles ? digitsOf(`${+json}`) : undefined;
  const whole = Math.max(before.whole, digits.length + exponent, 1);
  const scale = Math.max(before.scale, -exponent);
  const areIntegers = before.areIntegers && !/[.eE]/.test(json) && INT64.parse(json) !== undefined;
  const areDoubles = again?.digits === digits && again.exponent === exponent &&
    (/[.eE]/.test(json) || Number.isSafeInteger(+json));
  if (!areIntegers && !areDoubles && whole + scale > DECIMAL_DIGITS) return undefined;
  const isSame = whole === before.whole && scale === before.scale &&
    areIntegers === before.areIntegers && areDoubles === before.areDoubles;
  return isSame ? before : { kind: "numbers", areIntegers, areDoubles, whole, scale };
}

function misfit(path: string, json: string, type: string): never {
  const shown = json.length > 80 ? `${json.slice(0, 80)}…` : json;
  throw new RecordError(
    `${path} is ${shown}, but its column has the type ${type}; convert the value, or give the ` +
      "field another type in schema, such as string",
  );
}

function join(path: string, name: string): string {
  return path === "" ? name : `${path}.${name}`;
}

function countColumns(column: Column): number {
  if (column.kind === "list") return countColumns(column.items);
  if (column.kind !== "object") return 1;
  return Math.max(1, column.fields.values().reduce((sum, it) => sum + countColumns(it), 0));
}
