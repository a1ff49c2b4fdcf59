import { statfsSync } from "node:fs";
import { RECORD_LIMITS } from "../../../base/mod.ts";
import { FreePages } from "./free_pages.ts";
import type { DiskUse } from "./record_store.ts";

/** SQLite writes everything twice: to the write-ahead log and to the database. */
const WRITE_AMPLIFICATION = 2;

/**
 * Checks the free disk space for records. The database file shrinks only at a start, but SQLite reuses its
 * free pages, so they count as free space.
 */
export class DiskSpace {
  readonly #pages: FreePages;

  /** `dir` is the node's data directory, `database` the file of the records database. */
  constructor(private readonly dir: string, database: string) {
    this.#pages = new FreePages(database);
  }

  /** Whether `bytes` more fit without using the reserve for other purposes. */
  hasSpace(use: DiskUse, bytes: number): boolean {
    const { bsize, blocks, bavail } = statfsSync(this.dir);
    const totalReserve = Math.min(RECORD_LIMITS.diskReserveBytes, blocks * bsize / 8);
    const { outputsReserve: outputs, movesReserve: moves } = RECORD_LIMITS;
    const reserve = totalReserve * { records: 1, outputs, moves }[use];
    const needed = reserve + WRITE_AMPLIFICATION * bytes;
    const free = bavail * bsize;
    return free > needed || free + this.#reusableBytes() > needed;
  }

  #reusableBytes(): number {
    try {
      return this.#pages.reusableBytes();
    } catch {
      return 0;
    }
  }

  close(): void {
    this.#pages.close();
  }
}
