import { ConveyorError, equalBytes } from "../../../../lib/base/mod.ts";
import { checkWrite } from "../../../../lib/cluster/storage/records/check_write.ts";
import { originOfCopy } from "../../../../lib/cluster/storage/records/copied_letters.ts";
import { allItems } from "../../../../lib/cluster/storage/records/packed_items.ts";
import type {
  DeadLetterCount,
  DeadLetterKey,
  DeadLetterQuery,
  DiskUse,
  ItemPosition,
  ItemStateChange,
  NewDeadLetter,
  NewItem,
  PackedItems,
  RecordStore,
  RecordVisitor,
  RecordWrite,
  StoredDeadLetter,
} from "../../../../lib/cluster/storage/records/record_store.ts";
import type { WriteScheduler } from "./write_scheduler.ts";

const writeSoon: WriteScheduler = async (write) => {
  await Promise.resolve();
  write();
};

/** A simulated disk, which survives crashes. */
export class MemoryRecordDisk {
  readonly items = new Map<ItemPosition, NewItem>();
  readonly notes = new Map<string, Uint8Array>();
  readonly deadLetters = new Map<string, NewDeadLetter>();
  next: ItemPosition = 1;
  nextDeadLetter = 1;
  /** If true, writes and repairs fail. */
  isFull = false;
  failedWriteCount = 0;
  /** The result of `hasDiskSpace`. */
  readonly hasSpace: Record<DiskUse, boolean> = { records: true, outputs: true, moves: true };
  /** The last one: the node of an earlier one has crashed, and writes nothing more. */
  store: MemoryRecordStore | undefined;
}

/** In-memory implementation for tests and the simulator. */
export class MemoryRecordStore implements RecordStore {
  #failed = false;

  constructor(
    private readonly disk: MemoryRecordDisk,
    private readonly schedule: WriteScheduler = writeSoon,
  ) {
    disk.store = this;
  }

  get failed(): boolean {
    return this.#failed;
  }

  hasDiskSpace(use: DiskUse): boolean {
    return this.disk.hasSpace[use];
  }

  async recover(visitor: RecordVisitor): Promise<void> {
    await Promise.resolve();
    for (const [key, value] of this.disk.notes) visitor.note(key, value);
    for (const [position, { head, state, payload }] of this.disk.items) {
      visitor.item(position, head, state, payload.length);
    }
    for (const { info, pipelineId, stageId, position } of this.disk.deadLetters.values()) {
      visitor.deadLetter?.({ pipelineId, stageId, position }, info);
    }
  }

  async write(write: RecordWrite): Promise<readonly ItemPosition[]> {
    checkWrite(write);
    let positions: readonly ItemPosition[] | undefined;
    await this.schedule(() => {
      if (this.disk.store === this) positions = this.#apply(write);
    });
    return positions ?? await new Promise(() => {});
  }

  #apply(write: RecordWrite): readonly ItemPosition[] {
    if (this.disk.isFull) this.#failed = true;
    if (this.#failed) {
      this.disk.failedWriteCount++;
      throw new ConveyorError("unavailable", "cannot write records: the disk is full");
    }
    const positions = allItems(write).flatMap((items) => this.#put(items));
    for (const item of write.deadLetters ?? []) {
      this.disk.deadLetters.set(keyOf(item), copyOf(item));
    }
    for (const { key, value } of write.notes ?? []) {
      if (value === undefined) this.disk.notes.delete(key);
      else this.disk.notes.set(key, value.slice());
    }
    for (const change of write.stateChanges ?? []) this.#changeStates(change);
    for (const key of write.removedDeadLetters ?? []) this.disk.deadLetters.delete(keyOf(key));
    return positions;
  }

  #changeStates({ position: first, count = 1, state }: ItemStateChange): void {
    for (let position = first; position < first + count; position++) {
      const item = this.disk.items.get(position);
      if (item === undefined) continue;
      if (state === 0) this.disk.items.delete(position);
      else this.disk.items.set(position, { ...item, state });
    }
  }

  #put(items: PackedItems): ItemPosition[] {
    return Array.from({ length: items.length }, (_, i) => {
      const head = new Uint8Array(items.headBytes(i));
      items.copyHead(i, head, 0);
      const payload = new Uint8Array(items.payloadBytes(i));
      items.copyPayload(i, payload, 0);
      const position = this.disk.next++;
      this.disk.items.set(position, { head, state: items.state, payload });
      return position;
    });
  }

  async read(positions: readonly ItemPosition[]): Promise<(Uint8Array | undefined)[]> {
    await Promise.resolve();
    return positions.map((position) => this.disk.items.get(position)?.payload);
  }

  async readDamaged(position: ItemPosition): Promise<Uint8Array> {
    await Promise.resolve();
    return this.disk.items.get(position)?.payload ?? new Uint8Array();
  }

  matches(position: ItemPosition, payload: Uint8Array): boolean {
    const item = this.disk.items.get(position);
    return item !== undefined && equalBytes(item.payload, payload);
  }

  async repair(): Promise<void> {
    await Promise.resolve();
    if (this.disk.isFull) {
      throw new ConveyorError("unavailable", "cannot write records: the disk is full");
    }
    this.#failed = false;
  }

  nextDeadLetterPosition(after = 0): number {
    this.disk.nextDeadLetter = Math.max(this.disk.nextDeadLetter, after + 1);
    return this.disk.nextDeadLetter++;
  }

  get deadLetterBytes(): number {
    const letters = [...this.disk.deadLetters.values()]
      .filter(({ pipelineId }) => originOfCopy(pipelineId) === undefined);
    return letters.reduce((sum, { info, payload }) => sum + info.length + payload.length, 0);
  }

  deadLetterCounts(only?: string): readonly DeadLetterCount[] {
    const counts = new Map<string, DeadLetterCount>();
    for (const { pipelineId, stageId } of this.disk.deadLetters.values()) {
      const key = JSON.stringify([pipelineId, stageId]);
      counts.set(key, { pipelineId, stageId, count: (counts.get(key)?.count ?? 0) + 1 });
    }
    return [...counts.values()].filter(({ pipelineId }) => pipelineId === (only ?? pipelineId));
  }

  async listDeadLetters(
    { pipelineId, stageId, after, limit }: DeadLetterQuery,
  ): Promise<readonly StoredDeadLetter[]> {
    await Promise.resolve();
    return [...this.disk.deadLetters.values()]
      .filter((it) => it.pipelineId === pipelineId && (stageId ?? it.stageId) === it.stageId)
      .filter((it) => after === undefined || compareKeys(after, it) < 0)
      .sort(compareKeys)
      .slice(0, limit);
  }
}

type StagePosition = Pick<DeadLetterKey, "stageId" | "position">;

function compareKeys(a: StagePosition, b: StagePosition): number {
  if (a.stageId === b.stageId) return a.position - b.position;
  return a.stageId < b.stageId ? -1 : 1;
}

function copyOf(item: NewDeadLetter): NewDeadLetter {
  return { ...item, info: item.info.slice(), payload: item.payload.slice() };
}

function keyOf({ pipelineId, stageId, position }: DeadLetterKey): string {
  return JSON.stringify([pipelineId, stageId, position]);
}
