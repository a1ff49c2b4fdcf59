import { RECORD_LIMITS } from "../../base/mod.ts";

type Usage = { used: number; isActive: boolean };

/**
 * Shares the buffer among pipelines, so that a stuck one cannot block the others. Half of the buffer
 * is reserved for the active pipelines in equal quotas, the other half is first come, first served. A
 * single active pipeline can use the whole buffer. Pipelines that are added to a full buffer get a part
 * of their quota, if necessary beyond the limit.
 */
export class PipelineQuotas {
  readonly #usages = new Map<string, Usage>();
  #activeCount = 0;
  #quota = 0;
  /** The unused part of all quotas. */
  #reserved = 0;

  constructor(private readonly bufferLimit: number) {}

  setActive(pipelineId: string, isActive: boolean): void {
    const usage = this.#usageOf(pipelineId);
    this.#activeCount += Number(isActive) - Number(usage.isActive);
    this.#reserved -= this.#unusedQuota(usage);
    usage.isActive = isActive;
    this.#reserved += this.#unusedQuota(usage);
    if (!isActive && usage.used === 0) this.#usages.delete(pipelineId);
    this.#updateQuota();
  }

  /** The more pipelines there are, the more rarely another one changes the quota. */
  #updateQuota(): void {
    const count = this.#activeCount;
    const quota = count < 2 ? 0 : Math.max(1, Math.floor(this.bufferLimit / (2 * count)));
    if (quota === this.#quota) return;
    this.#quota = quota;
    this.#reserved = 0;
    for (const usage of this.#usages.values()) this.#reserved += this.#unusedQuota(usage);
  }

  add(pipelineId: string, count: number): void {
    const usage = this.#usageOf(pipelineId);
    this.#reserved -= this.#unusedQuota(usage);
    usage.used += count;
    this.#reserved += this.#unusedQuota(usage);
  }

  /** For a pipeline that has no records. */
  remove(pipelineId: string): void {
    this.setActive(pipelineId, false);
    this.#usages.delete(pipelineId);
  }

  /** Records that all of these pipelines can take while the buffer has `used` ones. */
  roomOf(pipelineIds: readonly string[], used: number): number {
    const free = Math.max(0, this.bufferLimit - used);
    if (this.#reserved === 0) return free;
    const unused = pipelineIds.map((id) => this.#unusedQuota(this.#usageOf(id)));
    const ofOthers = unused.reduce((rest, own) => rest - own, this.#reserved);
    // If the quotas exceed the free room, each gets its share of it.
    const own = unused.length === 0 ? 0 : Math.min(...unused);
    const share = Math.floor(own * Math.min(1, free / this.#reserved));
    return Math.max(free - ofOthers, share, this.leastRoomOf(pipelineIds, used));
  }

  /** The part of `roomOf` that no other pipeline can take. */
  leastRoomOf(pipelineIds: readonly string[], used: number): number {
    if (pipelineIds.length === 0) return 0;
    const least = Math.min(this.#quota, RECORD_LIMITS.leastPipelineRoom);
    const rooms = pipelineIds.map((id) => this.#usageOf(id))
      .map((usage) => usage.isActive ? least - usage.used : 0);
    // Finished records stay while their offset cannot be committed, so this needs a bound too.
    return Math.max(0, Math.min(2 * this.bufferLimit - used, ...rooms));
  }

  #usageOf(pipelineId: string): Usage {
    let usage = this.#usages.get(pipelineId);
    if (usage === undefined) {
      this.#usages.set(pipelineId, usage = { used: 0, isActive: false });
    }
    return usage;
  }

  #unusedQuota({ used, isActive }: Usage): number {
    return isActive ? Math.max(0, this.#quota - used) : 0;
  }
}
