import { DamagedDataError } from "../../../base/mod.ts";
import { SlotFile } from "../files/slot_file.ts";
import { REFILL_ADVICE } from "./block.ts";

/** A single number. */
const BODY_BYTES = 8;

/**
 * Stores the number of writes to the records database, in a small file outside it. SQLite silently
 * drops the end of a damaged write-ahead log, and treats an empty file as an empty database. The
 * number reveals such a loss.
 */
export class RecordMarkFile {
  readonly #file: SlotFile;
  #writeCount: number;

  constructor(path: string) {
    this.#file = new SlotFile(path, BODY_BYTES);
    const { latest } = this.#file;
    this.#writeCount = latest === undefined
      ? 0
      : new DataView(latest.buffer, latest.byteOffset).getFloat64(0);
  }

  /** Throws FatalError if the database, which contains `writes` writes, has lost some. */
  verify(writes: number): void {
    if (writes >= this.#writeCount) return;
    throw new DamagedDataError(
      `the records database has lost the last ${
        this.#writeCount - writes
      } of ${this.#writeCount} writes: ` +
        REFILL_ADVICE,
    );
  }

  /** Call it only after the write is on disk. */
  write(writes: number): void {
    const body = new Uint8Array(BODY_BYTES);
    new DataView(body.buffer).setFloat64(0, writes);
    this.#file.write(body);
    this.#writeCount = writes;
  }

  close(): void {
    this.#file.close();
  }
}
