import { FatalError, type LogIndex, type NodeId } from "../../../base/mod.ts";
import type { HardState } from "../../raft/mod.ts";
import { SlotFile } from "../files/slot_file.ts";

/** Four numbers (8 bytes each) and a checksum (4 bytes). */
const BODY_BYTES = 36;

/** The end of the log after a write. */
export type LogMark = {
  readonly index: LogIndex;
  /** The checksum of the entry at `index`. */
  readonly checksum: number;
  readonly commitIndex: LogIndex;
  readonly hardState: HardState;
};

const EMPTY_LOG: LogMark = {
  index: 0,
  checksum: 0,
  commitIndex: 0,
  hardState: { term: 0, votedFor: undefined },
};

/**
 * Stores the end of the log and the vote after every write, in a small file outside the database.
 * SQLite silently drops the end of a damaged write-ahead log, and treats an empty file as an empty
 * database. The mark reveals such a loss.
 *
 * Normal writes are not synced: after a power failure the file may contain an older mark, which
 * only makes the check weaker. Before the log is truncated, the lower mark is synced.
 */
export class LogMarkFile {
  readonly #file: SlotFile;
  #newest: LogMark;

  constructor(path: string) {
    this.#file = new SlotFile(path, BODY_BYTES);
    const { latest } = this.#file;
    this.#newest = latest === undefined ? EMPTY_LOG : decode(latest);
  }

  /** The commit index at the last write of the log. */
  get commitIndex(): LogIndex {
    return this.#newest.commitIndex;
  }

  /**
   * Throws FatalError if entries or the vote of the last mark are missing. The log ends at
   * `lastIndex`.
   */
  verify(
    lastIndex: LogIndex,
    checksumAt: (index: LogIndex) => number | undefined,
    hardState: HardState,
  ): void {
    const { index, checksum } = this.#newest;
    if (index > lastIndex) {
      throw new FatalError(
        `the log ends at entry ${lastIndex}, but entries up to ${index} were written: ` +
          `${index - lastIndex} acknowledged entries are lost`,
      );
    }
    const stored = checksumAt(index);
    if (stored !== undefined && stored !== checksum && index > 0) {
      throw new FatalError(`log entry ${index} differs from the entry that was written last`);
    }
    this.#verifyVote(hardState);
  }

  /**
   * A node that lost its vote could vote twice in a term. The database may be newer than the mark.
   */
  #verifyVote({ term, votedFor }: HardState): void {
    const marked = this.#newest.hardState;
    const isLost = term < marked.term ||
      (term === marked.term && marked.votedFor !== undefined && votedFor !== marked.votedFor);
    if (isLost) {
      const stored = formatVote({ term, votedFor });
      throw new FatalError(
        `the vote of term ${marked.term} is lost: the database contains ${stored}, ` +
          `but ${formatVote(marked)} was written`,
      );
    }
  }

  /** Call it only after the log itself is on disk. */
  write(mark: LogMark): void {
    this.#file.write(encode(mark));
    this.#newest = mark;
  }

  /** Replaces the mark in both slots and syncs the file. Call it before the log is truncated. */
  writeDurably(position: Omit<LogMark, "commitIndex">): void {
    const commitIndex = Math.min(this.#newest.commitIndex, position.index);
    const mark = { ...position, commitIndex };
    // Twice, because each write replaces only one of the two slots.
    this.write(mark);
    this.write(mark);
    this.#file.sync();
  }

  close(): void {
    this.#file.close();
  }
}

function formatVote({ term, votedFor }: HardState): string {
  return `${votedFor === undefined ? "no vote" : `a vote for node ${votedFor}`} in term ${term}`;
}

function encode({ index, commitIndex, hardState, checksum }: LogMark): Uint8Array {
  const body = new Uint8Array(BODY_BYTES);
  const view = new DataView(body.buffer);
  const { term, votedFor } = hardState;
  [index, commitIndex, term, votedFor ?? 0].forEach((value, i) => view.setFloat64(8 * i, value));
  view.setUint32(32, checksum);
  return body;
}

function decode(body: Uint8Array): LogMark {
  const view = new DataView(body.buffer, body.byteOffset, BODY_BYTES);
  const votedFor = view.getFloat64(24);
  return {
    index: view.getFloat64(0),
    commitIndex: view.getFloat64(8),
    hardState: {
      term: view.getFloat64(16),
      votedFor: votedFor === 0 ? undefined : votedFor as NodeId,
    },
    checksum: view.getUint32(32),
  };
}
