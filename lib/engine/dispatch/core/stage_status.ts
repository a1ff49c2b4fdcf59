/** Derives what the status shows of a stage from the state of its pipeline. */
import type { Millis } from "../../../base/mod.ts";
import type { Batch } from "./batch.ts";
import { DEAD_LETTER_STAGE, type Item } from "./protocol.ts";
import type { Stage } from "./stage.ts";
import type { Blockage, StageHealth } from "./stage_health.ts";

/** A source stage has only errors. */
export type StageStatus = {
  readonly health: Readonly<
    Pick<StageHealth, "processedCount" | "errorCount" | "deadLetterCount" | "lastError" | "repeats">
  >;
  readonly blockage: Blockage & { readonly kind?: string } | undefined;
  readonly recordCount: number;
  readonly bytes: number;
  readonly recordsInFlight: number;
  readonly averageLatency: Millis;
};

/** The fields of `PipelineCore` that a status depends on. */
export type PipelineState<R extends Item> = {
  readonly stages: ReadonlyMap<string, Stage<R>>;
  readonly heads: ReadonlyMap<string, Stage<R>>;
  readonly batches: Iterable<{ readonly batch: Batch<R> }>;
  readonly lackingSpace: Iterable<{ readonly batch: Batch<R> }>;
};

export function findStatus<R extends Item>(
  stageId: string,
  health: StageHealth,
  pipeline: PipelineState<R>,
): StageStatus {
  const { stages, heads } = pipeline;
  const caller = stages.get(stageId) ?? heads.get(stageId);
  const holder = caller?.holderId === stageId ? caller : undefined;
  const { state } = health;
  const pause = heads.has(stageId) && state.kind === "paused" ? state : undefined;
  const letters = findWaitingLetters(stageId, pipeline);
  return {
    health,
    blockage: holder?.blockage ?? pause ?? letters.blockage,
    recordCount: (holder?.recordCount ?? 0) + letters.count,
    bytes: holder?.bytes ?? 0,
    recordsInFlight: holder?.recordsInFlight ?? 0,
    averageLatency: caller?.averageLatency ?? 0,
  };
}

/** A blocked stage, or the one with the most records; "" if there is none. */
export function findBottleneck<R extends Item>(stages: ReadonlyMap<string, Stage<R>>): string {
  let most: Stage<R> | undefined;
  for (const [id, stage] of stages) {
    if (id === DEAD_LETTER_STAGE) continue;
    if (stage.blockage !== undefined) return stage.holderId;
    if (stage.recordCount > (most?.recordCount ?? -1)) most = stage;
  }
  return most?.plan.id ?? "";
}

/** Dead letters of a stage that wait for their sink or for space. */
function findWaitingLetters<R extends Item>(
  stageId: string,
  { stages, heads, batches, lackingSpace }: PipelineState<R>,
): { readonly count: number; readonly blockage: Blockage | undefined } {
  const sink = stages.get(DEAD_LETTER_STAGE);
  const ofSink = sink?.blockage;
  const [firstId] = stages.keys();
  let count = 0;
  let blockage: Blockage | undefined;
  for (const { batch } of sink === undefined ? lackingSpace : batches) {
    const { state, deadLetters, visits } = batch;
    const isSent = visits.get(DEAD_LETTER_STAGE)?.records.length;
    if (state.kind !== "needs_space" && !isSent) continue;
    const own = deadLetters.filter((letter) => letter.stageId === stageId).length;
    // Unreadable records belong to no stage, and an edit can remove the stage of a dead letter.
    const hasStage = deadLetters.some((it) => stages.has(it.stageId) || heads.has(it.stageId));
    if (own === 0 && (hasStage || stageId !== firstId)) continue;
    count += own;
    blockage ??= state.kind === "needs_space"
      ? state
      : ofSink && { reason: `cannot send dead letters: ${ofSink.reason}`, since: ofSink.since };
  }
  return { count, blockage };
}
