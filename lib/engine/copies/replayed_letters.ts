import {
  type ItemPosition,
  type NewDeadLetter,
  originOfCopy,
  type RecordStore,
  REPLAYED,
} from "../../cluster/storage/mod.ts";
import type { RecordWriter } from "../store/record_writer.ts";
import { unlessExpected } from "./holders.ts";
import { asCopy, type LetterStore, readStage } from "./letter_store.ts";
import type { StageKey } from "./messages.ts";

type LetterView = Pick<RecordStore, "deadLetterCounts" | "listDeadLetters">;

export type ReplayedLettersOptions = {
  readonly store: RecordStore;
  readonly writer: RecordWriter;
  readonly letterStore: LetterStore;
};

/**
 * Dead letters whose replay is not finished. They stay in the store, out of sight, and are copied like the
 * others. If this node is lost, they are dead letters again.
 */
export class ReplayedLetters {
  readonly #view: LetterView;
  /** All dead letters of this node that need a copy. */
  readonly withOwn: LetterView;
  #isRemoving = false;

  constructor(private readonly options: ReplayedLettersOptions) {
    const { store, letterStore } = options;
    const view = this.#view = letterStore.viewOf(REPLAYED);
    this.withOwn = {
      deadLetterCounts: () => [
        ...store.deadLetterCounts().filter(({ pipelineId }) => !originOfCopy(pipelineId)),
        ...view.deadLetterCounts(),
      ],
      listDeadLetters: async (query) => {
        // In this order, a dead letter that is replayed meanwhile is in at least one of the two.
        const own = await store.listDeadLetters(query);
        const all = [...own, ...this.isEmpty ? [] : await view.listDeadLetters(query)];
        return [...new Map(all.map((it) => [it.position, it])).values()]
          .sort((a, b) => a.position - b.position).slice(0, query.limit);
      },
    };
  }

  get isEmpty(): boolean {
    return this.#view.deadLetterCounts().length === 0;
  }

  get count(): number {
    return this.#view.deadLetterCounts().reduce((sum, { count }) => sum + count, 0);
  }

  /** What the write that replays the dead letter has to store. */
  keep(letter: NewDeadLetter): NewDeadLetter {
    return asCopy(REPLAYED, letter);
  }

  /** The record of a replay in this stage, for one that is damaged. */
  async find(stage: StageKey, position: ItemPosition): Promise<Uint8Array | undefined> {
    for await (const letters of readStage(this.#view, stage, 0)) {
      const found = letters.find(({ payload }) =>
        payload && this.options.store.matches(position, payload)
      );
      if (found !== undefined) return found.payload;
    }
    return undefined;
  }

  /** Deletes them while `areFinished` holds. */
  async removeAll(areFinished: () => boolean): Promise<void> {
    if (this.#isRemoving || this.isEmpty || !areFinished()) return;
    this.#isRemoving = true;
    try {
      for (const stage of this.#view.deadLetterCounts()) {
        for await (const letters of readStage(this.#view, stage, 0)) {
          if (!areFinished()) return;
          const removedDeadLetters = letters.map(({ pipelineId, stageId, position }) =>
            asCopy(REPLAYED, { pipelineId, stageId, position })
          );
          await this.options.writer.write({ removedDeadLetters });
        }
      }
    } catch (error) {
      unlessExpected(error);
    } finally {
      this.#isRemoving = false;
    }
  }
}
