import { Optional } from "@marcbachmann/cel-js";
import { UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import { isMap } from "./cel_values.ts";
import { Duration, Time } from "./time/values.ts";

const IGNORE = (): void => {};

/** JSON that stays as it is written. */
export class Verbatim {
  constructor(readonly text: string) {}
}

/**
 * Times are RFC 3339, durations seconds such as "1.5s", bytes base64. `isKey`: equal values get the same
 * text, with fields by name, and times with all their digits. Otherwise `onCut` is called for a time that loses some.
 */
export function jsonText(value: unknown, isKey = false, onCut: () => void = IGNORE): string {
  switch (typeof value) {
    case "string":
      return quoteString(value);
    case "boolean":
    case "bigint":
      return String(value);
    case "number":
      // `String` would put the text into a cache in the old generation.
      if (Number.isFinite(value)) return JSON.stringify(value);
      throw new RangeError(`the result is ${value}, which JSON cannot represent`);
    default:
      return value === null ? "null" : objectText(value, isKey, onCut);
  }
}

const NEEDS_ESCAPE = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;

/** As `JSON.stringify`, which takes five times as long for a short string. */
export function quoteString(text: string): string {
  return NEEDS_ESCAPE.test(text) ? JSON.stringify(text) : `"${text}"`;
}

function objectText(value: unknown, isKey: boolean, onCut: () => void): string {
  if (value instanceof Verbatim) return value.text;
  if (Array.isArray(value)) {
    return `[${value.map((item) => jsonText(item, isKey, onCut)).join(",")}]`;
  }
  if (isMap(value)) {
    const fields: string[] = [];
    for (const [key, item] of value instanceof Map ? value : Object.entries(value)) {
      fields.push(`${JSON.stringify(String(key))}:${jsonText(item, isKey, onCut)}`);
    }
    return `{${(isKey ? fields.sort() : fields).join(",")}}`;
  }
  if (value instanceof Optional) return jsonText(value.orValue(null), isKey, onCut);
  if (value instanceof UnsignedInt) return String(value);
  if (value instanceof Duration) return `"${value}"`;
  if (value instanceof Time) {
    if (!isKey && value.nanos > 0) onCut();
    return `"${isKey ? value : value.toJSON()}"`;
  }
  if (value instanceof Uint8Array) return JSON.stringify(value.toBase64());
  throw new RangeError("the result is neither a value nor a list or map of values");
}
