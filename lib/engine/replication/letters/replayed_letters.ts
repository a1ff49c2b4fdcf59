import { hash } from "node:crypto";
import { appendTo, type Millis } from "../../../base/mod.ts";
import {
  type ItemPosition,
  type NewDeadLetter,
  originOfCopy,
  type RecordStore,
  REPLAYED,
} from "../../../cluster/storage/mod.ts";
import { decodeDeadLetterInfo, letterIdOf } from "../../store/dead_letter_info.ts";
import { ignoreConveyorError } from "../nodes/holders.ts";
import { asCopy, type LetterStore, readStage } from "./letter_store.ts";
import type { StageKey } from "../nodes/messages.ts";
import type { StoreParts } from "../../store_parts.ts";

type LetterView = Pick<RecordStore, "deadLetterCounts" | "listDeadLetters">;

type KeptLetter = { readonly position: number; readonly failedAt: Millis };

export type ReplayedLettersOptions = StoreParts & {
  readonly letterStore: LetterStore;
};

function contentOf({ pipelineId, stageId }: StageKey, record: Uint8Array): string {
  return JSON.stringify([pipelineId, stageId, hash("sha256", record, "base64")]);
}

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
      deadLetterCounts: (only) => [
        ...store.deadLetterCounts(only).filter(({ pipelineId }) => !originOfCopy(pipelineId)),
        ...view.deadLetterCounts(only),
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

  /** Before the first delivery, finds the dead letter of each replay, so that its end leaves a tombstone. */
  async link(): Promise<void> {
    await this.#link().catch(ignoreConveyorError);
  }

  async #link(): Promise<void> {
    const { buffer, store, writer } = this.options;
    if (this.isEmpty) return;
    const kept = new Map<string, KeptLetter[]>();
    for (const stage of this.#view.deadLetterCounts()) {
      for await (const letters of readStage(this.#view, stage, 0)) {
        for (const { position, info, payload } of letters) {
          const { failedAt } = decodeDeadLetterInfo(info);
          if (payload) appendTo(kept, contentOf(stage, payload), { position, failedAt });
        }
      }
    }
    let areAllLinked = true;
    const partitions = [...buffer.sources()].flatMap((source) => [...source.partitions()]);
    for (const { run, from, to } of partitions.flatMap(({ replayed }) => [...replayed.parts()])) {
      const { pipelineIds: [pipelineId = ""], stageId = "" } = run.audience;
      for (let i = from; i < to; i++) {
        const [record] = await store.read([run.positionOf(i)]);
        // An older one with this content is of an earlier replay of the record.
        const letter = record && kept.get(contentOf({ pipelineId, stageId }, record))?.pop();
        if (letter !== undefined) (run.letters ??= [])[i] = letter;
        else areAllLinked = false;
      }
    }
    const ended = areAllLinked ? [...kept.values()].flat() : [];
    for (const { position, failedAt } of await this.#withoutFailed(ended)) {
      writer.finishedReplays.push({ first: position, last: position, failedAt });
    }
  }

  /** The new dead letter of a failed replay may have no copy yet, so the old one must keep its own. */
  async #withoutFailed(ended: readonly KeptLetter[]): Promise<KeptLetter[]> {
    const { nodeId, store } = this.options;
    if (ended.length === 0) return [];
    const byId = new Map(ended.map((it) => [letterIdOf(nodeId, it.position, it.failedAt), it]));
    const first = ended.reduce((lowest, { position }) => Math.min(lowest, position), Infinity);
    for (const stage of store.deadLetterCounts().filter((it) => !originOfCopy(it.pipelineId))) {
      for await (const letters of readStage(store, stage, first)) {
        for (const { info } of letters) {
          const { replaces, sequence } = decodeDeadLetterInfo(info);
          if (replaces !== undefined) byId.delete(replaces);
          // Before feature version 5, it can come from any of them.
          else if (BigInt(sequence) === 0n) return [];
        }
      }
    }
    return [...byId.values()];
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
      ignoreConveyorError(error);
    } finally {
      this.#isRemoving = false;
    }
  }
}
