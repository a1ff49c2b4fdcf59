import type { UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import { checkInt64, toUint } from "../cel_numbers.ts";
import { kindOf, TYPES } from "../cel_values.ts";
import { Decimal } from "../numbers/decimal.ts";
import { toBigInt, toPlainText } from "../numbers/decimal_arithmetic.ts";
import { Double } from "../numbers/double.ts";
import type { Real } from "../numbers/numeric.ts";
import type { FunctionGroup } from "./cel_function.ts";

const INTEGER = /^[-+]?\d{1,40}$/;
const DECIMAL = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i;
const NOT_FINITE = /^(?:([-+]?)inf(?:inity)?|nan)$/i;
const SHOWN_CHARACTERS = 40;
const UTF8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

const same = (value: unknown): unknown => value;
const toDouble = (value: unknown): Double => new Double(Number(value));

export const CONVERSIONS: FunctionGroup = {
  int: {
    usage: "int(x), uint(x)",
    description: "as an integer of 64 bits, without a fraction; a position or count from a " +
      "payload needs `int`",
    example: ['int("42") + 1', "43"],
    overloads: {
      "int(int): int": same,
      "int(double): int": (value: Real) => truncate(value, -(2n ** 63n), 2n ** 63n),
      "int(string): int": (text: string) => checkInt64(readInteger(text)),
      "uint(uint): uint": same,
      "uint(int): uint": toUint,
      "uint(double): uint": (value: Real) => toUint(truncate(value, 0n, 2n ** 64n)),
      "uint(string): uint": (text: string) => toUint(readInteger(text)),
      "int(uint): int": ({ value }: UnsignedInt) => checkInt64(value),
    },
  },
  double: {
    usage: "double(x), string(x), bool(x), bytes(x)",
    description: "other conversions; `double` gives a binary float, and bytes are UTF-8",
    example: ['[string(1.10 * 3), double("1.10") * 3]', '["3.30",3.3000000000000003]'],
    overloads: {
      "double(double): double": toDouble,
      "double(int): double": toDouble,
      "double(uint): double": toDouble,
      "double(string): double": (text: string) => new Double(readDouble(text)),
      "string(string): string": same,
      "string(double): string": realText,
      "string(int): string": String,
      "string(uint): string": String,
      "string(bool): string": String,
      "string(bytes): string": fromUtf8,
      "bool(bool): bool": same,
      "bool(string): bool": readBool,
      "bytes(bytes): bytes": same,
      "bytes(string): bytes": (text: string) => new TextEncoder().encode(text),
    },
  },
  type: {
    usage: "type(x)",
    description: "its type, such as `string`, `bool`, `list`, `map` or `null_type`; " +
      "for a decimal it is `double`, or `int` if it is an integer above 2^53",
    example: ["type(record.json.id) == double", "true"],
    overloads: { "type(dyn): type": typeOf, "type(optional<dyn>): type": typeOf },
  },
  dyn: {
    usage: "dyn(x)",
    description: "`x`, whose type is then checked for each record and not by `validate`",
    example: ["dyn(record.type) != null", "true"],
    overloads: { "dyn(dyn): dyn": same },
  },
};

function notA(type: string, text: string): RangeError {
  return new RangeError(`${JSON.stringify(text.slice(0, SHOWN_CHARACTERS))} is not ${type}`);
}

function typeOf(value: unknown): unknown {
  const isLargeInteger = value instanceof Decimal && value.scale === 0 &&
    !Number.isSafeInteger(value.valueOf());
  return TYPES.get(isLargeInteger ? "int" : kindOf(value));
}

function realText(real: Real): string {
  if (!(real instanceof Double)) return toPlainText(Decimal.of(real));
  const isAsWritten = real.written !== undefined;
  if (isAsWritten || Math.abs(real.value) !== Infinity) return String(real);
  return real.value > 0 ? "+Inf" : "-Inf";
}

/** `end` is the first integer above the range. */
function truncate(value: Real, min: bigint, end: bigint): bigint {
  const near = Number(value);
  if (Math.abs(near) <= Number(end)) {
    const whole = value instanceof Decimal ? toBigInt(value) : BigInt(Math.trunc(near));
    if (whole >= min && whole < end) return whole;
  }
  throw new RangeError(`integer overflow: ${near} is out of range`);
}

function readInteger(text: string): bigint {
  if (INTEGER.test(text)) return BigInt(text);
  throw notA("an integer", text);
}

function readDouble(text: string): number {
  const value = Number(text);
  if (Number.isFinite(value) && DECIMAL.test(text)) return value;
  const match = NOT_FINITE.exec(text);
  if (match === null) throw notA("a number", text);
  return match[1] === undefined ? NaN : match[1] === "-" ? -Infinity : Infinity;
}

function readBool(text: string): boolean {
  if (/^(1|t|true|TRUE|True)$/.test(text)) return true;
  if (/^(0|f|false|FALSE|False)$/.test(text)) return false;
  throw notA("true or false", text);
}

export function fromUtf8(bytes: Uint8Array): string {
  try {
    return UTF8.decode(bytes);
  } catch {
    throw new RangeError("the bytes are not UTF-8; write them with hex() or base64.encode()");
  }
}
