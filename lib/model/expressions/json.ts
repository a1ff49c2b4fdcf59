/** Payloads as JSON values for expressions. */

/** Integers above 2^53 have at least 16 digits. V8 skips ahead only by those that are written out. */
const LONG_NUMBER = /\d\d\d\d\d\d\d\d\d{8}/;

/** The conversion of an integer cannot pause. PostgreSQL has at most 131,072 digits. */
const MAX_DIGITS = 150_000;

/** Returns undefined if there is no JSON. Integers that a double would round are bigints. */
export function parseJson(text: string | undefined): unknown {
  if (text === undefined) return undefined;
  try {
    return LONG_NUMBER.test(text) ? JSON.parse(text, revive) : JSON.parse(text);
  } catch (error) {
    // The text is JSON, but too deep for `revive`, or has too long an integer.
    if (error instanceof RangeError) throw error;
    return undefined;
  }
}

/** The declaration of JSON.parse lacks the last argument. */
function revive(_key: string, value: unknown, context?: { readonly source?: string }): unknown {
  return typeof value === "number" ? exactNumber(value, context?.source) : value;
}

function exactNumber(value: number, source = ""): number | bigint {
  if (Number.isSafeInteger(value) || !/^-?\d+$/.test(source)) return value;
  if (source.length <= MAX_DIGITS) return BigInt(source);
  throw new RangeError(
    `the payload has an integer of ${source.length} digits; the limit for expressions is ${MAX_DIGITS}`,
  );
}
