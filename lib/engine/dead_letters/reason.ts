/** Quoted values, and words with digits that do not follow the name of a code. */
const VALUES =
  /"(?:[^"\\]|\\.)*"|'[^']*'|(?<!\b(?:status|code|HTTP|SQLSTATE)[ :=]{1,2})(?<![\w-])[\w-]*\d[\w.:+-]*\w|(?<![\w-])-?\d\b/gi;

/** Names of fields, columns and tables: in an expression, or in quotes after a word that says so. */
const NAMES =
  /(\brecord(?:\.\??\w+|\[\??(?:"[^"]*"|'[^']*')\])+|\b(?:field|column|property|constraint|relation|table) (?:"[^"]*"|'[^']*'))/i;

/** Finds names and values in one pass, so that what looks like a name within a quoted value is masked too. */
const TOKENS = new RegExp(`${NAMES.source}|${VALUES.source}`, "gi");

/** An expression can look up a value, so a missing key is a name only if the expression has it. */
const MISSING_KEY = /^(cannot evaluate (.*?): the record has no )"([^"]+)"/s;

/** The error without the values of single records, so that equal failures can be counted. */
export function reasonOf(error: string): string {
  const [missing = "", before = "", expression = "", key = ""] = MISSING_KEY.exec(error) ?? [];
  const isName = key !== "" && expression.split(/["'.?]/).some((part) => isWord(key, part));
  return isName ? `${mask(before)}"${key}"${mask(error.slice(missing.length))}` : mask(error);
}

/** Whether `text` starts with the whole `word`. */
function isWord(word: string, text: string): boolean {
  return text.startsWith(word) && !/\w/.test(text.charAt(word.length));
}

function mask(text: string): string {
  return text.replaceAll(TOKENS, (_token, name?: string) => name ?? "…");
}
