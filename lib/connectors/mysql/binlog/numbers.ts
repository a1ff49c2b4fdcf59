/** Decimals and times of the binary log, as a `select` writes them. */
import { type Bytes, Undecodable } from "./bytes.ts";

/** For up to nine digits. */
const DIGIT_BYTES = [0, 1, 1, 2, 2, 3, 3, 4, 4, 4];
const TWO_DIGITS = Array.from({ length: 100 }, (_, i) => String(i).padStart(2, "0"));

export function readDecimal(bytes: Bytes, precision: number, scale: number): string {
  if (scale > precision) throw new Undecodable("has a decimal with a wrong scale");
  const isNegative = ((bytes.buffer[bytes.at] ?? 0) & 0x80) === 0;
  let isFirst = true;
  const group = (digits: number) => {
    const size = DIGIT_BYTES[digits] ?? 0;
    if (size === 0) return "";
    let value = bytes.bigEndian(size);
    const half = 2 ** (8 * size - 1);
    if (isFirst) value += isNegative ? half : -half;
    isFirst = false;
    return String(isNegative ? 2 * half - 1 - value : value).padStart(digits, "0");
  };
  let [whole, fraction] = [group((precision - scale) % 9), ""];
  for (let left = precision - scale; left >= 9; left -= 9) whole += group(9);
  for (let left = scale; left > 0; left -= 9) fraction += group(Math.min(left, 9));
  let start = 0;
  while (whole[start] === "0") start++;
  return `${isNegative ? "-" : ""}${whole.slice(start) || "0"}${scale > 0 ? "." : ""}${fraction}`;
}

export function readDate(bytes: Bytes): string {
  const value = bytes.uint(3);
  return dateOf(value >> 9, value >> 5 & 15, value & 31);
}

export function readDateTime(bytes: Bytes, digits: number): string {
  return dateTimeOf(bytes.bigEndian(5) - 2 ** 39) + readFraction(bytes, digits);
}

/** In UTC. */
export function readTimestamp(bytes: Bytes, digits: number): string {
  const seconds = bytes.bigEndian(4);
  const fraction = readFraction(bytes, digits);
  const isZero = seconds === 0 && Number(fraction) === 0;
  const iso = isZero ? "0000-00-00T00:00:00" : new Date(1_000 * seconds).toISOString();
  return `${iso.slice(0, 10)} ${iso.slice(11, 19)}${fraction}`;
}

/** Its fraction is part of one signed number. */
export function readTime(bytes: Bytes, digits: number): string {
  const size = digits + 1 >> 1;
  const unit = 256 ** size;
  const value = bytes.bigEndian(3 + size) - 2 ** 23 * unit;
  const magnitude = Math.abs(value);
  const time = timeOf(Math.floor(magnitude / unit)) + fractionOf(magnitude % unit, size, digits);
  return value < 0 ? `-${time}` : time;
}

/** The year and month, the day, and 17 bits of the time. */
export function dateTimeOf(value: number): string {
  const date = Math.floor(value / 2 ** 17);
  return `${dateOf(Math.floor((date >> 5) / 13), (date >> 5) % 13, date & 31)} ${
    timeOf(value % 2 ** 17)
  }`;
}

export function timeOf(value: number): string {
  const hours = value >> 12;
  return `${TWO_DIGITS[hours] ?? hours}:${TWO_DIGITS[value >> 6 & 63]}:${TWO_DIGITS[value & 63]}`;
}

function dateOf(year: number, month: number, day: number): string {
  return `${String(year).padStart(4, "0")}-${TWO_DIGITS[month]}-${TWO_DIGITS[day]}`;
}

function readFraction(bytes: Bytes, digits: number): string {
  const size = digits + 1 >> 1;
  return fractionOf(bytes.bigEndian(size), size, digits);
}

function fractionOf(value: number, size: number, digits: number): string {
  return digits === 0 ? "" : `.${String(value).padStart(2 * size, "0").slice(0, digits)}`;
}
