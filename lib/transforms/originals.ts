import type { Millis } from "../base/mod.ts";
import type { StepRecord } from "../model/record/mod.ts";
import type { Backlog } from "../steps/step.ts";

type Partition = Pick<StepRecord, "sourceId" | "partition">;

/**
 * The records whose duplicates `dedupe` drops. Within a partition, an original is accepted before its duplicate.
 * One of another partition has to be secured, or a crash could leave neither of them.
 */
export class Originals {
  /** By lane. Lane 0 has the finished records of earlier runs. */
  readonly #partitions: (Partition | undefined)[] = [undefined];
  readonly #lanes = new Map<string, Map<number, number>>();
  /** By lane: when the newest original was seen, on the monotonic clock. */
  readonly #needed = new Map<number, Millis>();
  #secured: Promise<unknown> = Promise.resolve();

  constructor(private readonly backlog: Backlog | undefined) {}

  laneOf({ sourceId, partition }: Partition): number {
    const known = this.#lanes.get(sourceId)?.get(partition);
    if (known !== undefined) return known;
    const lane = this.#partitions.push({ sourceId, partition }) - 1;
    this.#lanes.set(sourceId, (this.#lanes.get(sourceId) ?? new Map()).set(partition, lane));
    return lane;
  }

  add(lane: number, seenAt: Millis): void {
    this.#needed.set(lane, Math.max(seenAt, this.#needed.get(lane) ?? seenAt));
  }

  /** Calls overlap, so it also waits for those that an earlier call has taken. */
  async secure(): Promise<void> {
    const waits = Array.from(this.#needed, ([lane, seenAt]) => {
      const id = this.#partitions[lane];
      return id && this.backlog?.secure(id.sourceId, id.partition, seenAt);
    });
    this.#needed.clear();
    await (this.#secured = Promise.all([this.#secured, ...waits]).then(() => {}));
  }
}
