/** The ways in which two spellings of an option differ. */
import { formatDuration, isMap, parseDuration } from "../../base/mod.ts";

export type Options = Readonly<Record<string, unknown>>;

export type Conversion = {
  /** The name under which releases up to 0.8.0 stored the option. */
  readonly old: string;
  /** The options that have replaced it. */
  readonly names: readonly string[];
  /** The error for an old value that `read` cannot convert. */
  readonly rule?: string;
  /** Returns the options for the old one, which is set. Undefined keeps it. */
  read(options: Options): Options | undefined;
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
  return { old, names: [name], read: (options) => ({ [name]: options[old] }) };
}

/** A number of milliseconds has become a duration with its unit. */
export function milliseconds(old: string, name: string): Conversion {
  return {
    old,
    names: [name],
    rule: `must be a whole number of milliseconds; for a time with its unit, write ${name}`,
    read(options) {
      const ms = decode(options[old]);
      return Number.isSafeInteger(ms) ? { [name]: formatDuration(ms as number) } : undefined;
    },
  };
}

/** The fields of a map have become options of their own. */
export function ungrouped(old: string, names: readonly string[]): Conversion {
  return {
    old,
    names,
    rule: `must be a map with only ${names.join(", ")}`,
    read(options) {
      const map = decode(options[old]);
      const fields = isMap(map) ? Object.keys(map) : [];
      const isValid = fields.length > 0 && fields.every((name) => names.includes(name));
      return isValid ? map as Options : undefined;
    },
  };
}

/** Writes a time as `milliseconds` reads it, so that `90s` equals a stored `90000`. */
export function toUsualDuration(value: unknown): unknown {
  const ms = parseDuration(value);
  return Number.isNaN(ms) ? value : formatDuration(Math.round(ms));
}
