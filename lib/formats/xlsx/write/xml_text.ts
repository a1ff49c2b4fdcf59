/** Strings in the XML of a workbook. */

export const XML_START = '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n';
export const MAIN_NAMESPACE = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";

/** A parser would turn a plain CR into LF. */
const ENTITIES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "\r": "&#13;",
};
/** Matches the characters of `ENTITIES`, and all that XML cannot hold. */
const SPECIAL = /[&<>"]|[^\t\n -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu;
/** Matches within what a reader can take for an escape such as `_x0041_`. */
const WITHIN_ESCAPE = /(?<=_)(?=x[\da-f])/i;

export function escapeXml(text: string): string {
  return text.replace(
    SPECIAL,
    (char) =>
      ENTITIES[char] ?? `_x${char.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}_`,
  );
}

/**
 * The element `is`. A text such as `_x0041_` is cut into runs: the usual `_x005F_` before it would show in
 * openpyxl, which does not decode escapes.
 */
export function inlineString(text: string): string {
  const runs = text.includes("_") ? text.split(WITHIN_ESCAPE) : [text];
  if (runs.length === 1) return `<is>${textElement(text)}</is>`;
  return `<is>${runs.map((run) => `<r>${textElement(run)}</r>`).join("")}</is>`;
}

function textElement(text: string): string {
  const start = /^\s|\s$|[\t\n\r]| {2}/.test(text) ? '<t xml:space="preserve">' : "<t>";
  return `${start}${escapeXml(text)}</t>`;
}
