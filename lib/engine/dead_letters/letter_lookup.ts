import { appendTo, type Cancel, DELIVERY_LIMITS, fnv1a, MIB, type Timers } from "../../base/mod.ts";
import type {
  DeadLetterKey,
  DeadLetterQuery,
  RecordStore,
  StoredDeadLetter,
} from "../../cluster/storage/mod.ts";
import { READ_COUNT } from "./dead_letter_reader.ts";
import { type IdForm, namesOf, type RecordSelection } from "./record_selection.ts";

export type LetterLookupOptions = {
  readonly store: Pick<RecordStore, "listDeadLetters">;
  readonly timers: Timers;
  /** Rises when the node gets dead letters that can have old positions, as from their copies. */
  readonly countRecoveries: () => number;
};

type Stage = Pick<DeadLetterKey, "pipelineId" | "stageId">;

/** The dead letters of a stage up to a position, by one form of their ids. */
type StageIndex = {
  /** Pairs of a hash and a position, by the high bits of the hash. An object per dead letter would be too large. */
  readonly buckets: Map<number, number[]>;
  count: number;
  last: number;
};

const BUCKET_SHIFT = 16;
const SCAN_SIZE = { limit: 200, maxBytes: MIB } as const;

/**
 * Finds dead letters by the ids of their records. A long list of ids comes in many requests, so the first one
 * reads the stage into an index, and the others read only what they select. Calls must not overlap.
 */
export class LetterLookup {
  readonly #indexes = new Map<string, StageIndex>();
  #recoveryCount = 0;
  #cancelExpiry: Cancel | undefined;

  constructor(private readonly options: LetterLookupOptions) {}

  /** Extends the indexes that the selection needs by one scan. Returns false if more is left to read. */
  async prepare(stage: Stage, selection: RecordSelection): Promise<boolean> {
    this.#renew();
    for (const [form] of selection.namesByForm) {
      const { count: before } = this.#indexes.get(keyOfIndex(stage, form)) ?? { count: 0 };
      const most = before + DELIVERY_LIMITS.deadLettersPerScan;
      if ((await this.#update(stage, form, most)).count === most) return false;
    }
    return true;
  }

  /** Yields, in order, the dead letters after the position that the selection can match, and a few others. */
  async *read(
    stage: Stage,
    selection: RecordSelection,
    after: number,
  ): AsyncGenerator<StoredDeadLetter> {
    this.#renew();
    const found = new Set<number>();
    let indexedUpTo = Infinity;
    for (const [form, names] of selection.namesByForm) {
      const { buckets, last } = await this.#update(stage, form);
      indexedUpTo = Math.min(indexedUpTo, last);
      for (const name of names) {
        const hash = fnv1a(name);
        const pairs = buckets.get(hash >>> BUCKET_SHIFT) ?? [];
        for (let i = 0; i < pairs.length; i += 2) if (pairs[i] === hash) found.add(pairs[i + 1]!);
      }
    }
    const positions = [...found].filter((it) => it > after && it <= indexedUpTo);
    yield* this.#readAt(stage, positions.sort((a, b) => a - b));
    if (indexedUpTo < Infinity) yield* this.#readAfter(stage, Math.max(after, indexedUpTo));
  }

  /** Frees the indexes. */
  clear(): void {
    this.#cancelExpiry?.();
    this.#indexes.clear();
  }

  #renew(): void {
    const { timers, countRecoveries } = this.options;
    if (this.#recoveryCount !== countRecoveries()) this.clear();
    this.#recoveryCount = countRecoveries();
    this.#cancelExpiry?.();
    this.#cancelExpiry = timers.after(DELIVERY_LIMITS.letterIndexMs, () => this.clear());
  }

  /** Adds the dead letters that are newer than the index, up to its limit. */
  async #update(stage: Stage, form: IdForm, most = Infinity): Promise<StageIndex> {
    const key = keyOfIndex(stage, form);
    const index = this.#indexes.get(key) ?? { buckets: new Map(), count: 0, last: -1 };
    for await (const letter of this.#readAfter(stage, index.last)) {
      if (index.count >= Math.min(most, DELIVERY_LIMITS.indexedLetters)) break;
      const hash = fnv1a(namesOf(letter)(form));
      appendTo(index.buckets, hash >>> BUCKET_SHIFT, hash);
      appendTo(index.buckets, hash >>> BUCKET_SHIFT, letter.position);
      index.count++;
      index.last = letter.position;
    }
    // The first read can take longer than the expiry.
    this.#cancelExpiry?.();
    this.#indexes.set(key, index);
    this.#renew();
    return index;
  }

  /** Positions that are close share a read, which costs much more than a dead letter in it. */
  async *#readAt(stage: Stage, positions: readonly number[]): AsyncGenerator<StoredDeadLetter> {
    for (let at = 0; at < positions.length;) {
      const first = positions[at]!;
      const near = positions.slice(at, at + READ_COUNT).filter((it) => it < first + READ_COUNT);
      const letters = await this.#list(stage, first - 1, { limit: near.at(-1)! - first + 1 });
      yield* letters.filter(({ position }) => near.includes(position));
      at += near.length;
    }
  }

  async *#readAfter(stage: Stage, position: number): AsyncGenerator<StoredDeadLetter> {
    for (let after = position;;) {
      const letters = await this.#list(stage, after, SCAN_SIZE);
      yield* letters;
      if (letters.length === 0) return;
      after = letters.at(-1)!.position;
    }
  }

  #list(
    { pipelineId, stageId }: Stage,
    position: number,
    size: Pick<DeadLetterQuery, "limit" | "maxBytes">,
  ): Promise<readonly StoredDeadLetter[]> {
    const after = { stageId, position };
    return this.options.store.listDeadLetters({ pipelineId, stageId, after, ...size });
  }
}

function keyOfIndex({ pipelineId, stageId }: Stage, form: IdForm): string {
  return JSON.stringify([pipelineId, stageId, form]);
}
