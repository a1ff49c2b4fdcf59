/** Which dead letters the page shows: pipeline, stage, reason and expression, from the address. */
import { computed } from "@preact/signals";
import type { DeadLetterReason } from "../../../../http/api/contract.ts";
import { query } from "../../state/address.ts";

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
    where: get("where"),
  };
});

export type Choice = { readonly value: string; readonly count: number };

type Key = "pipeline_id" | "stage_id" | "reason";

/** The values of one column, most frequent first. */
export function choicesOf(reasons: readonly DeadLetterReason[], key: Key): Choice[] {
  const counts = new Map<string, number>();
  for (const reason of reasons) {
    counts.set(reason[key], (counts.get(reason[key]) ?? 0) + reason.count);
  }
  // Dead letters whose reason was not read.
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

export function countOf(reasons: readonly DeadLetterReason[]): number {
  return reasons.reduce((sum, { count }) => sum + count, 0);
}
