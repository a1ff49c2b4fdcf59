import { stringify } from "@std/yaml";

const BIDI = /\p{Bidi_Control}/gu;

/**
 * Block YAML without characters that control a terminal. The library escapes all of them but those that
 * reorder text. A mark before these, which it does escape, makes it put their string in double quotes.
 */
export function formatYaml(data: unknown): string {
  const yaml = stringify(data, { lineWidth: -1 });
  if (yaml.search(BIDI) < 0) return yaml;
  return stringify(markBidi(data), { lineWidth: -1 }).replace(
    /\\uFFFF(\p{Bidi_Control})/gu,
    (_, character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

function markBidi(value: unknown): unknown {
  if (typeof value === "string") return value.replace(BIDI, "\uffff$&");
  if (Array.isArray(value)) return value.map(markBidi);
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map((entry) => entry.map(markBidi)));
}
