import { ConveyorError, FatalError, joinBytes, RECORD_LIMITS } from "../../../base/mod.ts";
import { checkFormat, FORMAT } from "../files/checksummed_json.ts";
import { KvBatch, type KvMutation } from "../files/kv_batch.ts";
import {
  type Block,
  BlockBuffer,
  blockIdOf,
  damagedError,
  decodeHeads,
  decodeStates,
  indexInBlock,
  payloadChecksum,
  positionOf,
  verifyChecksum,
} from "./block.ts";
import { BlockBuilder, type BuiltBlock } from "./block_builder.ts";
import { changedStates } from "./changed_states.ts";
import { checkWrite } from "./check_write.ts";
import {
  type DeadLetterRemoval,
  type DeadLetterSize,
  DeadLetterTable,
  findAdditions,
  findRemovals,
  putDeadLetter,
} from "./dead_letter_table.ts";
import { commitAtomically, recoverJournal } from "./journal.ts";
import { KEYS } from "./keys.ts";
import { allItems } from "./packed_items.ts";
import { PayloadCache } from "./payload_cache.ts";
import type { RecordMarkFile } from "./record_mark_file.ts";
import type {
  DeadLetterCount,
  DeadLetterQuery,
  DiskUse,
  ItemPosition,
  NewDeadLetter,
  RecordStore,
  RecordVisitor,
  RecordWrite,
  StoredDeadLetter,
} from "./record_store.ts";
import { planRepair } from "./repair.ts";
import {
  deleteOrphanedPayloads,
  getNumber,
  isFinished,
  putHeads,
  putNote,
  putNumber,
  putPayload,
  putStates,
  throwUnreadable,
  valuesUnder,
} from "./values.ts";

type PendingWrite = {
  readonly write: RecordWrite;
  readonly resolve: (positions: readonly ItemPosition[]) => void;
  readonly reject: (error: Error) => void;
};

export type KvRecordOptions = {
  /** Opens the database. Also called by every repair. */
  readonly open: () => Promise<Deno.Kv>;
  readonly hasDiskSpace: (use: DiskUse, bytes: number) => boolean;
  /** Detects data loss on a disk. The store does not close it. */
  readonly mark?: Pick<RecordMarkFile, "verify" | "write">;
};

/**
 * Stores records in a Deno KV file. Writes that arrive during a commit are combined into the next
 * one. For each item only offset, checksum and state are in memory: 12 bytes.
 */
export class KvRecordStore implements RecordStore {
  readonly #blocks = new Map<number, Block>();
  readonly #notes = new Map<string, Uint8Array>();
  readonly #deadLetters = new DeadLetterTable();
  readonly #cache = new PayloadCache(RECORD_LIMITS.cacheBytes);
  readonly #blockBuffer = new BlockBuffer();
  #nextBlockId = 1;
  #writeCount = 0;
  #pendingWrites: PendingWrite[] = [];
  #isBusy = false;
  #failure: ConveyorError | undefined;
  /** Blocks that a failed write may have finished and deleted. */
  readonly #uncertainBlocks = new Set<number>();
  /** Dead letters that it may have stored. */
  #uncertainDeadLetters: readonly NewDeadLetter[] = [];
  /** Dead letters that it may have deleted. */
  readonly #uncertainRemovals = new Map<string, DeadLetterRemoval>();
  /** Reverts a failed write, as a part of the next commit. */
  #undo: readonly KvMutation[] = [];

  constructor(private kv: Deno.Kv, private readonly options: KvRecordOptions) {}

  static async open(options: KvRecordOptions): Promise<KvRecordStore> {
    return new KvRecordStore(await options.open(), options);
  }

  /** Call it only after all operations have finished. */
  close(): void {
    this.kv.close();
  }

  get failed(): boolean {
    return this.#failure !== undefined;
  }

  hasDiskSpace(use: DiskUse, bytes: number): boolean {
    return this.options.hasDiskSpace(use, bytes);
  }

  async recover(visitor: RecordVisitor): Promise<void> {
    const { value: format } = await this.kv.get(KEYS.format).catch(throwUnreadable);
    checkFormat("the records database", format ?? FORMAT);
    await recoverJournal(this.kv);
    this.#nextBlockId = await getNumber(this.kv, "next", this.#nextBlockId);
    this.#writeCount = await getNumber(this.kv, "writes", 0);
    this.options.mark?.verify(this.#writeCount);
    await this.#recoverNotes(visitor);
    await this.#recoverBlocks(visitor);
    const batch = new KvBatch(this.kv);
    await deleteOrphanedPayloads(this.kv, batch, this.#nextBlockId);
    await batch.commit();
    await this.#deadLetters.recover(this.kv, (key, info) => visitor.deadLetter?.(key, info))
      .catch(throwUnreadable);
  }

  async #recoverNotes(visitor: RecordVisitor): Promise<void> {
    for await (const { key, value } of valuesUnder(this.kv, "note")) {
      const name = String(key[1]);
      const note = verifyChecksum(name, value);
      this.#notes.set(name, note);
      visitor.note(name, note);
    }
  }

  async #recoverBlocks(visitor: RecordVisitor): Promise<void> {
    const changedStates = new Map<number, Uint8Array>();
    for await (const { key, value } of valuesUnder(this.kv, "states")) {
      changedStates.set(Number(key[1]), value);
    }
    for await (const { key, value } of valuesUnder(this.kv, "heads")) {
      const id = Number(key[1]);
      if (!(id < this.#nextBlockId)) {
        throw damagedError(`block ${id} has an id that was not assigned yet`);
      }
      const { block, heads } = decodeHeads(id, value);
      const states = changedStates.get(id);
      if (states !== undefined) block.states = decodeStates(id, states, heads.length);
      this.#blocks.set(id, block);
      heads.forEach((head, i) => {
        const state = block.states[i] ?? 0;
        const payloadBytes = (block.offsets[i + 1] ?? 0) - (block.offsets[i] ?? 0);
        if (state !== 0) visitor.item(positionOf(id, i), head, state, payloadBytes);
      });
    }
  }

  async write(write: RecordWrite): Promise<readonly ItemPosition[]> {
    checkWrite(write);
    if (this.#failure !== undefined) throw this.#failure;
    const { promise, resolve, reject } = Promise.withResolvers<readonly ItemPosition[]>();
    this.#pendingWrites.push({ write, resolve, reject });
    void this.#processPendingWrites();
    return await promise;
  }

  async #processPendingWrites(): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    // Waits, so that all writes of the current event-loop turn are in one group.
    await Promise.resolve();
    while (this.#pendingWrites.length > 0) {
      const group = this.#takeGroup();
      try {
        const positions = await this.#writeGroup(group.map(({ write }) => write));
        group.forEach(({ resolve }, i) => resolve(positions[i] ?? []));
      } catch (error) {
        this.#fail(error, group);
      }
    }
    this.#isBusy = false;
  }

  #takeGroup(): PendingWrite[] {
    if (this.#undo.length > 0) return this.#pendingWrites.splice(0);
    let bytes = 0;
    let count = 0;
    for (const { write } of this.#pendingWrites) {
      if (count > 0 && bytes > RECORD_LIMITS.groupBytes) break;
      count++;
      for (const items of allItems(write)) {
        for (let i = 0; i < items.length; i++) bytes += items.payloadBytes(i);
      }
    }
    return this.#pendingWrites.splice(0, count);
  }

  /** The failed commit may have succeeded partially. Only `repair` finds out. */
  #fail(error: unknown, group: readonly PendingWrite[]): void {
    const failure = new ConveyorError("unavailable", `records cannot be written: ${error}`);
    this.#failure = failure;
    const writes = group.map(({ write }) => write);
    for (const [{ id }, states] of changedStates(this.#blocks, writes)) {
      if (isFinished(states)) this.#uncertainBlocks.add(id);
    }
    const added = writes.flatMap(({ deadLetters = [] }) => deadLetters);
    this.#uncertainDeadLetters = [...new Set([...this.#uncertainDeadLetters, ...added])];
    for (const { reject } of [...group, ...this.#pendingWrites.splice(0)]) reject(failure);
  }

  async #writeGroup(writes: readonly RecordWrite[]): Promise<ItemPosition[][]> {
    const builder = new BlockBuilder(this.#nextBlockId, this.#blockBuffer);
    const positions = writes.map((write) => {
      const found: ItemPosition[] = [];
      for (const items of allItems(write)) builder.add(items, found);
      return found;
    });
    const blocks = builder.finish();
    const states = changedStates(this.#blocks, writes);
    const removed = await findRemovals(
      this.kv,
      writes.flatMap((it) => it.removedDeadLetters ?? []),
      this.#uncertainRemovals,
    );
    const added = findAdditions(writes);
    await this.#commit(blocks.flatMap(putPayload), [
      ...putHeads(blocks),
      ...removed.flatMap(({ mutations }) => mutations),
      ...added.flatMap(putDeadLetter),
      ...writes.flatMap(({ notes = [] }) => notes).map(putNote),
      ...[...states].flatMap(([block, after]) => putStates(block, after)),
    ]);
    this.#apply(writes, blocks, states);
    for (const letter of added) this.#deadLetters.add(sizeOf(letter), 1);
    for (const size of removed) this.#deadLetters.add(size, -1);
    return positions;
  }

  /** Payloads, which are most of the bytes, have no effect by themselves: they need not be atomic. */
  async #commit(payloads: readonly KvMutation[], others: readonly KvMutation[]): Promise<void> {
    if (others.length === 0 && this.#undo.length === 0) return;
    const batch = new KvBatch(this.kv);
    await batch.addEach(payloads);
    const count = putNumber("writes", this.#writeCount + 1);
    await commitAtomically(batch, [...this.#undo, ...others, count]);
    this.#writeCount++;
    this.options.mark?.write(this.#writeCount);
    this.#undo = [];
    this.#uncertainDeadLetters = [];
    this.#uncertainBlocks.clear();
    this.#uncertainRemovals.clear();
  }

  #apply(
    writes: readonly RecordWrite[],
    blocks: readonly BuiltBlock[],
    states: ReadonlyMap<Block, Uint32Array>,
  ): void {
    for (const { block, payload } of blocks) {
      this.#blocks.set(block.id, block);
      this.#nextBlockId = block.id + 1;
      this.#cache.put(block.id, payload);
    }
    for (const { key, value } of writes.flatMap(({ notes = [] }) => notes)) {
      if (value === undefined) this.#notes.delete(key);
      else this.#notes.set(key, value.slice());
    }
    for (const [block, after] of states) {
      block.states = after;
      if (!isFinished(after)) continue;
      this.#blocks.delete(block.id);
      this.#cache.delete(block.id);
    }
  }

  async read(positions: readonly ItemPosition[]): Promise<(Uint8Array | undefined)[]> {
    const blocks = new Map<number, BlockPayload | undefined>();
    const found: (Uint8Array | undefined)[] = [];
    while (found.length < positions.length) {
      const id = blockIdOf(positions[found.length] ?? 0);
      const block = this.#blocks.get(id);
      if (block !== undefined && !blocks.has(id)) blocks.set(id, await this.#readPayloads(block));
      addPayloads(found, positions, block, blocks.get(id));
    }
    return found;
  }

  async readDamaged(position: ItemPosition): Promise<Uint8Array> {
    const [block, index] = [this.#blocks.get(blockIdOf(position)), indexInBlock(position)];
    const payloads = block?.states[index] ? await this.#readPayloads(block) : undefined;
    return payloads?.bytes.subarray(block?.offsets[index], block?.offsets[index + 1]) ??
      new Uint8Array();
  }

  matches(position: ItemPosition, payload: Uint8Array): boolean {
    const [id, index] = [blockIdOf(position), indexInBlock(position)];
    return this.#blocks.get(id)?.checksums[index] === payloadChecksum(id, index, payload);
  }

  /** Returns undefined if a part is missing. */
  async #readPayloads(block: Block): Promise<BlockPayload | undefined> {
    const cached = this.#cache.get(block.id);
    if (cached !== undefined) return { bytes: joinBytes(cached), isVerified: true };
    const parts: Uint8Array[] = [];
    for (let part = 0; part < block.parts; part++) {
      const { value } = await this.kv.get(KEYS.payload(block.id, part)).catch(throwUnavailable);
      if (!(value instanceof Uint8Array)) return undefined;
      parts.push(value);
    }
    return { bytes: joinBytes(parts), isVerified: false };
  }

  async repair(): Promise<void> {
    if (this.#failure === undefined || this.#isBusy) return;
    this.#isBusy = true;
    try {
      this.kv.close();
    } catch {
      // Already closed by a previous repair that failed.
    }
    try {
      this.kv = await this.options.open();
      await this.#revertFailedWrite();
      this.#failure = undefined;
    } catch (error) {
      if (error instanceof FatalError) throw error;
      throw new ConveyorError("unavailable", `records cannot be written: ${error}`);
    } finally {
      this.#isBusy = false;
    }
  }

  async #revertFailedWrite(): Promise<void> {
    const { undo, finished, nextBlockId } = await planRepair(this.kv, {
      blocks: this.#blocks,
      uncertainBlocks: this.#uncertainBlocks,
      notes: this.#notes,
      nextBlockId: this.#nextBlockId,
    });
    for (const id of finished) {
      this.#blocks.delete(id);
      this.#cache.delete(id);
    }
    this.#nextBlockId = nextBlockId;
    const added = this.#uncertainDeadLetters.flatMap(putDeadLetter).map(({ key }) => ({ key }));
    this.#undo = [...undo, ...added.toReversed()];
    // What the write has deleted is gone. Reverting the rest alone would let a crash leave half of it.
    const mayHaveDeleted = this.#uncertainBlocks.size > 0 || this.#uncertainRemovals.size > 0;
    if (!mayHaveDeleted) await this.#commit([], []);
  }

  nextDeadLetterPosition(after = 0): number {
    return this.#deadLetters.nextPosition(after);
  }

  get deadLetterBytes(): number {
    return this.#deadLetters.bytes;
  }

  deadLetterCounts(pipelineId?: string): readonly DeadLetterCount[] {
    return this.#deadLetters.counts(pipelineId);
  }

  listDeadLetters(query: DeadLetterQuery): Promise<readonly StoredDeadLetter[]> {
    return this.#deadLetters.list(this.kv, query).catch(throwUnavailable);
  }
}

/** A read fails on a bad disk, and while a repair reopens the database. */
function throwUnavailable(error: unknown): never {
  if (error instanceof FatalError) throw error;
  throw new ConveyorError("unavailable", `records cannot be read: ${error}`);
}

function sizeOf({ pipelineId, stageId, info, payload }: NewDeadLetter): DeadLetterSize {
  return { pipelineId, stageId, bytes: info.length + payload.length };
}

/** The payload of a whole block. */
type BlockPayload = {
  readonly bytes: Uint8Array;
  /** True if it comes from the cache. */
  readonly isVerified: boolean;
};

/** Adds the payloads of the next positions, as far as they are in the same block. */
function addPayloads(
  found: (Uint8Array | undefined)[],
  positions: readonly ItemPosition[],
  block: Block | undefined,
  payloads: BlockPayload | undefined,
): void {
  do {
    const index = indexInBlock(positions[found.length] ?? 0);
    found.push(block?.states[index] ? payloadAt(block, index, payloads) : undefined);
  } while (
    found.length < positions.length && blockIdOf(positions[found.length] ?? 0) === block?.id
  );
}

/** Returns the payload of one item; undefined if it is damaged. */
function payloadAt(block: Block, index: number, payloads: BlockPayload | undefined) {
  if (payloads === undefined) return undefined;
  const { bytes, isVerified } = payloads;
  const from = block.offsets[index] ?? 0;
  const to = block.offsets[index + 1] ?? 0;
  const payload = bytes.subarray(from, to);
  const isIntact = isVerified || payload.length === to - from &&
      payloadChecksum(block.id, index, payload) === block.checksums[index];
  return isIntact ? payload : undefined;
}
