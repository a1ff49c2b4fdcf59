import { FatalError, type LogIndex } from "../../../../lib/base/mod.ts";
import {
  type Entry,
  type HardState,
  type LogPosition,
  ORIGIN,
} from "../../../../lib/cluster/raft/mod.ts";
import type {
  EntryVisitor,
  LogBatch,
  LogStore,
  RecoveredLog,
} from "../../../../lib/cluster/storage/log/log_store.ts";
import type { WriteScheduler } from "./write_scheduler.ts";

/** The disk of a simulated node, which survives its crashes. */
export class MemoryLogDisk {
  hardState: HardState = { term: 0, votedFor: undefined };
  base: LogPosition = ORIGIN;
  entries: Entry[] = [];
  commitIndex: LogIndex = 0;
}

const writeImmediately: WriteScheduler = (write) => Promise.resolve(write());

/** In-memory implementation for tests and the simulator. */
export class MemoryLogStore implements LogStore {
  readonly #disk: MemoryLogDisk;
  readonly #schedule: WriteScheduler;

  constructor(
    disk: MemoryLogDisk = new MemoryLogDisk(),
    schedule: WriteScheduler = writeImmediately,
  ) {
    this.#disk = disk;
    this.#schedule = schedule;
  }

  recover(visit: EntryVisitor): Promise<RecoveredLog> {
    const { hardState, base, entries, commitIndex } = this.#disk;
    const termRuns: LogPosition[] = [];
    for (const entry of entries) {
      const { index, term } = entry;
      if (termRuns.at(-1)?.term !== term) termRuns.push({ index, term });
      visit(entry, index <= commitIndex);
    }
    const lastIndex = base.index + entries.length;
    return Promise.resolve({ hardState, base, termRuns, lastIndex, commitIndex });
  }

  append({ hardState, entries, commitIndex }: LogBatch): Promise<void> {
    return this.#schedule(() => {
      const disk = this.#disk;
      if (hardState !== undefined) disk.hardState = hardState;
      const first = entries[0];
      if (first !== undefined) this.#overwrite(disk, first.index, entries);
      disk.commitIndex = Math.min(commitIndex, disk.base.index + disk.entries.length);
    });
  }

  #overwrite(disk: MemoryLogDisk, first: LogIndex, entries: readonly Entry[]): void {
    const keptCount = first - disk.base.index - 1;
    const isContiguous = keptCount >= 0 && keptCount <= disk.entries.length &&
      entries.every(({ index }, i) => index === first + i);
    if (!isContiguous) {
      throw new FatalError(
        `log entry ${first} leaves a gap after entry ${disk.base.index + disk.entries.length}`,
      );
    }
    disk.entries.length = keptCount;
    for (const entry of entries) disk.entries.push(entry);
  }

  read(from: LogIndex, to: LogIndex, maxBytes: number): Promise<Entry[]> {
    const { base, entries } = this.#disk;
    if (from <= base.index) return Promise.resolve([]);
    const requested = entries.slice(from - base.index - 1, to - base.index);
    let bytes = 0;
    const end = requested.findIndex((entry, i) => (bytes += entry.data.length) > maxBytes && i > 0);
    return Promise.resolve(end < 0 ? requested : requested.slice(0, end));
  }

  compact(base: LogPosition): Promise<void> {
    return this.#schedule(() => {
      const disk = this.#disk;
      if (base.index <= disk.base.index) return;
      disk.entries.splice(0, base.index - disk.base.index);
      disk.base = base;
    });
  }

  reset(base: LogPosition): Promise<void> {
    return this.#schedule(() => {
      const disk = this.#disk;
      disk.entries = [];
      disk.base = base;
      disk.commitIndex = Math.min(disk.commitIndex, base.index);
      if (disk.hardState.term < base.term) {
        disk.hardState = { term: base.term, votedFor: undefined };
      }
    });
  }
}
