/** In JSON, MySQL keeps integers of 64 bits, and makes doubles of all other numbers. */
import { isExactFloat } from "../../../model/values/mod.ts";

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Returns the first number of the JSON that MySQL would round. */
export function findInexactNumber(json: string): string | undefined {
  if (!/[\d.]{16}|\d[eE]/.test(json)) return undefined;
  return json.match(STRING_OR_NUMBER)?.find(isInexact);
}

export function roundNumbers(json: string): string {
  return json.replaceAll(
    STRING_OR_NUMBER,
    (token) => isInexact(token) && Number.isFinite(Number(token)) ? `${Number(token)}` : token,
  );
}

function isInexact(token: string): boolean {
  if (token[0] === '"') return false;
  const integer = /^-?\d+$/.test(token) ? BigInt(token) : undefined;
  if (integer !== undefined && integer >= -(2n ** 63n) && integer < 2n ** 64n) return false;
  return !isExactFloat(token, 64);
}
