/** The Parquet type of each type of a field, and its values from JSON. */
import type { SchemaElement } from "hyparquet";
import { type FieldType, isJson, stringOf } from "../../../model/record/mod.ts";

export type Scalar = {
  readonly kind: "scalar";
  /** For messages. */
  readonly name: string;
  readonly element: Omit<SchemaElement, "name">;
  /** Gets JSON other than `null`. Undefined unless the type has exactly this value. */
  readonly parse: (json: string) => unknown;
};

/** The value is `digits` times 10 to the power of `exponent`. `digits` has no zero at either end. */
export type Digits = { readonly sign: string; readonly digits: string; readonly exponent: number };

const NUMBER = /^([-+]?)(\d+)(?:\.(\d*))?(?:[eE]([-+]?\d+))?$/;
export const SHORT_INTEGER = /^-?\d{1,15}$/;

export function digitsOf(text: string): Digits | undefined {
  const [, sign = "", whole, fraction = "", power = 0] = NUMBER.exec(text) ?? [];
  if (whole === undefined) return undefined;
  const all = whole + fraction;
  let [from, to] = [0, all.length];
  while (to > 0 && all[to - 1] === "0") to--;
  while (from < to && all[from] === "0") from++;
  const exponent = to === 0 ? 0 : Number(power) + whole.length - to;
  return { sign, digits: all.slice(from, to), exponent };
}

function unscaledOf(text: string, precision: number, scale: number): bigint | undefined {
  const { sign, digits = "", exponent = NaN } = digitsOf(text) ?? {};
  const zeros = exponent + scale;
  if (!(zeros >= 0 && digits.length + zeros <= precision)) return undefined;
  return BigInt(`${sign}0${digits}${"0".repeat(zeros)}`);
}

/** Undefined if it has half of a surrogate pair, which has no UTF-8. */
function textOf(json: string): string | undefined {
  if (json.charCodeAt(0) !== 0x22) return json;
  if (!json.includes("\\")) return json.slice(1, -1);
  const text = stringOf(json);
  return text.isWellFormed() ? text : undefined;
}

/** A value can also be in a string, as from CSV, where an empty one is null. */
function scalar(
  name: string,
  element: Scalar["element"],
  parse: (text: string) => unknown,
): Scalar {
  const parseJson = (json: string) => {
    const text = textOf(json);
    return text === undefined ? undefined : text === "" ? null : parse(text);
  };
  return { kind: "scalar", name, element, parse: parseJson };
}

const UTF8 = {
  type: "BYTE_ARRAY",
  converted_type: "UTF8",
  logical_type: { type: "STRING" },
} as const;

/** Takes any value, and stores others than strings as their JSON. */
export const TEXT: Scalar = { kind: "scalar", name: "string", element: UTF8, parse: textOf };

export const ONLY_STRING: Scalar = {
  ...TEXT,
  parse: (json) => json.charCodeAt(0) === 0x22 ? textOf(json) : undefined,
};

export const ONLY_BOOLEAN: Scalar = {
  ...{ kind: "scalar", name: "boolean", element: { type: "BOOLEAN" } },
  parse: (json) => json === "true" || (json === "false" ? false : undefined),
};

export const JSON_TEXT: Scalar = {
  ...{ kind: "scalar", name: "json", element: { ...UTF8, logical_type: { type: "JSON" } } },
  parse: (json) => isJson(json) ? json : undefined,
};

export const ONLY_NULL: Scalar = {
  ...{ kind: "scalar", name: "null", element: { type: "INT32", logical_type: { type: "NULL" } } },
  parse: () => undefined,
};

export function scalarOf(type: Exclude<FieldType, { kind: "list" | "object" }>): Scalar {
  switch (type.kind) {
    case "string":
      return TEXT;
    case "json":
      return JSON_TEXT;
    case "boolean":
      return scalar("boolean", ONLY_BOOLEAN.element, (it) => ONLY_BOOLEAN.parse(it.toLowerCase()));
    case "integer":
      return integer(type.bits, type.isSigned);
    case "decimal":
      return decimal(type.precision ?? 38, type.scale ?? 0);
    case "float":
      return float(type.bits);
    case "bytes":
      return bytes(type.encoding);
    case "uuid":
      return scalar(
        "uuid",
        { type: "FIXED_LEN_BYTE_ARRAY", type_length: 16, logical_type: { type: "UUID" } },
        (text) =>
          /^[\da-f]{8}(-[\da-f]{4}){4}[\da-f]{8}$/i.test(text) ? text.toLowerCase() : undefined,
      );
    case "date":
      return scalar("date", { type: "INT32", converted_type: "DATE" }, daysOf);
    case "time":
      return time(type.precision);
    case "timestamp":
      return timestamp(type.precision, type.hasZone);
    default: {
      const rest: never = type;
      return rest;
    }
  }
}

function integer(bits: 8 | 16 | 32 | 64, isSigned: boolean): Scalar {
  const name = `${isSigned ? "" : "u"}int${bits}`;
  const element: Scalar["element"] = {
    type: bits === 64 ? "INT64" : "INT32",
    // No logical type: the library writes its width with a wrong type, and pyarrow then refuses the file.
    ...!(isSigned && bits >= 32) && {
      converted_type: `${isSigned ? "" : "U"}INT_${bits}`,
    },
  };
  const end = 2n ** BigInt(isSigned ? bits - 1 : bits);
  const start = isSigned ? -end : 0n;
  return scalar(name, element, (text) => {
    const value = SHORT_INTEGER.test(text) ? BigInt(+text) : unscaledOf(text, 20, 0);
    if (value === undefined || value < start || value >= end) return undefined;
    return bits === 64 ? value : Number(value);
  });
}

function decimal(precision: number, scale: number): Scalar {
  const length = Math.ceil((precision * Math.log2(10) + 1) / 8);
  return scalar(`decimal(${precision},${scale})`, {
    ...precision <= 18
      ? { type: precision <= 9 ? "INT32" : "INT64" }
      : { type: "FIXED_LEN_BYTE_ARRAY", type_length: length },
    ...{ converted_type: "DECIMAL", precision, scale },
    logical_type: { type: "DECIMAL", precision, scale },
  }, (text) => unscaledOf(text, precision, scale));
}

function float(bits: 32 | 64): Scalar {
  const name = bits === 32 ? "float" : "double";
  return scalar(name, { type: bits === 32 ? "FLOAT" : "DOUBLE" }, (text) => {
    const value = bits === 32 ? Math.fround(+text) : +text;
    const isValid = Number.isFinite(value) ? NUMBER.test(text) : /^(NaN|-?Infinity)$/.test(text);
    return isValid && !isChanged(text, value) ? value : undefined;
  });
}

/** A fraction may be rounded, but not to zero. A whole number, such as an id, must keep its digits. */
function isChanged(text: string, value: number): boolean {
  if (value === 0) return digitsOf(text)?.digits !== "";
  if (Math.abs(value) < 2 ** 24 || !/^[-+]?\d+$/.test(text)) return false;
  const error = BigInt(Math.round(value)) - BigInt(text);
  return (error < 0n ? -error : error) >= 10n ** BigInt((digitsOf(text) as Digits).exponent);
}

function bytes(encoding: "base64" | "hex"): Scalar {
  const parse = (json: string) => {
    const text = ONLY_STRING.parse(json) as string | undefined;
    try {
      if (text === undefined) return undefined;
      return text.startsWith("\\x")
        ? Uint8Array.fromHex(text.slice(2))
        : Uint8Array.fromBase64(text);
    } catch {
      return undefined;
    }
  };
  return { kind: "scalar", name: `bytes in ${encoding}`, element: { type: "BYTE_ARRAY" }, parse };
}

function daysOf(text: string): number | undefined {
  const [, digits, month, day, era] = /^([-+]?\d{4,7})-(\d\d)-(\d\d)( BC)?$/.exec(text) ?? [];
  const year = era ? 1 - Number(digits) : Number(digits);
  // The calendar repeats every 400 years.
  const eras = Math.floor(year / 400) - 5;
  const date = new Date(Date.UTC(year - 400 * eras, Number(month) - 1, Number(day)));
  const days = date.getTime() / 86_400_000 + eras * 146_097;
  return date.getUTCMonth() === Number(month) - 1 && days === (days | 0) ? days : undefined;
}

function unitOf(precision: number): readonly ["MILLIS" | "MICROS" | "NANOS", number] {
  return precision <= 3 ? ["MILLIS", 3] : precision <= 6 ? ["MICROS", 6] : ["NANOS", 9];
}

/** Since midnight. */
function ticksOf(text: string, digits: number): number | undefined {
  const [, hours, minutes, seconds = 0, fraction = ""] =
    /^([01]\d|2[0-4]):([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,18}))?)?$/.exec(text) ?? [];
  if (hours === undefined || /[1-9]/.test(fraction.slice(digits))) return undefined;
  const ticks = ((+hours * 60 + Number(minutes)) * 60 + +seconds) * 10 ** digits +
    +fraction.slice(0, digits).padEnd(digits, "0");
  return ticks <= 86_400 * 10 ** digits ? ticks : undefined;
}

function time(precision: number): Scalar {
  const [unit, digits] = unitOf(precision);
  const type = unit === "MILLIS" ? "INT32" : "INT64";
  const element = { type, logical_type: { type: "TIME", isAdjustedToUTC: false, unit } } as const;
  return scalar(`time(${digits})`, element, (text) => {
    const ticks = ticksOf(text, digits);
    return ticks === undefined || type === "INT32" ? ticks : BigInt(ticks);
  });
}

const TIMESTAMP = /^([-+]?[\d-]+)[T ]([\d:.]+)(Z|([-+])(\d\d)(?::?(\d\d))?(?::(\d\d))?)?( BC)?$/;

function timestamp(precision: number, hasZone: boolean): Scalar {
  const [unit, digits] = unitOf(precision);
  const name = `${hasZone ? "" : "local_"}timestamp(${digits}), ${
    hasZone ? "with" : "without"
  } a zone`;
  const element: Scalar["element"] = {
    type: "INT64",
    logical_type: { type: "TIMESTAMP", isAdjustedToUTC: hasZone, unit },
    ...hasZone && unit !== "NANOS" && { converted_type: `TIMESTAMP_${unit}` },
  };
  const perSecond = 10n ** BigInt(digits);
  return scalar(name, element, (text) => {
    const [, date, clock = "", zone, sign, hours = 0, minutes = 0, seconds = 0, era = ""] =
      TIMESTAMP.exec(text) ?? [];
    const [days, ticks] = [daysOf(date + era), ticksOf(clock, digits)];
    if (days === undefined || ticks === undefined || hasZone !== (zone !== undefined)) return;
    const offset = (sign === "-" ? -1 : 1) * ((+hours * 60 + +minutes) * 60 + +seconds);
    const value = BigInt(days * 86_400 - offset) * perSecond + BigInt(ticks);
    return BigInt.asIntN(64, value) === value ? value : undefined;
  });
}
