/** Payloads as JSON values for expressions. */

/** Integers above 2^53 have at least 16 digits. V8 skips ahead only by those that are written out. */
const LONG_NUMBER = /\d\d\d\d\d\d\d\d\d{8}/;
const INTEGER = /^-?\d+$/;

/** The conversion of an integer cannot pause. PostgreSQL has at most 131,072 digits. */
const MAX_DIGITS = 150_000;

/** The declaration of JSON.parse lacks the last argument. */
type Reviver = (key: string, value: unknown, context?: { readonly source?: string }) => unknown;

const revive: Reviver = (_key, value, context) =>
  typeof value === "number" ? exactNumber(value, context?.source) : value;

const reviveWithinLimit: Reviver = (key, value, context) => {
  const source = context?.source ?? "";
  if (source.length <= MAX_DIGITS || !INTEGER.test(source)) return revive(key, value, context);
  throw new RangeError(
    `the payload has an integer of ${source.length} digits; the limit for expressions is ${MAX_DIGITS}`,
  );
};

/** Returns undefined if there is no JSON. Integers that a double would round are bigints. */
export function parseJson(text: string | undefined): unknown {
  return parseWith(revive, text);
}

/** Parses as `parseJson` does, and throws RangeError for an integer above the limit. */
export function parseForExpression(text: string | undefined): unknown {
  return parseWith(reviveWithinLimit, text);
}

function parseWith(reviver: Reviver, text: string | undefined): unknown {
  if (text === undefined) return undefined;
  try {
    return LONG_NUMBER.test(text) ? JSON.parse(text, reviver) : JSON.parse(text);
  } catch (error) {
    // The text is JSON, but too deep for a reviver, or refused by it.
    if (error instanceof RangeError) throw error;
    return undefined;
  }
}

function exactNumber(value: number, source = ""): number | bigint {
  return Number.isSafeInteger(value) || !INTEGER.test(source) ? value : BigInt(source);
}
