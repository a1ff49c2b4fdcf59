/** The types that `parse` declares for the values that it makes. */
import {
  type FieldType,
  type JsonObject,
  NESTED_TIMES,
  NO_SHAPE,
  type Shape,
  withDerived,
  withoutFields,
} from "../model/record/mod.ts";

export const PARSED_TYPES = {
  number: { kind: "decimal", start: "integer" },
  boolean: { kind: "boolean" },
  text: { kind: "string" },
  date: { kind: "date" },
  timestamp: { kind: "timestamp", hasZone: true, precision: 6 },
} as const satisfies Record<string, FieldType>;

/** Of records that lack some of the fields. More are not kept. */
const MAX_VARIANTS = 64;

export class ParsedShapes {
  readonly #known = new WeakMap<Shape, Map<string, Shape>>();
  readonly #nestedTimes = new Map<string, string>();

  /** `types`: by path; undefined for a format whose values have no one type. */
  constructor(private readonly types: readonly (readonly [string, FieldType | undefined])[]) {
    for (const [path, type] of types) {
      const isTime = type?.kind === "date" || type?.kind === "timestamp";
      if (isTime && path.includes(".")) this.#nestedTimes.set(path, type.kind);
    }
  }

  /** `object`: the result for a record with the shape `before`. */
  of(before: Shape | undefined, object: JsonObject): Shape | undefined {
    const { types } = this;
    let untyped = "";
    let typedCount = 0;
    for (let i = 0; i < types.length; i++) {
      if (hasType(object, types[i]!)) typedCount++;
      else untyped += `${i},`;
    }
    if (before === undefined && typedCount + this.#nestedTimes.size === 0) return undefined;
    const base = before ?? NO_SHAPE;
    let variants = this.#known.get(base);
    if (variants === undefined) this.#known.set(base, variants = new Map());
    const known = variants.get(untyped);
    if (known !== undefined) return known;
    const fields = types.flatMap(([name, type]) =>
      type && hasType(object, [name, type]) ? [{ name, type, isNullable: true }] : []
    );
    let shape = withDerived(withoutFields(base, types.map(([path]) => path)), fields);
    if (this.#nestedTimes.size > 0) {
      const times = new Map([...base[NESTED_TIMES] ?? [], ...this.#nestedTimes]);
      shape = { ...shape, [NESTED_TIMES]: times };
    }
    if (variants.size === MAX_VARIANTS) variants.clear();
    variants.set(untyped, shape);
    return shape;
  }
}

/** A value that was not text has stayed as it is. */
function hasType(
  object: JsonObject,
  [path, type]: readonly [string, FieldType | undefined],
): boolean {
  const first = type && object.get(path)?.[0];
  if (first === undefined) return false;
  if (first === "n") return true;
  if (type?.kind === "decimal") return first === "-" || (first >= "0" && first <= "9");
  return type?.kind === "boolean" ? first === "t" || first === "f" : first === '"';
}
