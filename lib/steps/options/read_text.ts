import type { EvaluationContext, PayloadPath } from "../../model/expressions/mod.ts";
import { itemsOf, membersOf, type StepRecord } from "../../model/record/mod.ts";

/** A value of the payload as it is written, so that a copy keeps its digits. */
export function readText({ record }: EvaluationContext, path: PayloadPath): string | undefined {
  const source = record as StepRecord;
  const [first] = path;
  const known = typeof first === "string" ? source.findText(first) : undefined;
  let text: string | undefined = known ?? source.text.trim();
  for (let i = known === undefined ? 0 : 1; i < path.length && text !== undefined; i++) {
    text = textWithin(text, path[i] as string | number);
  }
  if (text === undefined || (text[0] !== "{" && text[0] !== "[")) return text?.trim();
  return /\s/.test(text) ? text.replaceAll(STRING_OR_SPACE, "$1") : text;
}

const STRING_OR_SPACE = /("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g;

function textWithin(json: string, step: string | number): string | undefined {
  if (typeof step === "number") return itemsOf(json)?.[step]?.text;
  const member = membersOf(json)?.findLast(({ key }) => key === step);
  return member?.text.slice(member.valueAt);
}
