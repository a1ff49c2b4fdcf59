/** Which dead letters the page shows: pipeline, stage, reason and expression, from the address. */
import { computed } from "@preact/signals";
import type { DeadLetter, DeadLetterReason } from "../../../../http/api/contract.ts";
import { whereInAddress } from "../../components/where.tsx";
import { addressOf, path, query } from "../../state/address.ts";

export type Selection = {
  readonly pipeline?: string | undefined;
  readonly stage?: string | undefined;
  readonly reason?: string | undefined;
  readonly where?: string | undefined;
};

export const selection = computed((): Selection => {
  const get = (name: string) => query.value.get(name) ?? undefined;
  return {
    pipeline: get("pipeline"),
    stage: get("at"),
    reason: get("reason"),
    where: whereInAddress(),
  };
});

/** The address of a dead letter includes its stage, since one record can fail in several stages. */
export type LetterAddress = Pick<DeadLetter, "pipeline_id" | "stage_id" | "id">;

export function isAt(letter: LetterAddress, { id, stage_id }: LetterAddress): boolean {
  return letter.id === id && letter.stage_id === stage_id;
}

export function linkTo({ pipeline_id: pipeline, stage_id: stage, id }: LetterAddress): string {
  return addressOf(path.value, { ...Object.fromEntries(query.value), pipeline, stage, id });
}

export type Choice = { readonly value: string; readonly count: number };

type Key = "pipeline_id" | "stage_id" | "reason";

/** The values of one column, most frequent first. */
export function choicesOf(reasons: readonly DeadLetterReason[], key: Key): Choice[] {
  const counts = new Map<string, number>();
  for (const reason of reasons) {
    counts.set(reason[key], (counts.get(reason[key]) ?? 0) + reason.count);
  }
  // Dead letters whose reason was not read, and those of a deleted pipeline, which have no stage.
  counts.delete("");
  return [...counts].map(([value, count]) => ({ value, count })).sort((a, b) => b.count - a.count);
}

export function select(
  reasons: readonly DeadLetterReason[],
  { pipeline, stage, reason }: Selection,
): DeadLetterReason[] {
  return reasons.filter((one) =>
    (pipeline === undefined || one.pipeline_id === pipeline) &&
    (stage === undefined || one.stage_id === stage) &&
    (reason === undefined || one.reason === reason)
  );
}

/** Whether dead letters may be missing from the count of a reason, since theirs was not read. */
export function hasUnread(reasons: readonly DeadLetterReason[]): boolean {
  return reasons.some(({ reason }) => reason === "");
}

export function countOf(reasons: readonly DeadLetterReason[]): number {
  return reasons.reduce((sum, { count }) => sum + count, 0);
}
