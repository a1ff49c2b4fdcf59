import type { Millis, NodeId } from "../../base/mod.ts";
import { Semaphore } from "../../base/concurrency.ts";
import { sleep } from "../../base/wait.ts";
import type { Partition, RecordRun } from "../buffer/mod.ts";
import { isInternalSource, publicSourceOf } from "../../cluster/state/mod.ts";
import type { ItemPosition } from "../../cluster/storage/mod.ts";
import { encodeItemHead } from "../store/item_head.ts";
import { positionsOf } from "../store/record_writer.ts";
import { fromBinaryString } from "../store/idempotency_key_log.ts";
import { encodeFullRecordId } from "../../model/record/mod.ts";
import { ignoreConveyorError } from "./nodes/holders.ts";
import { recordsOfCopy } from "./nodes/messages.ts";
import type { ReplayedLetters } from "./letters/replayed_letters.ts";
import type { CopyParts } from "../copy_parts.ts";

export type RecordRepairOptions = CopyParts & {
  readonly replayed: ReplayedLetters;
};

type Damaged = {
  readonly partition: Partition;
  readonly run: RecordRun;
  readonly index: number;
  readonly position: ItemPosition;
};

const RETRY_MS: Millis = 200;
/** Bytes of records that are in memory while they are verified. */
const VERIFIED_BYTES = 1 << 20;
/** Reads that began before a record was replaced still name its old position. */
const REMEMBERED_POSITIONS = 10_000;

/** Replaces records that are damaged on this node's disk by their copies. */
export class RecordRepair {
  readonly #moved = new Map<ItemPosition, ItemPosition>();
  readonly #lock = new Semaphore(1);

  constructor(private readonly options: RecordRepairOptions) {}

  /** Reads all records that can have a copy, which repairs the damaged ones. */
  async verify(): Promise<void> {
    const { buffer, writer, placement, start } = this.options;
    const parts = [...buffer.sources()].flatMap((source) => {
      const isCopied = placement.needsCopies(publicSourceOf(source.id));
      return [...source.partitions()].flatMap((partition) =>
        [...isCopied ? partition.numbered.parts() : [], ...partition.replayed.parts()]
          .map((part) => ({ ...part, partition }))
      );
    });
    let [positions, bytes]: [ItemPosition[], number] = [[], 0];
    for (
      const { partition, run, from, to } of parts.filter(({ run }) => run.isStored)
    ) {
      for (let i = from; i < to && !start.isStopped; i++) {
        // Delivery continues during the check.
        if (run.first > 0n && run.numberAt(i) <= partition.committedOffset) continue;
        positions.push(run.positionOf(i));
        if ((bytes += 64 + (run.sizes[i] ?? 0)) < VERIFIED_BYTES) continue;
        await writer.read(positions);
        [positions, bytes] = [[], 0];
      }
    }
    if (!start.isStopped) await writer.read(positions);
  }

  /** Returns the new positions of those that it could replace. Others are deleted, or lost. */
  repair(positions: readonly ItemPosition[]): Promise<ReadonlyMap<ItemPosition, ItemPosition>> {
    // Most often the offset has passed them during the read.
    if (this.#locate(positions).length === 0) return Promise.resolve(this.#moved);
    return this.#lock.run(async () => {
      if (this.#moved.size > REMEMBERED_POSITIONS) this.#moved.clear();
      const damaged = this.#locate(positions);
      for (const [partition, some] of Map.groupBy(damaged, (it) => it.partition)) {
        await this.#repairPartition(partition, some);
      }
      return this.#moved;
    });
  }

  #locate(positions: readonly ItemPosition[]): Damaged[] {
    const wanted = new Set(positions);
    const lowest = positions.reduce((a, b) => Math.min(a, b), Infinity);
    const highest = positions.reduce((a, b) => Math.max(a, b), -Infinity);
    const found: Damaged[] = [];
    for (const source of this.options.buffer.sources()) {
      for (const partition of source.partitions()) {
        for (const part of [...partition.numbered.parts(), ...partition.replayed.parts()]) {
          const { run, from } = part;
          if (!run.isStored || !run.mayBeBetween(lowest, highest)) continue;
          positionsOf([part]).forEach((position, i) => {
            if (wanted.has(position)) found.push({ partition, run, index: from + i, position });
          });
        }
      }
    }
    return found;
  }

  async #repairPartition(partition: Partition, damaged: readonly Damaged[]): Promise<void> {
    const { buffer, replayed, logger, start } = this.options;
    const source = publicSourceOf(partition.sourceId);
    let copy: ReadonlyMap<bigint, Uint8Array> = new Map();
    const counts = { replaced: 0, lost: 0 };
    const writes: Promise<void>[] = [];
    for (const one of damaged) {
      const { run, index } = one;
      const { pipelineIds: [pipelineId = ""], stageId } = run.audience;
      const number = numberOf(one);
      if (stageId === undefined && !copy.has(number)) copy = await this.#fetch(partition, number);
      const record = stageId === undefined
        ? copy.get(number)
        : await replayed.find({ pipelineId, stageId }, one.position);
      if (start.isStopped || !isWaiting(one)) continue;
      counts[record === undefined ? "lost" : "replaced"]++;
      if (record !== undefined) writes.push(this.#replace(one, record));
      else if (run.keys !== undefined) {
        // Otherwise the record would count as a duplicate when it is sent again.
        buffer.source(source).keys.delete(run.keys[index] ?? "");
        run.keys = run.keys.with(index, "");
      }
    }
    await Promise.all(writes);
    const fields = { source, partition: partition.number, ...counts };
    if (counts.lost > 0) logger.error("records are damaged on disk and have no copy", fields);
    else if (counts.replaced > 0) logger.warn("replaced damaged records by their copies", fields);
  }

  /** The records of a copy with this number. Waits until every node has answered or is absent. */
  async #fetch(partition: Partition, number: bigint): Promise<ReadonlyMap<bigint, Uint8Array>> {
    const { holders, health, copyStore, timers, start } = this.options;
    const id = { sourceId: partition.sourceId, partition: partition.number };
    const own = await copyStore.find(id, number);
    if (own.length > 0) return recordsOfCopy(own);
    const asked = new Set<NodeId>();
    while (!start.isStopped && partition.numbered.look(number, 1).isKnown) {
      const waiting = holders.all.filter((it) => !asked.has(it) && !health.isGone(it));
      if (waiting.length === 0) break;
      for (const holder of waiting) {
        const request = { ...id, number: `${number}` };
        const content = await holders.call(holder, "fetch", request).catch(ignoreConveyorError);
        if (content !== undefined && content.length > 0) return recordsOfCopy(content);
        if (content !== undefined) asked.add(holder);
      }
      if (waiting.some((it) => !asked.has(it))) await sleep(timers, RETRY_MS);
    }
    return new Map();
  }

  async #replace(damaged: Damaged, payload: Uint8Array): Promise<void> {
    const { partition, run, index, position } = damaged;
    const { writer } = this.options;
    const { sourceId, number } = partition;
    const sequence = numberOf(damaged);
    const key = fromBinaryString(isInternalSource(sourceId) ? run.keys?.[index] ?? "" : "");
    const id = encodeFullRecordId({ sourceId, partition: number, sequence, key });
    const item = {
      head: encodeItemHead(id, run.audience.id),
      state: run.storedState(index),
      payload,
    };
    const [moved] = await writer.write({ items: [item], stateChanges: [{ position, state: 0 }] }) ??
      [];
    if (moved === undefined) return;
    run.move(index, moved);
    this.#moved.set(position, moved);
    // Changes during the write have gone to the old position.
    const state = isWaiting(damaged) ? run.storedState(index) : 0;
    if (state !== item.state) await writer.write({ stateChanges: [{ position: moved, state }] });
  }
}

function numberOf({ run, index }: Damaged): bigint {
  return run.first === 0n ? 0n : run.numberAt(index);
}

/** Whether the node still stores the record. */
function isWaiting(damaged: Damaged): boolean {
  const { partition: { numbered, replayed }, run, index } = damaged;
  if (run.first > 0n) return numbered.look(numberOf(damaged), 1).isKnown;
  return replayed.parts().some((part) => part.run === run && part.from <= index);
}
