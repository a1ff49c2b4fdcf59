/** The name of a field in `key` stands for the expression that reads this field. */

const FIELD_PATH = /^[\p{L}_@][\p{L}\p{M}\p{N}_ -]*(\.[\p{L}_@][\p{L}\p{M}\p{N}_ -]*)*$/u;
/** The pattern of expressions also matches a mistyped expression such as `json.id`, which must stay an error. */
const EXPRESSION = /\b(record|json) *\.|^(record|true|false|null) *$/;
const IDENTIFIER = /^(?!(in|true|false|null)$)[a-z_]\w*$/i;

/** Returns `record.json.customer.id` for `customer.id`, and any other value unchanged. */
export function toKeyExpression<Value>(key: Value): Value | string {
  if (typeof key !== "string" || !FIELD_PATH.test(key) || EXPRESSION.test(key)) return key;
  const steps = key.split(".").map((name) => IDENTIFIER.test(name) ? `.${name}` : `["${name}"]`);
  return `record.json${steps.join("")}`;
}

/** The key of a message is one value, so a list of several fields becomes one expression. */
export function toMessageKey(key: unknown): unknown {
  if (!Array.isArray(key)) return toKeyExpression(key);
  if (!key.every((item) => typeof item === "string")) return key;
  const items = key.map(toKeyExpression);
  return items.length === 1 ? items[0] : `[${items.join(", ")}]`;
}
