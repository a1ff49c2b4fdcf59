import { assertInvariant, type DeliveryLimits, type Millis, Queue } from "../../../base/mod.ts";
import type { Lane } from "./lane.ts";
import type { BatchSize, Item, Plan, Refusal, TakeRequest } from "./protocol.ts";

/** Decides which lane starts a batch next, within the limits of the pipeline. */
export class Admission<R extends Item> {
  batchCount = 0;
  recordCount = 0;
  #bytes = 0;
  /** Lanes that may have records, in the order of their turns. */
  readonly #ready = new Queue<Lane<R>>();
  #state:
    | { readonly kind: "open" | "deferred" }
    | { readonly kind: "taking"; readonly lane: Lane<R> } = { kind: "open" };
  /** Until when too few records wait for more. */
  #gatherUntil = Infinity;

  constructor(private readonly limits: DeliveryLimits) {}

  get deadline(): Millis {
    return this.#state.kind === "deferred" ? this.#gatherUntil : Infinity;
  }

  add(lane: Lane<R>): void {
    this.wake();
    if (lane.isQueued) return;
    lane.isQueued = true;
    this.#ready.push(lane);
  }

  wake(): void {
    if (this.#state.kind === "deferred") this.#state = { kind: "open" };
  }

  /** Must be followed by `onTaken` or `onRefused`. `laneBatches` is the limit of each lane. */
  next(
    now: Millis,
    { stages, gathering }: Plan,
    laneBatches: number,
    hasLead: boolean,
  ): { readonly lane: Lane<R>; readonly request: TakeRequest } | undefined {
    const { limits } = this;
    const isDue = this.#gatherUntil <= now;
    if (isDue) this.wake();
    if (this.#state.kind !== "open") return undefined;
    const isAhead = this.#bytes >= limits.pipelineBytes ||
      this.batchCount >= limits.batchesInProgress;
    if (isAhead && (!hasLead || this.#memoryBytes >= limits.leadBytes)) return undefined;
    for (let lane; (lane = this.#ready.shift()) !== undefined;) {
      lane.isQueued = false;
      // It is added again when one of its batches ends.
      if (lane.isGoingBack || lane.batches.length >= laneBatches) continue;
      this.#state = { kind: "taking", lane };
      const request = {
        records: Math.max(limits.batchRecords, ...stages.map((it) => it.batchRecords)),
        minRecords: isDue ? 0 : gathering.records,
        isOrdered: stages.some(({ isOrdered }) => isOrdered),
        isFirst: this.batchCount === 0,
      };
      return { lane, request };
    }
    this.#gatherUntil = Infinity;
    return undefined;
  }

  onTaken(size: BatchSize): Lane<R> {
    const lane = this.#endTake();
    this.#count(size, 1);
    this.add(lane);
    return lane;
  }

  onRefused(refusal: Refusal, now: Millis, { gathering }: Plan): Lane<R> {
    const lane = this.#endTake();
    if (refusal === "empty") return lane;
    this.add(lane);
    this.#state = { kind: "deferred" };
    this.#gatherUntil = refusal === "later"
      ? Infinity
      : Math.min(this.#gatherUntil, now + gathering.timeMs);
    return lane;
  }

  onEnded(lane: Lane<R>, size: BatchSize): void {
    this.#count(size, -1);
    this.add(lane);
  }

  onMerged(): void {
    this.batchCount--;
  }

  get #memoryBytes(): number {
    const { recordOverheadBytes, batchOverheadBytes } = this.limits;
    return this.#bytes + this.recordCount * recordOverheadBytes +
      this.batchCount * batchOverheadBytes;
  }

  #endTake(): Lane<R> {
    const state = this.#state;
    assertInvariant(state.kind === "taking", "a take is answered once");
    this.#state = { kind: "open" };
    return state.lane;
  }

  #count({ count, bytes }: BatchSize, sign: 1 | -1): void {
    this.batchCount += sign;
    this.recordCount += sign * count;
    this.#bytes += sign * bytes;
  }
}
