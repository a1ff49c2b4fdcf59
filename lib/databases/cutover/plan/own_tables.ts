/** The steps that would alter a table of the user's, whose schema can belong to an application. */
import type { Draft, PlanStep } from "./draft.ts";

/** Returns the steps that run, and names the others as differences. */
export function withoutKept(draft: Draft): PlanStep[] {
  const kept = new Set(draft.input.keepsSchema ? draft.steps.filter(altersOwnTable(draft)) : []);
  for (const subject of new Set([...kept].map((it) => it.subject))) reportKept(draft, subject);
  return draft.steps.filter((it) => !kept.has(it));
}

export function reportKept(draft: Draft, subject: string): void {
  draft.differ("kept tables", subject, "would be added without --keep-schema");
}

/** Returns the subjects of these steps. Between equal dialects they only complete the schema of the source. */
export function findAdditions(draft: Draft, steps: readonly PlanStep[]): string[] {
  if (!draft.input.source.isForeign) return [];
  return [...new Set(steps.filter(altersOwnTable(draft)).map(({ subject }) => subject))];
}

function altersOwnTable({ pairs }: Draft): (step: PlanStep) => boolean {
  return ({ phase, tables: [id = ""] }) => phase !== "counter" && pairs.get(id)?.isOwn === true;
}
