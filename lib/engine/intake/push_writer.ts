import { publicSourceOf } from "../../cluster/state/mod.ts";
import type { NoteChange } from "../../cluster/storage/mod.ts";
import type { Partition, RecordRun } from "../buffer/mod.ts";
import type { Holder } from "../replication/core/mod.ts";
import { encodeWatermarks, NOTE_KEYS } from "../store/notes.ts";
import type { StoreParts } from "../store_parts.ts";
import type { PendingWrite } from "./push_admitter.ts";

/** Where records come from that another node, or this one, has had before. They may use a part of the reserve. */
export type HandedOver = {
  /** The node that keeps a copy of the records, so that they need no other before the answer. */
  readonly keptBy?: Holder | undefined;
  /** Whether the records replace copies on this node's disk, and may use more of its reserve. */
  readonly isOwnCopy?: boolean | undefined;
};

export type CopyOrigin = Pick<HandedOver, "keptBy"> & { readonly needsAck: boolean };

/** Copies stored records to another node. */
export interface Copier {
  /** Whether this node may accept records of the partition now. */
  isOwner(partition: Partition): boolean;
  /** `needsAck`: the offset must not pass the run before it has a copy. */
  add(partition: Partition, run: RecordRun, origin: CopyOrigin): void;
  /**
   * Resolves when what the partitions have now needs no copy or has one; with false if one of them gets
   * another epoch before. `onSlow` is called while no node takes copies.
   */
  whenCopied(partitions: Iterable<Partition>, onSlow: () => void): Promise<boolean> | true;
}

/** Writes the admitted records of a push to disk, and announces them to copies and delivery. */
export class PushWriter {
  constructor(private readonly options: StoreParts & { readonly copier: Copier }) {}

  /** A pipeline with `exactlyOnce` takes records only now. */
  onCopied({ runs }: PendingWrite): void {
    const { pipelines, events } = this.options;
    for (const { partition, run: { audience } } of runs) {
      const ids = audience.pipelineIds.filter((id) => pipelines.get(id)?.hasExactlyOnce);
      if (ids.length > 0) events.onRecords(partition, ids);
    }
  }

  /** Forgets records that could not be stored. */
  withdraw({ runs, keys }: PendingWrite): void {
    const { buffer } = this.options;
    for (const { partition, run } of runs) {
      buffer.withdraw(partition, run);
      for (const key of run.keys ?? []) {
        buffer.source(publicSourceOf(partition.sourceId)).keys.delete(key);
      }
    }
    for (const [sourceId, sourceKeys] of keys) {
      for (const key of sourceKeys) buffer.source(sourceId).keys.delete(key);
    }
  }

  async write(pending: PendingWrite, handedOver: HandedOver | undefined): Promise<void> {
    const { buffer, keys, audiences, writer, clock, events } = this.options;
    const { runs, recordCounts, watermarks } = pending;
    const definitions = audiences.unstoredDefinitions();
    const keyNotes = keys.notesFor(pending.keys);
    // Duplicates need a write too: it completes after that of the first occurrence.
    const positions = await writer.writeOnce({
      packed: pending.items,
      notes: [...definitions.notes, ...keyNotes.notes, ...this.#addWatermarks(pending)],
    });
    definitions.markStored();
    keyNotes.markStored();
    const now = clock.monotonic();
    let at = 0;
    for (const { partition, run } of runs) {
      run.markStored(positions.slice(at, at += run.count), now);
      run.isInherited = handedOver !== undefined;
      // Records that are handed over have had their ack, and must drain while no holder has room.
      this.options.copier.add(partition, run, { ...handedOver, needsAck: !handedOver });
    }
    for (const [sourceId, count] of recordCounts) buffer.flow.credits.spend(sourceId, count);
    for (const { partition, run } of runs) events.onRecords(partition, run.audience.pipelineIds);
    for (const { sourceId, partition } of watermarks) {
      events.onCommittable(buffer.source(sourceId).partition(partition));
    }
  }

  #addWatermarks({ watermarks }: PendingWrite): NoteChange[] {
    return watermarks.map(({ sourceId, partition: number, position, timestamp }) => {
      const partition = this.options.buffer.source(sourceId).partition(number);
      partition.addWatermark(position, timestamp);
      return {
        key: NOTE_KEYS.watermarks(sourceId, number),
        value: encodeWatermarks(partition.watermarks.list),
      };
    });
  }
}
