import { crc32 } from "node:zlib";
import {
  ConveyorError,
  COPY_LIMITS,
  equalBytes,
  NO_BYTES,
  type NodeId,
  nodeId,
  WORKER_LIMITS,
} from "../../../base/mod.ts";
import { Semaphore } from "../../../base/concurrency.ts";
import { type FinishedReplays, mergeReplays } from "../../../cluster/state/mod.ts";
import {
  copiedPipelineId,
  type DeadLetterCount,
  type DeadLetterKey,
  type DeadLetterQuery,
  type NewDeadLetter,
  originOfCopy,
  type RecordStore,
  type RecordWrite,
  REPLAYED,
  type StoredDeadLetter,
} from "../../../cluster/storage/mod.ts";
import type { PeerHandlers, RequestType } from "../../peer_requests.ts";
import { decodeDeadLetterInfo } from "../../store/dead_letter_info.ts";
import { encodeJson, encodeSpans, NOTE_KEYS } from "../../store/notes.ts";
import { digestOf, type LetterDigest, type LetterDigests } from "./letter_digests.ts";
import type { LetterPage, StageKey } from "../nodes/messages.ts";
import type { StoreParts } from "../../store_parts.ts";

export type LetterStoreOptions = StoreParts & {
  readonly completeLetters: ReadonlyMap<number, number>;
  readonly adoptedLetters: ReadonlyMap<number, readonly FinishedReplays[]>;
};

export type LetterRequestType = Extract<RequestType, `letters/${string}`>;

/** Dead letters per read. They are all in memory at the same time. */
export const READ_COUNT = 20;
/** Dead letters that are compared, or removed, by one request. */
export const PAGE_LETTERS = 200;

/** The holder's side of copies of dead letters. They keep the keys that they have on their node. */
export class LetterStore {
  /** By node whose dead letters were all copied to this one: the `removalCount` at that time. */
  readonly #complete: Map<number, number>;
  /** By removed node: the positions that its dead letters had there. */
  readonly #adopted: Map<number, readonly FinishedReplays[]>;
  /** A dead letter that is stored twice would be counted twice. */
  readonly #lock = new Semaphore(1);

  constructor(private readonly options: LetterStoreOptions) {
    this.#complete = new Map(options.completeLetters);
    this.#adopted = new Map(options.adoptedLetters);
  }

  /** Whether every dead letter of the node has a copy, here or on a node that came after this one. */
  isComplete(origin: NodeId, removalCount: number): boolean {
    return this.#complete.get(origin) === removalCount;
  }

  /** For a store that is an older copy: it may lack dead letters of any node. */
  async forgetCompleteness(): Promise<void> {
    for (const origin of [...this.#complete.keys()]) {
      await this.#lock.run(() => this.#setComplete(nodeId(origin), undefined));
    }
  }

  origins(): NodeId[] {
    const counts = this.options.store.deadLetterCounts();
    const ids = counts.flatMap(({ pipelineId }) => originOfCopy(pipelineId)?.nodeId ?? []);
    return [...new Set([...ids, ...this.#complete.keys()])].filter((id) => id !== REPLAYED)
      .map(nodeId);
  }

  /** The copies of a node, read as that node would read its own. */
  viewOf(origin: number): Pick<RecordStore, "deadLetterCounts" | "listDeadLetters"> {
    const { store } = this.options;
    return {
      deadLetterCounts: (pipelineId?: string): DeadLetterCount[] =>
        store.deadLetterCounts(pipelineId && copiedPipelineId(origin, pipelineId)).flatMap(
          (count) => {
            const own = originOfCopy(count.pipelineId);
            return own?.nodeId === origin ? { ...count, pipelineId: own.pipelineId } : [];
          },
        ),
      listDeadLetters: async (query: DeadLetterQuery): Promise<StoredDeadLetter[]> => {
        const letters = await store.listDeadLetters(asCopy(origin, query));
        return letters.map((letter) => ({ ...letter, pipelineId: query.pipelineId }));
      },
    };
  }

  /** They fail with ConveyorError `unavailable`. */
  readonly handlers: PeerHandlers<LetterRequestType> = {
    // A node that starts needs these two answers, also while a write waits for this disk.
    "letters/stages": ({ origin }) => this.viewOf(origin).deadLetterCounts(),
    "letters/list": async ({ origin, stage, after }) => ({
      origin,
      letters: await this.list(origin, stage, after),
    }),
    "letters/store": ({ origin, letters }) => this.#lock.run(() => this.#store(origin, letters)),
    "letters/remove": ({ origin, keys }) => this.#lock.run(() => this.#remove(origin, keys)),
    "letters/compare": ({ origin, page }) => this.#lock.run(() => this.#compare(origin, page)),
    "letters/digests": async ({ origin, stage, after }) => {
      const digests = await this.#lock.run(() => this.#digests(stage, after));
      const adopted = after === 0 ? this.#adopted.get(origin) : undefined;
      return { ...digests, ...adopted && { adopted } };
    },
    "letters/complete": ({ origin, removalCount }) =>
      this.#lock.run(() => this.#setComplete(origin, removalCount ?? undefined)),
  };

  /** The next copies of a stage. A damaged one has an empty payload. */
  async list(origin: NodeId, stage: StageKey, after: number): Promise<NewDeadLetter[]> {
    const letters: NewDeadLetter[] = [];
    let bytes = 0;
    for await (const part of readStage(this.viewOf(origin), stage, after)) {
      for (const { payload = NO_BYTES, ...letter } of part) {
        letters.push({ ...letter, payload });
        bytes += payload.length + letter.info.length;
        if (bytes >= COPY_LIMITS.copyBytes || letters.length === PAGE_LETTERS) return letters;
      }
    }
    return letters;
  }

  /**
   * Makes copies dead letters of this node, except for those at the positions `obsolete`.
   */
  async adopt(
    origin: NodeId,
    stage: StageKey,
    obsolete: ReadonlySet<number>,
  ): Promise<void> {
    const { store } = this.options;
    // Not exclusively: requests of other nodes would time out, and none changes the copies of that node.
    for await (const letters of readStage(this.viewOf(origin), stage, 0)) {
      const taken = letters.filter(({ position }) => !obsolete.has(position));
      const adopted = mergeReplays([
        ...this.#adopted.get(origin) ?? [],
        ...taken.map(({ position, info }) => ({
          first: position,
          last: position,
          failedAt: decodeDeadLetterInfo(info).failedAt,
        })),
      ]);
      const note = { key: NOTE_KEYS.adoptedLetters(origin), value: encodeSpans(adopted) };
      await this.#write({
        notes: [note],
        deadLetters: taken.map((letter) => ({
          ...letter,
          payload: letter.payload ?? new Uint8Array(),
          position: store.nextDeadLetterPosition(),
        })),
        removedDeadLetters: letters.map((letter) => asCopy(origin, letter)),
      });
      this.#adopted.set(origin, adopted);
    }
  }

  /** Forgets what was adopted from the oldest workers. */
  async limitAdoptions(isWorker: (id: number) => boolean): Promise<void> {
    const workers = [...this.#adopted.keys()].filter(isWorker);
    for (const origin of workers.slice(0, -WORKER_LIMITS.rememberedLetterOrigins)) {
      await this.#write({ notes: [{ key: NOTE_KEYS.adoptedLetters(origin), value: undefined }] });
      this.#adopted.delete(origin);
    }
  }

  async #digests(stage: StageKey, after: number): Promise<LetterDigests> {
    const { store, buffer, deadLetterIndex } = this.options;
    const letters: LetterDigest[] = [];
    for await (const part of readStage(store, stage, after)) {
      for (const letter of part) {
        const info = decodeDeadLetterInfo(letter.info);
        const partition = buffer.findPartition(info.sourceId, info.partition);
        const isFinal = !partition || !deadLetterIndex.has(partition, BigInt(info.sequence));
        const { epoch = 0, replaces } = info;
        letters.push({ digest: digestOf(letter, info), epoch, isFinal, replaces });
      }
      if (letters.length >= PAGE_LETTERS) return { letters, next: part.at(-1)?.position ?? null };
    }
    return { letters, next: null };
  }

  async #store(origin: NodeId, letters: readonly NewDeadLetter[]): Promise<void> {
    const { store } = this.options;
    if (store.failed || !store.hasDiskSpace("outputs", 0)) {
      throw new ConveyorError("unavailable", "dead letters cannot be written");
    }
    const [fresh, replaced]: [NewDeadLetter[], NewDeadLetter[]] = [[], []];
    for (const letter of letters) {
      const { stageId, position } = letter;
      const query = { ...letter, after: { stageId, position: position - 1 }, limit: 1 };
      const [found] = await this.viewOf(origin).listDeadLetters(query);
      // A node can use a position again after a start.
      if (found?.position === position) {
        if (found.payload !== undefined && equalBytes(found.info, letter.info)) continue;
        replaced.push(letter);
      }
      fresh.push(letter);
    }
    await this.#remove(origin, replaced);
    await this.#write({ deadLetters: fresh.map((letter) => asCopy(origin, letter)) });
  }

  /** Deletes the copies in the range that the node does not have. Returns the positions that are missing. */
  async #compare(origin: NodeId, page: LetterPage): Promise<number[]> {
    const missing = new Map(page.checksums);
    for await (const letters of readStage(this.viewOf(origin), page, page.after)) {
      const inRange = letters.filter(({ position }) => position <= page.upTo);
      const obsolete = inRange.filter(({ position, info, payload }) =>
        missing.get(position) !== crc32(info) || payload === undefined || !missing.delete(position)
      );
      const others = obsolete.filter(({ position }) => !missing.has(position));
      if (!page.keepsOthers) await this.#remove(origin, others);
      if (inRange.length < letters.length) break;
    }
    return [...missing.keys()];
  }

  async #remove(origin: NodeId, keys: readonly DeadLetterKey[]): Promise<void> {
    if (keys.length === 0) return;
    await this.#write({ removedDeadLetters: keys.map((key) => asCopy(origin, key)) });
  }

  async #setComplete(origin: NodeId, removalCount: number | undefined): Promise<void> {
    if (this.#complete.get(origin) === removalCount) return;
    const value = removalCount === undefined ? undefined : encodeJson(removalCount);
    await this.#write({ notes: [{ key: NOTE_KEYS.completeLetters(origin), value }] });
    if (removalCount === undefined) this.#complete.delete(origin);
    else this.#complete.set(origin, removalCount);
  }

  async #write(write: RecordWrite): Promise<void> {
    if (await this.options.writer.write(write)) return;
    throw new ConveyorError("unavailable", "the node is stopping");
  }
}

/** The dead letters of a stage behind the position `after`, in parts. */
export async function* readStage(
  store: Pick<RecordStore, "listDeadLetters">,
  { pipelineId, stageId }: StageKey,
  after: number,
): AsyncGenerator<readonly StoredDeadLetter[]> {
  for (let position = after;;) {
    const query = { pipelineId, stageId, after: { stageId, position }, limit: READ_COUNT };
    const letters = await store.listDeadLetters(query);
    const last = letters.at(-1);
    if (last === undefined) return;
    yield letters;
    position = last.position;
  }
}

export function asCopy<T extends { readonly pipelineId: string }>(origin: number, value: T): T {
  return { ...value, pipelineId: copiedPipelineId(origin, value.pipelineId) };
}
