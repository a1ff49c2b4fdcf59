import { Buffer } from "node:buffer";
import { ConveyorError, type NodeId } from "../../../base/mod.ts";
import { Semaphore } from "../../../base/concurrency.ts";
import type { FinishedReplays } from "../../../cluster/state/mod.ts";
import {
  type DeadLetterKey,
  type NewDeadLetter,
  originOfCopy,
  type RecordWrite,
  type StoredDeadLetter,
} from "../../../cluster/storage/mod.ts";
import { decodeDeadLetterInfo, encodeDeadLetterInfo } from "../../store/dead_letter_info.ts";
import { encodeJson, NOTE_KEYS } from "../../store/notes.ts";
import { ignoreConveyorError } from "../nodes/holders.ts";
import { readStage } from "./letter_store.ts";
import type { StageKey } from "../nodes/messages.ts";
import type { ReplayedLetters } from "./replayed_letters.ts";
import { isSuperseded } from "./superseded.ts";
import type { CopyParts } from "../../copy_parts.ts";

export type LetterRecoveryOptions = CopyParts & {
  readonly replayed: ReplayedLetters;
  /** From the note of an earlier start. */
  readonly unaskedHolders: ReadonlyMap<NodeId, number>;
  readonly driver: { onLettersChanged(): void };
};

/** Positions stay safe integers with any clock. */
const MAX_SKIPPED_POSITION = 2 ** 52;

/** Gets the dead letters that the disk of this node has lost back from their copies. */
export class LetterRecovery {
  readonly #asked = new Set<NodeId>();
  /** Nodes that have been absent since a start, with the last position that the disk knew then. */
  readonly #absent: Map<NodeId, number>;
  /** Concurrent runs would take a dead letter twice. */
  readonly #late = new Semaphore(1);
  #hasNote: boolean;
  #highest = 0;

  constructor(private readonly options: LetterRecoveryOptions) {
    this.#absent = new Map(options.unaskedHolders);
    this.#hasNote = this.#absent.size > 0;
  }

  /**
   * A disk loses its latest writes. So a copy behind the last position that the disk knows was lost, and one
   * before it was replayed or discarded. Fails until every node has answered or is absent.
   */
  async takeBack(): Promise<void> {
    const { health, holders, writer, clock, logger } = this.options;
    const errors: unknown[] = [];
    for (const id of holders.all) {
      if (this.#asked.has(id)) continue;
      const known = this.#absent.getOrInsert(id, writer.lastDeadLetter);
      if (health.isGone(id)) continue;
      try {
        const count = await this.#takeFrom(id, known);
        if (count > 0) logger.warn("took lost dead letters back", { holder: id, count });
        this.#asked.add(id);
        this.#absent.delete(id);
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) throw errors[0];
    await this.#noteAbsent();
    // An absent node can have copies at any of the next positions. A new dead letter there would replace the
    // copy, and the tombstone of its replay would cover it. So positions continue at the time in microseconds.
    if (this.#hasNote) {
      const skippedTo = Math.min(Math.floor(clock.wall()) * 1_000, MAX_SKIPPED_POSITION);
      this.#highest = Math.max(this.#highest, skippedTo);
    }
    // Only now, so that a crash repeats it.
    await writer.raiseLastDeadLetter(this.#highest);
  }

  /** Must precede a comparison, which would delete the only copies. Returns whether the node had any. */
  async takeBackLate(id: NodeId): Promise<boolean> {
    return this.#absent.has(id) && await this.#late.run(() => this.#takeLate(id));
  }

  async #takeLate(id: NodeId): Promise<boolean> {
    const { writer, logger } = this.options;
    const known = this.#absent.get(id);
    if (known === undefined) return false;
    const count = await this.#takeFrom(id, known);
    await writer.raiseLastDeadLetter(this.#highest);
    this.#absent.delete(id);
    await this.#noteAbsent();
    if (count === 0) return false;
    logger.warn("took lost dead letters back", { holder: id, count });
    this.options.driver.onLettersChanged();
    return true;
  }

  /** After the next start, new dead letters would hide the positions that only an absent node has. */
  async #noteAbsent(): Promise<void> {
    const { removedNodes } = this.options.plane.localState;
    const absent = [...this.#absent].filter(([id]) => !removedNodes.has(id));
    if (absent.length === 0 && !this.#hasNote) return;
    const value = absent.length === 0 ? undefined : encodeJson(absent);
    await this.#write({ notes: [{ key: NOTE_KEYS.unaskedHolders, value }] });
    this.#hasNote = absent.length > 0;
  }

  /** The dead letters on an older disk that were replayed or discarded since. */
  async findReplayed(): Promise<DeadLetterKey[]> {
    const { nodeId, plane: { localState: { tombstones } }, store } = this.options;
    const [spans, found]: [readonly FinishedReplays[], DeadLetterKey[]] = [
      tombstones.replaysOf(nodeId),
      [],
    ];
    if (spans.length > 0) store.nextDeadLetterPosition(spans.at(-1)?.last);
    for (const stage of store.deadLetterCounts().filter((it) => !originOfCopy(it.pipelineId))) {
      let after = 0;
      for (const { first, last } of spans) {
        if (after >= last) continue;
        const start = Math.max(after, first - 1);
        after = Infinity;
        for await (const letters of readStage(store, stage, start)) {
          for (const { pipelineId, stageId, position, info } of letters) {
            const isReplayed = tombstones.isReplayed(
              nodeId,
              position,
              decodeDeadLetterInfo(info).failedAt,
            );
            if (isReplayed) found.push({ pipelineId, stageId, position });
          }
          const end = letters.at(-1)?.position ?? Infinity;
          if (end < last) continue;
          after = end;
          break;
        }
      }
    }
    return found;
  }

  /** Replaces the dead letters with a damaged payload by a whole copy, or else by their source record. */
  async repair(): Promise<void> {
    const { store } = this.options;
    for (const stage of store.deadLetterCounts().filter((it) => !originOfCopy(it.pipelineId))) {
      for await (const letters of readStage(store, stage, 0)) {
        for (const letter of letters.filter(({ payload }) => payload === undefined)) {
          if (!await this.#repairFromCopy(letter)) await this.#repairFromRecord(letter);
        }
      }
    }
  }

  async #repairFromCopy(letter: StoredDeadLetter): Promise<boolean> {
    const { holders, logger } = this.options;
    for (const id of holders.all) {
      const [copy] = await this.#list(id, letter, letter.position - 1).catch(ignoreConveyorError) ??
        [];
      if (copy?.position !== letter.position || copy.payload.length === 0) continue;
      await this.#replace(letter, copy);
      logger.warn("replaced a damaged dead letter by its copy", { holder: id });
      return true;
    }
    return false;
  }

  /**
   * A record is stored until its dead letter has a copy. It has passed no transform, so the new dead letter has
   * no stage, and its replay starts at the source.
   */
  async #repairFromRecord(letter: StoredDeadLetter): Promise<void> {
    const { buffer, writer, deadLetterIndex, logger } = this.options;
    const { pipelineId, stageId } = letter;
    const info = decodeDeadLetterInfo(letter.info);
    const sequence = BigInt(info.sequence);
    const partition = buffer.findPartition(info.sourceId, info.partition);
    if (partition === undefined || !deadLetterIndex.has(partition, sequence)) return;
    const loaded = await writer.load([...partition.numbered.partsIn(sequence, sequence)]);
    const [record] = loaded.toArray();
    if (record === undefined || record.bytes.length === 0) return;
    const error = `restored from its source record after damage on disk; it failed in stage ${
      JSON.stringify(stageId)
    }: ${info.error}`;
    await this.#replace(letter, {
      pipelineId,
      stageId: "",
      info: encodeDeadLetterInfo({ ...info, error, place: undefined }),
      payload: writer.payloadOf(record),
    });
    logger.warn(
      "replaced a damaged dead letter by its source record; a replay sends it to all sinks",
      { pipeline: pipelineId, stage: stageId },
    );
  }

  async #replace(damaged: StoredDeadLetter, whole: Omit<NewDeadLetter, "position">): Promise<void> {
    const { buffer, store, writer, deadLetterIndex, driver } = this.options;
    if (deadLetterIndex.isGivenAway(damaged)) return;
    const { pipelineId, stageId } = whole;
    const key = { pipelineId, stageId, position: store.nextDeadLetterPosition() };
    const info = decodeDeadLetterInfo(whole.info);
    const sequence = BigInt(info.sequence);
    const partition = buffer.findPartition(info.sourceId, info.partition);
    if (partition && deadLetterIndex.has(partition, sequence)) {
      deadLetterIndex.add(partition, sequence, key);
    }
    await writer.write({ deadLetters: [{ ...whole, ...key }], removedDeadLetters: [damaged] });
    driver.onLettersChanged();
  }

  async #takeFrom(id: NodeId, known: number): Promise<number> {
    const { nodeId: origin, plane, store, holders, placement } = this.options;
    let count = 0;
    const stages = await holders.call(id, "letters/stages", { origin });
    for (const stage of stages) {
      for (let after = known;;) {
        const letters = await this.#list(id, stage, after);
        const last = letters.at(-1);
        if (last === undefined) break;
        this.#highest = Math.max(this.#highest, after = last.position);
        store.nextDeadLetterPosition(last.position);
        const deadLetters: NewDeadLetter[] = [];
        const removedDeadLetters: DeadLetterKey[] = [];
        for (const letter of letters) {
          const info = decodeDeadLetterInfo(letter.info);
          if (isSuperseded(plane.localState, placement, origin, letter, info)) continue;
          const own = await this.#ownAt(letter);
          if (own === undefined) deadLetters.push(letter);
          // A dead letter since the start has taken its position.
          else if (Buffer.compare(own.info, letter.info) !== 0) {
            deadLetters.push({ ...letter, position: store.nextDeadLetterPosition() });
          } else if (own.payload?.length === 0 && letter.payload.length > 0) {
            // The copy of an earlier holder was damaged.
            deadLetters.push({ ...letter, position: store.nextDeadLetterPosition() });
            removedDeadLetters.push(letter);
          }
        }
        await this.#write({ deadLetters, removedDeadLetters });
        count += deadLetters.length;
      }
    }
    return count;
  }

  async #list(
    id: NodeId,
    { pipelineId, stageId }: StageKey,
    after: number,
  ): Promise<readonly NewDeadLetter[]> {
    const { nodeId: origin, holders } = this.options;
    const stage = { pipelineId, stageId };
    return (await holders.call(id, "letters/list", { origin, stage, after })).letters;
  }

  /** Also finds a dead letter whose replay is not finished. */
  async #ownAt(
    { pipelineId, stageId, position }: DeadLetterKey,
  ): Promise<StoredDeadLetter | undefined> {
    const after = { stageId, position: position - 1 };
    const [found] = await this.options.replayed.withOwn
      .listDeadLetters({ pipelineId, stageId, after, limit: 1 });
    return found?.position === position ? found : undefined;
  }

  async #write(write: RecordWrite): Promise<void> {
    if (await this.options.writer.write(write, { keepsLastDeadLetter: true })) return;
    throw new ConveyorError("unavailable", "the node is stopping");
  }
}
