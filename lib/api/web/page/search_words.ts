/** What only an expression has. It need not be valid: a mistake must get its error, and not be searched as text. */
const SYNTAX = /\b(record|json|metadata)[.[]|[=<>]|&&|\|\||[\p{L}\p{N}]\(|\sin\s*\[|^!/iu;

const QUOTED = /^"([^"]+)"$/;

export function isExpression(text: string): boolean {
  return !QUOTED.test(text) && SYNTAX.test(text);
}

/** Text becomes the expression that finds it in payloads, in any letter case. */
export function toExpression(text: string): string {
  if (isExpression(text)) return text;
  const typed = QUOTED.exec(text)?.[1] ?? text;
  // JSON escapes quotes and backslashes, and some writers escape slashes, or all but ASCII.
  const escaped = escapeJson(typed);
  const forms = [typed, escaped, escapeUnicode(escaped), escapeUnicode(escaped.toLowerCase())];
  const withSlashes = forms.flatMap((form) => [form, form.replaceAll("/", "\\/")]);
  const distinct = new Set(withSlashes.map((form) => form.toLowerCase()));
  return [...distinct]
    .map((form) => `string(record.payload).lower().contains(${JSON.stringify(form)})`)
    .join(" || ");
}

function escapeJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}

function escapeUnicode(text: string): string {
  return text.replace(/[^ -~]/g, (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
