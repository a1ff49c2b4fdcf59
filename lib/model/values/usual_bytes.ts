/** Reads the usual numbers and times from their bytes. Each function returns NaN for any other text. */
import { daysOf } from "./calendar.ts";

const PLUS = 0x2b;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const COLON = 0x3a;
const CAPITAL_T = 0x54;
const CAPITAL_Z = 0x5a;
/** A double has every integer with so many digits. */
export const SHORT_DIGITS = 15;
export const POWERS_OF_TEN: readonly number[] = Array.from(
  { length: SHORT_DIGITS + 1 },
  (_, i) => Number(`1e${i}`),
);
/** A float with at most so many digits after the point is usual. A smaller one is printed with an exponent. */
export const SHORT_FLOAT_SCALE = 6;
/** 64 bits of nanoseconds reach these years, and a double has their microseconds. */
const FIRST_YEAR = 1700;
const LAST_YEAR = 2250;

/**
 * Returns a JSON number times 10^`scale`, if that is whole and has at most `SHORT_DIGITS` digits. It can have
 * a point only with `allowsPoint`. Negative zero is not usual.
 */
export function readUnscaled(
  bytes: Uint8Array,
  start: number,
  end: number,
  scale: number,
  allowsPoint: boolean,
): number {
  const isNegative = bytes[start] === MINUS;
  let value = 0;
  // The digits after the point that the value still lacks.
  let lacking = scale;
  let isFraction = false;
  for (let at = isNegative ? start + 1 : start; at < end; at++) {
    const digit = (bytes[at] as number) - ZERO;
    if (digit === POINT - ZERO && allowsPoint) isFraction = true;
    else if (digit < 0 || digit > 9) return NaN;
    else if (!isFraction || lacking-- > 0) value = 10 * value + digit;
    else if (digit !== 0) return NaN;
  }
  if (lacking > 0) value *= POWERS_OF_TEN[lacking] ?? NaN;
  if (!(value < 1e15) || (isNegative && value === 0)) return NaN;
  return isNegative ? -value : value;
}

/** Returns the double that is nearest to a JSON number with at most `SHORT_FLOAT_SCALE` digits after its point. */
export function readShortFloat(bytes: Uint8Array, start: number, end: number): number {
  // The quotient of two exact doubles is the nearest one.
  return readUnscaled(bytes, start, end, SHORT_FLOAT_SCALE, true) /
    POWERS_OF_TEN[SHORT_FLOAT_SCALE]!;
}

/** Returns the days since 1970 of a date such as `2026-03-01`. */
export function readDays(bytes: Uint8Array, start: number, end: number): number {
  if (end - start !== 10 || bytes[start + 4] !== MINUS || bytes[start + 7] !== MINUS) return NaN;
  const year = 100 * readPair(bytes, start, 99) + readPair(bytes, start + 2, 99);
  const month = readPair(bytes, start + 5, 12);
  if (!(year >= FIRST_YEAR && year <= LAST_YEAR && month >= 1)) return NaN;
  return daysOf(year, month, readPair(bytes, start + 8, 31)) ?? NaN;
}

/**
 * Returns the units of 10^-`digits` seconds since 1970 of a timestamp with `T`, seconds, and at most `digits`
 * digits after them. It must end with `Z` or an offset such as `+02:00` if, and only if, `hasZone`.
 */
export function readTimestamp(
  bytes: Uint8Array,
  start: number,
  end: number,
  digits: number,
  hasZone: boolean,
): number {
  let at = start + 19;
  const isIso = at <= end && bytes[start + 10] === CAPITAL_T && bytes[start + 13] === COLON &&
    bytes[start + 16] === COLON;
  if (!isIso || digits > 6) return NaN;
  const seconds = 86_400 * readDays(bytes, start, start + 10) +
    3_600 * readPair(bytes, start + 11, 23) + 60 * readPair(bytes, start + 14, 59) +
    readPair(bytes, start + 17, 59);
  let fraction = 0;
  let lacking = digits;
  if (at < end && bytes[at] === POINT) {
    for (at++; at < end && bytes[at]! >= ZERO && bytes[at]! <= ZERO + 9; at++, lacking--) {
      fraction = 10 * fraction + bytes[at]! - ZERO;
    }
    if (lacking < 0 || lacking === digits) return NaN;
  }
  const offset = hasZone ? readOffset(bytes, at, end) : at === end ? 0 : NaN;
  return (seconds - offset) * POWERS_OF_TEN[digits]! + fraction * POWERS_OF_TEN[lacking]!;
}

/** Returns seconds. */
function readOffset(bytes: Uint8Array, at: number, end: number): number {
  if (end - at === 1) return bytes[at] === CAPITAL_Z ? 0 : NaN;
  if (end - at !== 6 || bytes[at + 3] !== COLON) return NaN;
  const seconds = 3_600 * readPair(bytes, at + 1, 15) + 60 * readPair(bytes, at + 4, 59);
  return bytes[at] === PLUS ? seconds : bytes[at] === MINUS ? -seconds : NaN;
}

function readPair(bytes: Uint8Array, at: number, max: number): number {
  const tens = (bytes[at] as number) - ZERO;
  const ones = (bytes[at + 1] as number) - ZERO;
  const value = 10 * tens + ones;
  return tens >= 0 && ones >= 0 && ones <= 9 && value <= max ? value : NaN;
}
