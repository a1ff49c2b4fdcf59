/** The bare words that Python and others write for floats that JSON lacks. */

/** Strings are matched too, so that no word is found within one. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|(?<![\w.+-])(NaN|-?Infinity)(?![\w.]|\s*:)/g;

/** Returns the text with those words as strings, which is how a record has them. Undefined if it has none. */
export function quoteNotFinite(text: string): string | undefined {
  if (!text.includes("NaN") && !text.includes("Infinity")) return undefined;
  const quoted = text.replace(TOKEN, (token, word?: string) => word ? `"${word}"` : token);
  return quoted.length === text.length ? undefined : quoted;
}
