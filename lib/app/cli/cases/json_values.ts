/** JSON values whose numbers keep all their digits, as `parseJson` returns them. */
import { bytesData, parseJson } from "../records/payload.ts";

const json = JSON as unknown as { isRawJSON(value: unknown): value is { rawJSON: string } };

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value) &&
    !json.isRawJSON(value);
}

/** A payload that is not JSON becomes `{ $text }` or `{ $text_base64 }`. */
export function payloadValue(payload: Uint8Array): unknown {
  const data = { $text: "", ...bytesData("$text", payload) };
  if ("$text_base64" in data) return { $text_base64: data.$text_base64 };
  try {
    return parseJson(data.$text);
  } catch {
    return data;
  }
}

/** The same for equal values, whatever the order of their fields and the notation of their numbers. */
export function canonicalText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonicalText).join(",")}]`;
  if (isObject(value)) {
    const fields = Object.keys(value).sort()
      .map((name) => `${JSON.stringify(name)}:${canonicalText(value[name])}`);
    return `{${fields.join(",")}}`;
  }
  const text = JSON.stringify(value) ?? "";
  const [, sign, whole, fraction = "", exponent = "0"] =
    /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/i.exec(text) ?? [];
  if (whole === undefined) return text;
  const digits = (whole + fraction).replace(/^0+/, "");
  const significant = digits.replace(/0+$/, "");
  const shift = digits.length - significant.length - fraction.length;
  return significant === "" ? "0" : `${sign}${significant}e${BigInt(exponent) + BigInt(shift)}`;
}

/** Each item of a list has one line, so that a changed record is a changed line. */
export function formatByLine(value: unknown, indent = ""): string {
  const inner = `${indent}  `;
  const block = (open: string, lines: readonly string[], close: string): string =>
    lines.length === 0
      ? open + close
      : `${open}\n${lines.map((line) => inner + line).join(",\n")}\n${indent}${close}`;
  if (Array.isArray(value)) return block("[", value.map((item) => JSON.stringify(item)), "]");
  if (!isObject(value)) return JSON.stringify(value);
  const fields = Object.entries(value)
    .map(([name, field]) => `${JSON.stringify(name)}: ${formatByLine(field, inner)}`);
  return block("{", fields, "}");
}

/** The first key that an object has twice, of which parsing keeps only the last. `text` is valid JSON. */
export function findRepeatedKey(text: string): { key: string; line: number } | undefined {
  const objects: Set<string>[] = [];
  for (const match of text.matchAll(/("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}]/g)) {
    const [token, quoted = "", colon] = match;
    if (token === "{") objects.push(new Set());
    if (token === "}") objects.pop();
    if (colon === undefined) continue;
    const key: string = JSON.parse(quoted);
    const keys = objects.at(-1);
    if (keys?.has(key)) return { key, line: text.slice(0, match.index).split("\n").length };
    keys?.add(key);
  }
  return undefined;
}
