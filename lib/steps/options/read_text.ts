import type { EvaluationContext, PayloadPath } from "../../model/expressions/mod.ts";
import { cutRow, findValue, itemsOf, StepRecord } from "../../model/record/mod.ts";
import { MAX_DIGITS, plainDecimal } from "../../model/values/mod.ts";

/** A double holds every number of so many digits. */
const EXACT_DIGITS = 15;

/** A value of the payload as it is written, so that a copy keeps its digits. */
export function readText({ record }: EvaluationContext, path: PayloadPath): string | undefined {
  const source = record as StepRecord;
  const [first] = path;
  const row = typeof first === "string" ? source.validRow : undefined;
  let text = row ? findValue(row, first as string) : source.text.trim();
  for (let i = row ? 1 : 0; i < path.length && text !== undefined; i++) {
    text = textWithin(text, path[i] as string | number);
  }
  if (text === undefined || (text[0] !== "{" && text[0] !== "[")) return text?.trim();
  return /\s/.test(text) ? text.replaceAll(STRING_OR_SPACE, "$1") : text;
}

const STRING_OR_SPACE = /("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g;

function textWithin(json: string, step: string | number): string | undefined {
  if (typeof step === "number") return itemsOf(json)?.[step]?.text;
  const row = cutRow(json);
  return row && findValue(row, step);
}

/** Returns the text of a number that a double would round. Other values give undefined, so 1.5 and 1.50 stay one key. */
export function readLongNumber(context: EvaluationContext, path: PayloadPath): string | undefined {
  const text = context.record instanceof StepRecord ? readText(context, path) : undefined;
  if (text === undefined || text.length <= EXACT_DIGITS || !/^-?\d/.test(text)) return undefined;
  const plain = (json: string) => plainDecimal(json, MAX_DIGITS, MAX_DIGITS);
  return plain(text) === plain(String(Number(text))) ? undefined : text;
}
