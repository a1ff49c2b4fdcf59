/** Exact conversions between typed values and their JSON text. Those from JSON throw ValueError. */
import { Buffer } from "node:buffer";
import { type Entry, itemsOf, membersOf, stringOf } from "../../../model/record/mod.ts";
import type { Integer } from "./bytes.ts";
import { mismatch, ValueError } from "./codec.ts";

const NUMBER = /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/;
const SMALL_INTEGER = /^-?\d{1,15}$/;
const BASE64 = /^[\w+/-]*={0,2}$/;
/** No schema has larger decimals, and a power of ten takes time to compute. */
const MAX_DIGITS = 1_000;

export function membersIn(json: string, expected: string): Entry[] {
  return membersOf(json) ?? fail(json, expected);
}

export function itemsIn(json: string, expected: string): string[] {
  return (itemsOf(json) ?? fail(json, expected)).map(({ text }) => text);
}

export function valueOf({ text, valueAt }: Entry): string {
  return text.slice(valueAt);
}

export function toString(json: string, expected = "a string"): string {
  const text = json[0] === '"' ? stringOf(json) : fail(json, expected);
  if (text.isWellFormed()) return text;
  throw new ValueError("has half of a surrogate pair, which UTF-8 cannot hold");
}

export function toBoolean(json: string): boolean {
  return json === "true" || (json !== "false" && fail(json, "a boolean"));
}

export function toInteger(json: string, bits: 32 | 64, isSigned = true): Integer {
  const value = SMALL_INTEGER.test(json) ? Number(json) : scaled(json, 0);
  const limit = 2 ** (isSigned ? bits - 1 : bits);
  if (value !== undefined && value < limit && value >= (isSigned ? -limit : 0)) return value;
  return fail(json, `${isSigned ? "an" : "an unsigned"} integer of ${bits} bits`);
}

/** A fraction becomes the nearest float. A whole number has to keep its digits. */
export function toFloat(json: string, bits: 32 | 64): number {
  if (/^"(NaN|-?Infinity)"$/.test(json)) return Number(json.slice(1, -1));
  const value = bits === 32 ? Math.fround(Number(json)) : Number(json);
  const isSafe = Math.abs(value) < 2 ** (bits === 32 ? 24 : 53) || !/^-?\d+$/.test(json);
  const isExact = Number.isFinite(value) &&
    (isSafe || BigInt(value) === BigInt(json) ||
      scaled(floatText(value, bits), 0) === BigInt(json));
  return isExact ? value : fail(json, `a float of ${bits} bits`);
}

/** The shortest text that gives the same float. */
export function floatText(value: number, bits: 32 | 64): string {
  if (!Number.isFinite(value)) return `"${value}"`;
  if (Object.is(value, -0)) return "-0.0";
  for (let digits = 6; bits === 32 && digits <= 9; digits++) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === value) return `${short}`;
  }
  return `${value}`;
}

/** The decimal times 10^scale. It can be given as a string. */
export function toUnscaled(json: string, scale: number, precision = MAX_DIGITS): bigint {
  const value = scaled(unquoted(json), scale);
  if (value !== undefined && `${value < 0 ? -value : value}`.length <= precision) return value;
  const digits = precision === MAX_DIGITS ? "" : `${precision} digits, `;
  return fail(json, `a decimal with ${digits}${scale} after the point`);
}

/** Digits after the point. */
export function scaleOf(json: string): number {
  const [, , , fraction = "", exponent = "0"] = NUMBER.exec(unquoted(json)) ?? [];
  return Math.max(0, fraction.length - Number(exponent));
}

export function decimalText(unscaled: bigint, scale: number): string {
  if (scale < 0 || scale > MAX_DIGITS) return `${unscaled}e${-scale}`;
  const digits = `${unscaled < 0 ? -unscaled : unscaled}`.padStart(scale + 1, "0");
  const point = digits.length - scale;
  return `${unscaled < 0 ? "-" : ""}${digits.slice(0, point)}${scale > 0 ? "." : ""}` +
    digits.slice(point);
}

/** From big-endian two's complement. */
export function integerOf(bytes: Uint8Array): bigint {
  if (bytes.length > MAX_DIGITS) throw new ValueError(`is a decimal of ${bytes.length} bytes`);
  return BigInt.asIntN(8 * bytes.length, BigInt(`0x0${bytes.toHex()}`));
}

/** To big-endian two's complement; as few bytes as possible by default. Undefined if it does not fit. */
export function bytesOf(value: bigint, size?: number): Uint8Array | undefined {
  const needed = Math.floor((value < 0 ? ~value : value).toString(2).length / 8) + 1;
  if (needed > (size ?? needed)) return undefined;
  const digits = 2 * (size ?? needed);
  return Uint8Array.fromHex(BigInt.asUintN(4 * digits, value).toString(16).padStart(digits, "0"));
}

/** From base64, or from hex as PostgreSQL writes it. */
export function toBytes(json: string): Uint8Array {
  const text = toString(json, "bytes in base64");
  if (/^\\x[\da-f]*$/i.test(text) && text.length % 2 === 0) {
    return Uint8Array.fromHex(text.slice(2));
  }
  const bytes = Buffer.from(text, "base64");
  const canonical = text.replaceAll("=", "").replaceAll("+", "-").replaceAll("/", "_");
  const isExact = BASE64.test(text) && bytes.toString("base64url") === canonical;
  return isExact ? bytes : fail(json, "bytes in base64");
}

export function bytesText(bytes: Uint8Array): string {
  return `"${bytes.toBase64()}"`;
}

export function unquoted(json: string): string {
  return json[0] === '"' ? json.slice(1, -1) : json;
}

export function fail(json: string, expected: string): never {
  throw mismatch(json, expected);
}

/** Undefined unless the number times 10^scale is whole. */
function scaled(text: string, scale: number): bigint | undefined {
  const [, sign, whole, fraction = "", exponent = "0"] = NUMBER.exec(text) ?? [];
  const shift = scale + Number(exponent) - fraction.length;
  if (whole === undefined || Math.abs(shift) + text.length > 2 * MAX_DIGITS) return undefined;
  const [digits, factor] = [BigInt(sign + whole + fraction), 10n ** BigInt(Math.abs(shift))];
  if (shift >= 0) return digits * factor;
  return digits % factor === 0n ? digits / factor : undefined;
}
