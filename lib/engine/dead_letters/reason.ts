/** Quoted values, and words with digits that do not follow the name of a code. */
const VALUES =
  /"(?:[^"\\]|\\.)*"|'[^']*'|(?<!\b(?:status|code|HTTP|SQLSTATE)[ :=]{1,2})(?<![\w-])[\w-]*\d[\w.:+-]*\w|(?<![\w-])-?\d\b/gi;

/** The error without the values of single records, so that equal failures can be counted. */
export function reasonOf(error: string): string {
  return error.replaceAll(VALUES, "…");
}
