import { RECORD_LIMITS, type Revision } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import type { SourcePosition } from "../../cluster/state/mod.ts";
import type { NoteChange } from "../../cluster/storage/mod.ts";
import { splitAnnotation } from "../../model/record/mod.ts";
import type { Partition, RunPart } from "../buffer/mod.ts";
import { encodePosition, NOTE_KEYS } from "../store/notes.ts";
import { positionsOf, type RecordWriter } from "../store/record_writer.ts";

export type SourcePositionsOptions = {
  readonly plane: Pick<ControlPlane, "localState">;
  readonly writer: Pick<RecordWriter, "read" | "write">;
  /** False if the stored records of the source need not be searched for positions. */
  readonly mayHavePositions: (sourceId: string) => boolean;
  /** The notes that the store had at the start. */
  readonly acceptedPositions: ReadonlyMap<Partition, SourcePosition>;
};

type InEpoch = { readonly position: SourcePosition; readonly epoch: Revision | undefined };

/** Bytes of records per read, in the search for a position. */
const SEARCHED_BYTES = 256 * 1_024;

/**
 * Finds the positions of built-in sources. Each run ends with one, in memory or in its last stored record.
 * A _mark_ is a position without a new record.
 */
export class SourcePositions {
  readonly #marks = new WeakMap<Partition, InEpoch>();
  /** The state of a follower can be behind its own commits. */
  readonly #committed = new WeakMap<Partition, InEpoch>();
  /** The sequence number in the note of each partition. */
  readonly #noted = new WeakMap<Partition, bigint>();

  constructor(private readonly options: SourcePositionsOptions) {
    for (const [partition, { sequence, bytes }] of options.acceptedPositions) {
      this.#marks.set(partition, { position: { sequence, bytes }, epoch: undefined });
      this.#noted.set(partition, sequence);
    }
  }

  mark(partition: Partition, position: SourcePosition): void {
    this.#marks.set(partition, { position, epoch: partition.epoch });
    const run = partition.numbered.last?.run;
    if (run?.last !== position.sequence) return;
    run.sourcePosition &&= () => position.bytes;
    if (run.isStored || run.provisional?.phase === "writing") {
      void this.options.writer.write({ notes: [this.toNote(partition, position)] });
    }
  }

  /** Whether the latest position is in no record and not committed, so that other nodes lack it. */
  endsWithMark(partition: Partition): boolean {
    return (this.#markOf(partition)?.sequence ?? -1n) >= partition.numbered.lastNumber;
  }

  /** Whether the latest position came after its record was stored. */
  endsWithNote(partition: Partition): boolean {
    return (this.#noted.get(partition) ?? -1n) >= partition.numbered.lastNumber;
  }

  /** Keeps a position that its stored record does not have. Other nodes do not get it. */
  toNote(partition: Partition, position: SourcePosition): NoteChange {
    const { sourceId, number, epoch } = partition;
    this.#noted.set(partition, position.sequence);
    const value = encodePosition({ ...position, epoch });
    // Without the note, a restart continues at an earlier position.
    const fits = value.length <= RECORD_LIMITS.noteBytes;
    return { key: NOTE_KEYS.position(sourceId, number), value: fits ? value : undefined };
  }

  /** The last uncommitted position up to `offset`. */
  async find(partition: Partition, offset: bigint): Promise<SourcePosition | undefined> {
    const mark = this.#markOf(partition);
    const reached = mark !== undefined && mark.sequence <= offset ? mark : undefined;
    const parts = partition.numbered.partsIn((reached?.sequence ?? 0n) + 1n, offset).toArray();
    const searches = parts.length > 0 && this.options.mayHavePositions(partition.sourceId);
    for (const part of parts.reverse()) {
      const found = searches && !part.run.sourcePosition ? await this.#search(part) : endOf(part);
      if (found !== undefined) return found;
    }
    return reached;
  }

  /** Reads the position of the last stored record, for `latest`. */
  async load(partition: Partition): Promise<void> {
    const position = await this.find(partition, partition.numbered.lastNumber);
    const isNewer = position && position.sequence > (this.latest(partition)?.sequence ?? -1n);
    if (isNewer) this.#marks.set(partition, { position, epoch: undefined });
  }

  /** Where the source continues. */
  latest(partition: Partition): SourcePosition | undefined {
    const { last } = partition.numbered;
    return (last && endOf(last)) ?? this.#markOf(partition) ?? this.#committedOf(partition);
  }

  /** Call before the records leave the log. */
  onCommitted(partition: Partition, epoch: Revision, position: SourcePosition): void {
    this.#committed.set(partition, { position, epoch });
    if (this.#marks.get(partition)?.position === position) this.#marks.delete(partition);
    if ((this.#noted.get(partition) ?? Infinity) > position.sequence) return;
    this.#noted.delete(partition);
    const key = NOTE_KEYS.position(partition.sourceId, partition.number);
    void this.options.writer.write({ notes: [{ key, value: undefined }] });
  }

  /** A mark outlives its epoch only with its record: other owners can have committed later ones. */
  #markOf(partition: Partition): SourcePosition | undefined {
    const { position, epoch } = this.#marks.get(partition) ?? {};
    if (position === undefined) return undefined;
    const isValid = epoch === partition.epoch ||
      partition.numbered.look(position.sequence, 1).isKnown;
    const isPassed = position.sequence < (this.#committedOf(partition)?.sequence ?? 0n);
    return isValid && !isPassed ? position : undefined;
  }

  #committedOf(partition: Partition): SourcePosition | undefined {
    const { offsets } = this.options.plane.localState;
    const { offset = 0n, position } = offsets.get(partition.sourceId)?.get(partition.number) ?? {};
    // After a reset to a lower offset, the source starts from its beginning.
    const replicated = position && position.sequence <= offset ? position : undefined;
    const own = this.#committed.get(partition);
    if (own?.epoch !== partition.epoch) return replicated;
    return own.position.sequence >= (replicated?.sequence ?? 0n) ? own.position : replicated;
  }

  async #search({ run, from, to }: RunPart): Promise<SourcePosition | undefined> {
    for (let start = to; start > from && run.isStored;) {
      const end = start;
      for (let bytes = 0; start > from && bytes < SEARCHED_BYTES;) bytes += run.sizes[--start] ?? 0;
      const records = await this.options.writer.read(positionsOf([{ run, from: start, to: end }]));
      for (let i = end - 1; i >= start; i--) {
        const record = records[i - start];
        const bytes = record && splitAnnotation(record).position;
        if (bytes !== undefined) {
          return { sequence: run.numberAt(i), bytes: Uint8Array.from(bytes) };
        }
      }
    }
    return undefined;
  }
}

function endOf({ run, to }: RunPart): SourcePosition | undefined {
  if (run.sourcePosition === undefined || to < run.count) return undefined;
  return { sequence: run.last, bytes: run.sourcePosition() };
}
