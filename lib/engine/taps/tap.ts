import { type Millis, type NodeId, TAP_LIMITS, type Timing } from "../../base/mod.ts";
import type { RecordList } from "../../model/record/mod.ts";
import { RecordSearch } from "../search/record_search.ts";
import type { SearchTime } from "./search_time.ts";
import { encodeSearchProgress, encodeTapEvent, type TappedResult } from "./tap_event.ts";

/** Selects records. An empty `stageId` follows records through all stages. */
export type TapFilter = {
  readonly pipelineId: string;
  readonly stageId: string;
  readonly recordsPerSecond: number;
  /** An expression on the record in the first stage that the tap sees. */
  readonly where?: string | undefined;
};

/** Records that a stage has finished together. */
export type TappedCall = {
  readonly pipelineId: string;
  readonly stageId: string;
  readonly isSource: boolean;
  readonly records: RecordList;
  /** Conditions are evaluated for the first `shownOutputs`. */
  readonly resultOf: (index: number, shownOutputs?: number) => TappedResult;
};

export type TapContext = Timing & {
  readonly nodeId: NodeId;
};

/**
 * A sample of passing records for one client. It follows a record through all stages: what is chosen are
 * source records of a batch, when the tap first sees the batch.
 */
export class Tap {
  readonly #chosen = new WeakMap<object, ReadonlySet<number>>();
  readonly #search: RecordSearch | undefined;
  /** Records that may be chosen now. */
  #tokens: number;
  #refilledAt: Millis;
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #skipped = 0;
  #wake = () => {};

  constructor(
    private readonly filter: TapFilter,
    private readonly context: TapContext,
    private readonly searchTime: SearchTime,
  ) {
    if (filter.where !== undefined) this.#search = new RecordSearch(filter.where, context.clock);
    this.#tokens = filter.recordsPerSecond;
    this.#refilledAt = context.clock.monotonic();
  }

  add(batch: object, { pipelineId, stageId, isSource, records, resultOf }: TappedCall): void {
    const { filter } = this;
    if (pipelineId !== filter.pipelineId) return;
    if (filter.stageId !== "" && filter.stageId !== stageId) return;
    // In one stage, each part of a split record has to match by itself.
    const isOwnMatch = this.#search !== undefined && filter.stageId !== "";
    const known = isOwnMatch ? undefined : this.#chosen.get(batch);
    const candidates = known === undefined ? this.#match(records) : [];
    const chosen = known ?? this.#choose(candidates.map((i) => records.indexes[i] as number));
    this.#chosen.set(batch, chosen);
    if (chosen.size === 0) return;
    const matches = isOwnMatch ? new Set(candidates) : undefined;
    // Many records can come from a single one that was split.
    let events = 0;
    for (const [i, index] of records.indexes.entries()) {
      if (!chosen.has(index) || matches?.has(i) === false) continue;
      const isFull = this.#waitingBytes >= TAP_LIMITS.waitingBytes;
      if (isFull || ++events > filter.recordsPerSecond) {
        this.#skipped++;
        continue;
      }
      const result = resultOf(i);
      // The next stages show it.
      if (isSource && filter.stageId === "" && result.kind === "sent") continue;
      this.#push(stageId, records.at(i).bytes, result);
    }
  }

  /** Takes the events that wait. If there are none, waits a little for the next. */
  async read(): Promise<readonly Uint8Array[]> {
    if (this.#waiting.length === 0) {
      await new Promise<void>((resolve) => {
        const cancel = this.context.timers.after(TAP_LIMITS.waitMs, resolve);
        this.#wake = () => {
          cancel();
          resolve();
        };
      });
    }
    const events = this.#waiting;
    this.#waiting = [];
    this.#waitingBytes = 0;
    const counts = this.#search?.takeCounts();
    if (counts !== undefined && counts.searched + counts.unsearched > 0) {
      events.push(encodeSearchProgress(this.context.nodeId, counts));
    }
    return events;
  }

  /** Positions in `records`. */
  #match(records: RecordList): readonly number[] {
    const [search, all] = [this.#search, [...records.indexes.keys()]];
    if (search === undefined) return all;
    const [found, unsearched] = this.searchTime.filter(all, (i) => search.matches(records.at(i)));
    search.skip(unsearched);
    return found;
  }

  #push(stageId: string, input: Uint8Array, result: TappedResult): void {
    const { nodeId, clock } = this.context;
    const skipped = this.#skipped;
    this.#skipped = 0;
    const [at, search] = [clock.wall(), this.#search?.takeCounts()];
    const event = encodeTapEvent({ nodeId, stageId, at, input, result, skipped, search });
    this.#waiting.push(event);
    this.#waitingBytes += event.length;
    this.#wake();
  }

  /** Chooses records that are spread over the batch, as many as the rate allows. */
  #choose(indexes: readonly number[]): ReadonlySet<number> {
    const { recordsPerSecond } = this.filter;
    const now = this.context.clock.monotonic();
    const refill = (now - this.#refilledAt) / 1_000 * recordsPerSecond;
    this.#tokens = Math.min(recordsPerSecond, this.#tokens + refill);
    this.#refilledAt = now;
    const count = Math.min(indexes.length, Math.floor(this.#tokens));
    this.#tokens -= count;
    this.#skipped += indexes.length - count;
    const chosen = new Set<number>();
    for (let i = 0; i < count; i++) {
      chosen.add(indexes[Math.floor(i * indexes.length / count)] ?? 0);
    }
    return chosen;
  }
}
