import type { EvaluationContext, PayloadPath } from "../../model/expressions/mod.ts";
import {
  cutNested,
  cutRow,
  itemsOf,
  type Row,
  StepRecord,
  valueIn,
} from "../../model/record/mod.ts";
import { MAX_DIGITS, plainDecimal } from "../../model/values/mod.ts";

/** A double holds every number of so many digits. */
const EXACT_DIGITS = 15;

/** A value of the payload as it is written, so that a copy keeps its digits. */
export function readText({ record }: EvaluationContext, path: PayloadPath): string | undefined {
  const text = findText(record as StepRecord, path);
  if (text === undefined || (text[0] !== "{" && text[0] !== "[")) return text?.trim();
  return /\s/.test(text) ? text.replaceAll(STRING_OR_SPACE, "$1") : text;
}

const STRING_OR_SPACE = /("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g;

function findText(record: StepRecord, path: PayloadPath): string | undefined {
  const row = typeof path[0] === "string" ? record.validRow : undefined;
  return row === undefined ? findInText(record.text.trim(), path, 0) : findInRow(row, path, 0);
}

function findInText(json: string, path: PayloadPath, depth: number): string | undefined {
  const step = path[depth];
  if (step === undefined) return json;
  if (typeof step === "string") return findInRow(cutRow(json), path, depth);
  const item = itemsOf(json)?.[step];
  return item && findInText(item.text, path, depth + 1);
}

function findInRow(row: Row | undefined, path: PayloadPath, depth: number): string | undefined {
  const index = row?.layout.indexOf(path[depth] as string);
  if (row === undefined || index === undefined) return undefined;
  return typeof path[depth + 1] === "string"
    ? findInRow(cutNested(row, index), path, depth + 1)
    : findInText(valueIn(row, index), path, depth + 1);
}

/** Returns the text of a number that a double would round. Other values give undefined, so 1.5 and 1.50 stay one key. */
export function readLongNumber(context: EvaluationContext, path: PayloadPath): string | undefined {
  const text = context.record instanceof StepRecord ? readText(context, path) : undefined;
  if (text === undefined || text.length <= EXACT_DIGITS || !/^-?\d/.test(text)) return undefined;
  const plain = (json: string) => plainDecimal(json, MAX_DIGITS, MAX_DIGITS);
  return plain(text) === plain(String(Number(text))) ? undefined : text;
}
