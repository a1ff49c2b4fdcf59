/** Converts the field names in `key` to the expressions that read those fields. */

const FIELD_PATH = /^[\p{L}_@][\p{L}\p{M}\p{N}_ -]*(\.[\p{L}_@][\p{L}\p{M}\p{N}_ -]*)*$/u;
/** Also matches a mistyped expression such as `json.id`, which must stay an error. */
const EXPRESSION = /\b(record|json)\s*[.[]|\brecord\)\.|\bnow\(\)/;
const KEYWORD = /^(true|false|null) *$/;
const QUOTED = /^(["']).*\1$/s;
const IDENTIFIER = /^(?!(in|true|false|null)$)[a-z_]\w*$/i;

/** Returns `record.json.id` for `id`. Any value that could be an expression stays unchanged. */
export function toKeyExpression<Value>(key: Value): Value | string {
  const isName = typeof key === "string" && FIELD_PATH.test(key) && !KEYWORD.test(key);
  return isName && canBeName(key) ? toFieldExpression(key) : key;
}

/** A name in a list can have any characters, unless the list has an expression: `1` beside that is a constant. */
export function toKeyExpressions(items: readonly unknown[]): unknown[] {
  if (!items.every(canBeName)) return items.map(toKeyExpression);
  return items.map((item) => toFieldExpression(String(item)));
}

/** The key of a message is one value, so a list of several fields becomes one expression. */
export function toMessageKey(key: unknown): unknown {
  if (!Array.isArray(key)) return toKeyExpression(key);
  const items = toKeyExpressions(key);
  if (!items.every((item) => typeof item === "string")) return key;
  return items.length === 1 ? items[0] : `[${items.join(", ")}]`;
}

/** Returns the end of a message about a single `key` that a list would take as a name; else "". */
export function suggestKeyList(key: unknown): string {
  if (!canBeName(key) || String(key).startsWith("[")) return "";
  return `; for the field with this name write key: ${JSON.stringify([String(key)])}`;
}

function canBeName(key: unknown): boolean {
  const text = String(key);
  return typeof key !== "object" && text !== "" && !EXPRESSION.test(text) && !QUOTED.test(text);
}

/** A name with dots is a path, unless the record has a field with the whole name. */
function toFieldExpression(name: string): string {
  const parts = name.split(".");
  if (parts.length === 1 || !FIELD_PATH.test(name)) return select([name]);
  return `${JSON.stringify(name)} in record.json ? ${select([name])} : ${select(parts)}`;
}

function select(names: readonly string[]): string {
  const steps = names.map((it) => IDENTIFIER.test(it) ? `.${it}` : `[${JSON.stringify(it)}]`);
  return `record.json${steps.join("")}`;
}
