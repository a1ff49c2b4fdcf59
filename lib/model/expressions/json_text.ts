import { Optional } from "@marcbachmann/cel-js";
import { UnsignedInt } from "@marcbachmann/cel-js/evaluator";
import { KIB, RECORD_LIMITS } from "../../base/mod.ts";
import { METER } from "./cel_meter.ts";
import { isMap } from "./cel_values.ts";
import { Duration, Time } from "./time/values.ts";

const IGNORE = (): void => {};

/** A result can have one value thousands of times. From this length on, its text is made once. */
const REUSED_CHARS = 1 * KIB;

type Printing = {
  readonly isKey: boolean;
  readonly onCut: () => void;
  texts: Map<unknown, string> | undefined;
};

/** JSON that stays as it is written. */
export class Verbatim {
  constructor(readonly text: string) {}
}

/** Returns the value of a Verbatim map or list, in which only the numbers stay Verbatim. Other values pass. */
export function openVerbatim(value: unknown): unknown {
  if (!(value instanceof Verbatim && /^\s*[[{]/.test(value.text))) return value;
  METER.chargeFlat(value.text);
  return JSON.parse(
    value.text,
    (_key, item, context?: { readonly source: string }) =>
      typeof item === "number" && context ? new Verbatim(context.source) : item,
  );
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
      return value === null ? "null" : objectText(value, { isKey, onCut, texts: undefined });
  }
}

const NEEDS_ESCAPE = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;

/** As `JSON.stringify`, which takes five times as long for a short string. */
export function quoteString(text: string): string {
  return NEEDS_ESCAPE.test(text) ? JSON.stringify(text) : `"${text}"`;
}

function innerText(value: unknown, printing: Printing): string {
  if (typeof value !== "object" || value === null) return jsonText(value);
  const text = printing.texts?.get(value) ?? objectText(value, printing);
  if (text.length >= REUSED_CHARS) (printing.texts ??= new Map()).set(value, text);
  return text;
}

function checkLength(chars: number): void {
  if (chars <= RECORD_LIMITS.payloadBytes) return;
  throw new RangeError(`the result is larger than ${RECORD_LIMITS.recordBytes} bytes`);
}

function objectText(value: unknown, printing: Printing): string {
  const { isKey, onCut } = printing;
  if (value instanceof Verbatim) return value.text;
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
      const text = `${JSON.stringify(String(key))}:${innerText(item, printing)}`;
      checkLength(chars += text.length);
      fields.push(text);
    }
    return `{${(isKey ? fields.sort() : fields).join(",")}}`;
  }
  if (value instanceof Optional) return innerText(value.orValue(null), printing);
  if (value instanceof UnsignedInt) return String(value);
  if (value instanceof Duration) return `"${value}"`;
  if (value instanceof Time) {
    if (!isKey && value.nanos > 0) onCut();
    return `"${isKey ? value : value.toJSON()}"`;
  }
  if (value instanceof Uint8Array) return JSON.stringify(value.toBase64());
  throw new RangeError("the result is neither a value nor a list or map of values");
}
