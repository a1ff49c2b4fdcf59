import { Optional } from "@marcbachmann/cel-js";
import { UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import { KIB, RECORD_LIMITS } from "../../base/mod.ts";
import { isMap } from "./cel_values.ts";
import { Decimal } from "./numbers/decimal.ts";
import { Double } from "./numbers/double.ts";
import type { CelRecord } from "./record.ts";
import { Duration, Time } from "./time/values.ts";

/** A result can have one value thousands of times. From this length on, its text is made once. */
const REUSED_CHARS = 1 * KIB;

/**
 * | Form       | Numbers                         | Fields of a map |
 * | ---------- | ------------------------------- | --------------- |
 * | `value`    | with their scale, or as written | in their order  |
 * | `key`      | shortest, so 1.50 is 1.5        | in their order  |
 * | `identity` | shortest                        | by name         |
 */
export type JsonForm = "value" | "key" | "identity";

type Printing = {
  readonly form: JsonForm;
  readonly record: CelRecord | undefined;
  texts: Map<unknown, string> | undefined;
};

/** Times are RFC 3339, durations seconds such as "1.5s", bytes base64. `record` has the texts of its own lists and maps. */
export function jsonText(
  value: unknown,
  form: JsonForm = "value",
  record: CelRecord | undefined = undefined,
): string {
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
      if (value instanceof Decimal) {
        return form === "value" ? value.written ?? value.toString() : value.shortest;
      }
      return value === null ? "null" : objectText(value, { form, record, texts: undefined });
  }
}

const NEEDS_ESCAPE = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;

/** As `JSON.stringify`, which takes five times as long for a short string. */
export function quoteString(text: string): string {
  return NEEDS_ESCAPE.test(text) ? JSON.stringify(text) : `"${text}"`;
}

function innerText(value: unknown, printing: Printing): string {
  const isScalar = typeof value !== "object" || value === null || value instanceof Decimal;
  if (isScalar) return jsonText(value, printing.form);
  const text = printing.texts?.get(value) ?? objectText(value, printing);
  if (text.length >= REUSED_CHARS) (printing.texts ??= new Map()).set(value, text);
  return text;
}

function checkLength(chars: number): void {
  if (chars <= RECORD_LIMITS.payloadBytes) return;
  throw new RangeError(`the result is larger than ${RECORD_LIMITS.recordBytes} bytes`);
}

function objectText(value: unknown, printing: Printing): string {
  const { form, record } = printing;
  const written = record?.findText(value);
  if (written !== undefined) return written;
  let chars = 0;
  if (Array.isArray(value)) {
    const items: string[] = [];
    for (const item of value) {
      const text = innerText(item, printing);
      checkLength(chars += text.length);
      items.push(text);
    }
    return `[${items.join(",")}]`;
  }
  if (isMap(value)) {
    const fields: string[] = [];
    for (const [key, item] of value instanceof Map ? value : Object.entries(value)) {
      const text = `${quoteString(String(key))}:${innerText(item, printing)}`;
      checkLength(chars += text.length);
      fields.push(text);
    }
    return `{${(form === "identity" ? fields.sort() : fields).join(",")}}`;
  }
  if (value instanceof Optional) return innerText(value.orValue(null), printing);
  if (value instanceof UnsignedInt) return String(value);
  if (value instanceof Duration) return `"${value}"`;
  if (value instanceof Time) return `"${value.toJSON()}"`;
  if (value instanceof Double) {
    const isAsWritten = form === "value" || !Number.isFinite(value.value);
    return (isAsWritten ? value.written : undefined) ?? jsonText(value.value);
  }
  if (value instanceof Uint8Array) return JSON.stringify(value.toBase64());
  throw new RangeError("the result is neither a value nor a list or map of values");
}
