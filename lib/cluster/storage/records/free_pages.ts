// Reads the number of free pages from the header of a SQLite database. The newest header may only
// be in the write-ahead log. Source: "Database File Format" (sqlite.org/fileformat2.html), 1.3 and
// 4.

const HEADER_BYTES = 40;
const PAGE_SIZE_AT = 16;
const FREE_PAGES_AT = 36;

/** Sizes of the log's header and of the header before each page. */
const LOG_HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;
const LOG_PAGE_SIZE_AT = 8;
const LOG_SALT_AT = 16;
const FRAME_SALT_AT = 8;
const COMMIT_AT = 4;

export class FreePages {
  /**
   * Kept open, because closing any descriptor of the database file would release SQLite's locks.
   */
  #file: Deno.FsFile | undefined;
  /** Changes whenever SQLite restarts the log. */
  #salt = 0n;
  /** Offset after the last commit that was read. */
  #logOffset = LOG_HEADER_BYTES;
  #pagesInLog: number | undefined;

  constructor(private readonly database: string) {}

  /** Size of the free pages, minus the write-ahead log, which may still use them. */
  reusableBytes(): number {
    this.#file ??= Deno.openSync(this.database);
    const header = viewAt(this.#file, 0, HEADER_BYTES);
    if (header === undefined) return 0;
    // The value 1 means 64 KiB, which does not fit into 16 bits.
    const pageSize = header.getUint16(PAGE_SIZE_AT) === 1 ? 65_536 : header.getUint16(PAGE_SIZE_AT);
    // SQLite does not lock the log file itself, so it can be closed.
    using log = Deno.openSync(`${this.database}-wal`);
    this.#readLog(log);
    const pages = this.#pagesInLog ?? header.getUint32(FREE_PAGES_AT);
    return pages * pageSize - log.statSync().size;
  }

  close(): void {
    this.#file?.close();
  }

  /** Reads the commits since the last call. The first page contains the database header. */
  #readLog(log: Deno.FsFile): void {
    const header = viewAt(log, 0, LOG_HEADER_BYTES);
    const salt = header?.getBigUint64(LOG_SALT_AT) ?? 0n;
    if (salt !== this.#salt) {
      [this.#salt, this.#logOffset, this.#pagesInLog] = [salt, LOG_HEADER_BYTES, undefined];
    }
    if (header === undefined) return;
    const step = FRAME_HEADER_BYTES + header.getUint32(LOG_PAGE_SIZE_AT);
    let newest = this.#pagesInLog;
    for (let at = this.#logOffset;; at += step) {
      const frame = viewAt(log, at, FRAME_HEADER_BYTES + HEADER_BYTES);
      if (frame?.getBigUint64(FRAME_SALT_AT) !== salt) return;
      if (frame.getUint32(0) === 1) newest = frame.getUint32(FRAME_HEADER_BYTES + FREE_PAGES_AT);
      if (frame.getUint32(COMMIT_AT) === 0) continue;
      [this.#logOffset, this.#pagesInLog] = [at + step, newest];
    }
  }
}

/** Returns undefined if the file ends earlier. */
function viewAt(file: Deno.FsFile, at: number, length: number): DataView | undefined {
  const bytes = new Uint8Array(length);
  file.seekSync(at, Deno.SeekMode.Start);
  return file.readSync(bytes) === length ? new DataView(bytes.buffer) : undefined;
}
