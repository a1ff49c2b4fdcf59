/** The ways in which two spellings of an option differ. */
import { formatDuration, isMap, parseDuration } from "../../base/mod.ts";

export type Options = Readonly<Record<string, unknown>>;

/** A JSON Schema. */
export type Schema = Readonly<Record<string, unknown>>;

export type Conversion = {
  /** The name under which the option is stored. */
  readonly old: string;
  /** The options that have replaced it. */
  readonly names: readonly string[];
  /** The error for an old value that `read` cannot convert. */
  readonly rule?: string;
  /** Returns the options for the old one, which is set. Undefined keeps it. */
  read(options: Options): Options | undefined;
  /** Whether the options have the current spelling, which an older node cannot read. */
  isUsed(options: Options): boolean;
  /** Returns the value of the old option. Undefined keeps the current spelling. */
  write(options: Options): unknown;
  /** Returns the schema of the old option from those of the current ones. Absent if these accept it. */
  toSchema?(current: Readonly<Record<string, Schema>>): Schema | undefined;
};

/** A stage stores numbers, lists and maps as JSON. */
export function decode(value: unknown): unknown {
  try {
    return typeof value === "string" ? JSON.parse(value) : value;
  } catch {
    return value;
  }
}

export function renamed(old: string, name: string): Conversion {
  return {
    old,
    names: [name],
    read: (options) => ({ [name]: options[old] }),
    isUsed: (options) => options[name] !== undefined,
    write: (options) => options[name],
    toSchema: (current) => current[name],
  };
}

/** A number of milliseconds has become a duration with its unit. */
export function milliseconds(old: string, name: string): Conversion {
  return {
    ...renamed(old, name),
    rule: `must be a whole number of milliseconds; for a time with its unit, write ${name}`,
    toSchema: (current) => orReference({ type: "integer", minimum: 0 }, current[name]),
    read(options) {
      const ms = decode(options[old]);
      return Number.isSafeInteger(ms) ? { [name]: formatDuration(ms as number) } : undefined;
    },
    write(options) {
      const ms = parseDuration(options[name]);
      return Number.isNaN(ms) ? undefined : Math.round(ms);
    },
  };
}

/** The fields of a map have become options of their own. */
export function ungrouped(old: string, names: readonly string[]): Conversion {
  return {
    old,
    names,
    rule: `must be a map with only ${names.join(", ")}`,
    toSchema(current) {
      const properties = Object.fromEntries(names.map((name) => [name, current[name]]));
      const map = { type: "object", properties, additionalProperties: false };
      return orReference(map, Object.values(properties)[0]);
    },
    read(options) {
      const map = decode(options[old]);
      const fields = isMap(map) ? Object.keys(map) : [];
      const isValid = fields.length > 0 && fields.every((name) => names.includes(name));
      return isValid ? map as Options : undefined;
    },
    isUsed: (options) => names.some((name) => options[name] !== undefined),
    write: (options) =>
      Object.fromEntries(
        Object.entries(options).filter(([name]) => names.includes(name))
          .map(([name, value]) => [name, typeof value === "number" ? String(value) : value]),
      ),
  };
}

/** The option accepts a further form of its value. `toOld` returns other values unchanged. */
export function extended(name: string, toOld: (value: unknown) => unknown): Conversion {
  return {
    old: name,
    names: [name],
    read: () => undefined,
    isUsed: ({ [name]: value }) => JSON.stringify(toOld(value)) !== JSON.stringify(value),
    write: (options) => toOld(options[name]),
  };
}

/** An old option can be a reference if the current one can. */
function orReference(value: Schema, { anyOf = [] }: Schema = {}): Schema {
  return { anyOf: [value, ...(anyOf as Schema[]).filter((it) => "$ref" in it)] };
}
