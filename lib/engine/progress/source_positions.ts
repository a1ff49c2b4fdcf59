import type { Revision } from "../../base/mod.ts";
import type { Partition } from "../buffer/mod.ts";
import type { SourceBatch } from "../../model/record/mod.ts";
import type { SourcePosition } from "../../cluster/state/mod.ts";
import {
  type AcceptedPosition,
  encodePosition,
  NOTE_KEYS,
  type NumberedRows,
} from "../store/notes.ts";
import type { RecordWriter } from "../store/record_writer.ts";
import { RowNumbers } from "./row_numbers.ts";

/** The numbers and positions of all records of a batch. */
export type InnerPositions = Pick<SourceBatch["parts"], "base" | "numbers" | "positionAt">;

type Pending = {
  readonly epoch: Revision;
  readonly list: SourcePosition[];
  /** Below it, only offsets that have a position are committed. */
  wholeUpTo: bigint;
};

/** Positions of built-in sources that are not committed yet, in the order of their records. */
export class SourcePositions {
  readonly rowNumbers: RowNumbers;
  readonly #positions = new WeakMap<Partition, Pending>();
  /** By the position at the end of their batch. */
  readonly #inner = new WeakMap<SourcePosition, InnerPositions>();
  readonly #accepted: Map<Partition, AcceptedPosition>;

  constructor(
    private readonly writer: Pick<RecordWriter, "write" | "writeOnce">,
    accepted: ReadonlyMap<Partition, AcceptedPosition>,
    rows: readonly (readonly [Partition, NumberedRows])[] = [],
  ) {
    this.rowNumbers = new RowNumbers(writer, rows);
    this.#accepted = new Map(accepted);
  }

  /** Call before the record can be finished. It replaces a position with the same sequence number. */
  add(partition: Partition, position: SourcePosition, inner?: InnerPositions): void {
    if (inner !== undefined) this.#inner.set(position, inner);
    const { list } = this.#pendingOf(partition);
    if (list.at(-1)?.sequence === position.sequence) list.pop();
    list.push(position);
  }

  /**
   * Keeps the position of accepted records, on disk if they are. A source that gives its records new numbers each time it
   * reads them would otherwise add its whole backlog again with every start.
   */
  keep(partition: Partition, position: SourcePosition, areStored = true): void {
    if (position.sequence <= partition.committedOffset) return;
    const accepted = { ...position, epoch: partition.epoch };
    if (areStored) this.#store(partition, accepted);
    else this.#accepted.set(partition, accepted);
  }

  /**
   * Up to `sequence`, lets no offset end without a position. A restart would read its batch from the start, and
   * with new numbers its first records would count twice. All of them must be accepted, since records
   * take up room until they are committed.
   */
  commitWhole(partition: Partition, sequence: bigint): void {
    this.#pendingOf(partition).wholeUpTo = sequence;
  }

  /** The offset to commit when all records up to `finished` are finished. */
  offsetFor(partition: Partition, finished: bigint): bigint {
    if (finished >= this.#pendingOf(partition).wholeUpTo) return finished;
    const sequence = this.at(partition, finished)?.sequence ?? 0n;
    return sequence > partition.committedOffset ? sequence : partition.committedOffset;
  }

  /** The last position that a commit of `offset` can include. */
  at(partition: Partition, offset: bigint): SourcePosition | undefined {
    const { list } = this.#pendingOf(partition);
    const at = list.findLastIndex(({ sequence }) => sequence <= offset);
    const next = list[at + 1];
    const inner = next && offset > partition.committedOffset ? this.#inner.get(next) : undefined;
    const index = inner?.numbers.indexOf(Number(offset - inner.base)) ?? -1;
    return inner === undefined || index < 0
      ? list[at]
      : { sequence: offset, bytes: inner.positionAt(index) };
  }

  /** Removes a committed position, and those before it. One that has replaced it stays. */
  remove(partition: Partition, committed: SourcePosition): void {
    const accepted = this.#accepted.get(partition);
    if (accepted !== undefined && accepted.sequence <= committed.sequence) {
      this.#store(partition, undefined);
    }
    const { list } = this.#pendingOf(partition);
    const next = list.findIndex((it) => it !== committed && it.sequence >= committed.sequence);
    list.splice(0, next === -1 ? list.length : next);
  }

  /** Returns where the source starts again: at the position that was kept, else at the committed one. */
  restart(partition: Partition, committed: SourcePosition | undefined): SourcePosition | undefined {
    const { list, wholeUpTo } = this.#pendingOf(partition);
    this.#positions.delete(partition);
    const { epoch, sequence = 0n, bytes } = this.#accepted.get(partition) ?? {};
    const isNewer = epoch === partition.epoch && sequence > (committed?.sequence ?? 0n);
    if (!isNewer || bytes === undefined || partition.hasEarlierOwners) return committed;
    // A mark behind the last batch can say that a table is complete.
    const marked = list.find((it) => it.sequence === sequence && sequence === wholeUpTo);
    const from = marked ?? { sequence, bytes };
    const earlier = list.filter((it) => it.sequence < sequence);
    this.#positions.set(partition, { epoch, list: [...earlier, from], wholeUpTo });
    return from;
  }

  #store(partition: Partition, position: AcceptedPosition | undefined): void {
    if (position === undefined) this.#accepted.delete(partition);
    else this.#accepted.set(partition, position);
    const key = NOTE_KEYS.position(partition.sourceId, partition.number);
    void this.writer.write({ notes: [{ key, value: position && encodePosition(position) }] });
  }

  /** Positions of an ended epoch would replace those that other owners have committed since. */
  #pendingOf(partition: Partition): Pending {
    const { epoch } = partition;
    let pending = this.#positions.get(partition);
    if (pending?.epoch !== epoch) {
      this.#positions.set(partition, pending = { epoch, list: [], wholeUpTo: 0n });
    }
    return pending;
  }
}
