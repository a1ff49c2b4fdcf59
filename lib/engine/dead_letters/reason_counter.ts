import { type Clock, DELIVERY_LIMITS, type Millis } from "../../base/mod.ts";
import type { DeadLetterCount, StoredDeadLetter } from "../../cluster/storage/mod.ts";
import { decodeDeadLetterInfo } from "../store/dead_letter_info.ts";
import { reasonOf } from "./reason.ts";

type Counts = ReadonlyMap<string, number>;

/** Counts the reasons of dead letters. Caches the results, since a web page asks every second. */
export class ReasonCounter {
  #cache = new Map<string, { readonly total: number; readonly counts: Counts }>();
  #clearedAt: Millis = -Infinity;

  constructor(
    private readonly read: (stage: DeadLetterCount) => AsyncIterable<StoredDeadLetter>,
    private readonly clock: Clock,
  ) {}

  /** Counts the oldest `stage.count` dead letters of a stage. */
  async count(stage: DeadLetterCount): Promise<Counts> {
    if (this.clock.monotonic() - this.#clearedAt > DELIVERY_LIMITS.reasonCacheMs) this.clear();
    // If it is cleared during the read, the result is not kept.
    const cache = this.#cache;
    const key = JSON.stringify([stage.pipelineId, stage.stageId]);
    const cached = cache.get(key);
    if (cached?.total === stage.count) return cached.counts;
    const counts = new Map<string, number>();
    let total = 0;
    for await (const { info } of this.read(stage)) {
      const reason = reasonOf(decodeDeadLetterInfo(info).error);
      counts.set(reason, (counts.get(reason) ?? 0) + 1);
      if (++total >= stage.count) break;
    }
    cache.set(key, { total, counts });
    return counts;
  }

  clear(): void {
    this.#cache = new Map();
    this.#clearedAt = this.clock.monotonic();
  }
}
