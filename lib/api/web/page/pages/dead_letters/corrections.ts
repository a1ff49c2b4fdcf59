/** Payloads that the operator has edited and not replayed yet. */
import { signal } from "@preact/signals";
import { draftOf, setDraft } from "../../state/drafts.ts";
import type { LetterAddress } from "./selection.ts";

export const correctedLetters = signal<readonly LetterAddress[]>([]);

export function correctionOf(letter: LetterAddress): string | undefined {
  return draftOf(nameOf(letter));
}

/** Without a text, forgets the correction. */
export function setCorrection(letter: LetterAddress, text?: string): void {
  setDraft(nameOf(letter), text);
  const others = correctedLetters.value.filter((other) => nameOf(other) !== nameOf(letter));
  correctedLetters.value = text === undefined ? others : [...others, letter];
}

export function dropCorrection(letter: LetterAddress): void {
  if (confirm(`Drop your correction of ${letter.id}?`)) setCorrection(letter);
}

function nameOf({ id, pipeline_id, stage_id }: LetterAddress): string {
  return `payload of ${pipeline_id} ${stage_id} ${id}`;
}
