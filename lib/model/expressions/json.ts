/** JSON whose large integers stay exact. */

/** Integers above 2^53 have at least 16 digits. V8 skips ahead only by those that are written out. */
const LONG_NUMBER = /\d\d\d\d\d\d\d\d\d{8}/;
const INTEGER = /^-?\d+$/;

/** The declaration of JSON.parse lacks the last argument. */
type Reviver = (key: string, value: unknown, context?: { readonly source?: string }) => unknown;

const revive: Reviver = (_key, value, context) =>
  typeof value === "number" ? exactNumber(value, context?.source) : value;

/** Returns undefined if there is no JSON. Integers that a double would round are bigints. */
export function parseJson(text: string | undefined): unknown {
  if (text === undefined) return undefined;
  try {
    return LONG_NUMBER.test(text) ? JSON.parse(text, revive) : JSON.parse(text);
  } catch (error) {
    // The text is JSON, but too deep for a reviver.
    if (error instanceof RangeError) throw error;
    return undefined;
  }
}

function exactNumber(value: number, source = ""): number | bigint {
  return Number.isSafeInteger(value) || !INTEGER.test(source) ? value : BigInt(source);
}
