/** Counts the dead letters in a row of a stage, and decides what they pause. Replayed records do not count. */
import type { DeliveryLimits } from "../../../base/mod.ts";
import type { Result } from "../../../model/record/mod.ts";
import type { Item, LaneKey } from "./protocol.ts";

/** The dead letters of all lanes since the last success in any of them. */
type Spread = { count: number; readonly streaks: Set<Streak> };

/** The dead letters of one lane in one stage, since its last success there. */
export class Streak {
  count = 0;
  lastError = "";

  constructor(private readonly spread: Spread) {}

  reset(): void {
    this.count = 0;
    if (this.spread.count === 0) return;
    this.spread.count = 0;
    this.spread.streaks.clear();
  }

  add(error: string): void {
    this.count++;
    this.lastError = error;
    this.spread.count++;
    this.spread.streaks.add(this);
  }

  /**
   * Counts for a stage in the tail of a pass. The verdicts of a pass name only the failures of such a stage. So any other
   * record counts as a success, if the stage `hasProcessed` one in that call.
   */
  addPass(
    tailId: string,
    verdicts: readonly (Result<Item> | undefined)[],
    hasProcessed: boolean,
  ): void {
    for (const verdict of verdicts) {
      if (verdict === undefined || verdict.kind === "failed") continue;
      const { inner = [], isSplit = false } = verdict.kind === "outputs" ? verdict : {};
      const before = this.count;
      for (const { stageId, result } of inner) {
        if (stageId === tailId && result.kind === "failed") this.add(result.error);
      }
      if (hasProcessed && (isSplit || this.count === before)) this.reset();
    }
  }

  /** Returns what has to pause. Its count then starts again. */
  takePause(
    { deadLettersInARow, failingPartitions }: DeliveryLimits,
  ): "lane" | "stage" | undefined {
    const { count, streaks } = this.spread;
    // Small partitions never reach the limit by themselves.
    if (this.count > 0 && count >= deadLettersInARow && streaks.size >= failingPartitions) {
      for (const streak of [...streaks]) streak.reset();
      return "stage";
    }
    if (this.count < deadLettersInARow) return undefined;
    this.count = 0;
    return "lane";
  }
}

export class FailureStreaks {
  /** A streak outlives its lane, which ends whenever the partition is idle. */
  readonly #byLane = new WeakMap<LaneKey, Streak>();
  readonly #spread: Spread = { count: 0, streaks: new Set() };

  of(lane: LaneKey): Streak {
    let streak = this.#byLane.get(lane);
    if (streak === undefined) this.#byLane.set(lane, streak = new Streak(this.#spread));
    return streak;
  }
}
