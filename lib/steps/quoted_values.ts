/** Messages put the values of records in double quotes. Pure. */

export const STARS = "***";

/** Replaces each quoted value of a message, unless it is one of `names` in any letter case. */
export function withoutQuoted(text: string, names: readonly string[] = []): string {
  return text.replaceAll(/"(?:[^"\\]|\\.)*"/g, (quoted) => {
    const isName = names.some((it) => `"${it}"`.toLowerCase() === quoted.toLowerCase());
    return isName ? quoted : `"${STARS}"`;
  });
}
