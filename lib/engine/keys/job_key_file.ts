/**
 * The keys of one `dedupe` stage: a line with the format, then blocks that are only appended. A block has
 * its length and its CRC-32, then entries of a key and a time. Losing a block lets duplicates pass, and
 * loses no record.
 */
import { Buffer } from "node:buffer";
import { type FileHandle, open } from "node:fs/promises";
import { crc32 } from "node:zlib";
import type { Millis } from "../../base/mod.ts";
import { KEY_BYTES, PermanentError } from "../../steps/mod.ts";
import { saveFile } from "../../cluster/storage/mod.ts";

const FORMAT = 1;
const HEAD = Buffer.from(`conveyor dedupe keys ${FORMAT}\n`);
const BLOCK_HEAD_BYTES = 8;
const ENTRY_BYTES = KEY_BYTES + 8;
const BLOCK_ENTRIES = 4_096;

export function encodeEntry(key: Uint8Array, seenAt: Millis): Buffer {
  const entry = Buffer.allocUnsafe(ENTRY_BYTES);
  entry.set(key);
  entry.writeDoubleLE(seenAt, KEY_BYTES);
  return entry;
}

export class KeyFile {
  constructor(readonly path: string) {}

  /**
   * As `KeptKeys.load`; it must come before `append`. Returns false if a part was damaged, and is removed.
   * Throws PermanentError for a newer format.
   */
  async load(sinceMs: Millis, take: (key: Uint8Array, seenAt: Millis) => void): Promise<boolean> {
    let liveCount = 0;
    let expiredCount = 0;
    let isIntact = true;
    for await (const entries of this.#read(() => isIntact = false)) {
      for (const entry of entries) {
        if (timeOf(entry) <= sinceMs) expiredCount++;
        else {
          liveCount++;
          take(entry.subarray(0, KEY_BYTES), timeOf(entry));
        }
      }
    }
    if (!isIntact || expiredCount >= liveCount) await saveFile(this.path, this.#compact(sinceMs));
    return isIntact;
  }

  async append(entries: readonly Buffer[]): Promise<void> {
    const file = await open(this.path, "a", 0o600);
    try {
      await file.appendFile(Buffer.concat([...toBlocks(entries)]));
      await file.datasync();
    } finally {
      await file.close();
    }
  }

  async *#compact(sinceMs: Millis): AsyncGenerator<Uint8Array> {
    yield HEAD;
    for await (const entries of this.#read(() => {})) {
      yield* toBlocks(entries.filter((entry) => timeOf(entry) > sinceMs));
    }
  }

  /** The entries of each block, up to the first damaged one. */
  async *#read(onDamage: () => void): AsyncGenerator<Buffer[]> {
    const file = await open(this.path, "r").catch((error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOENT") throw error;
    });
    if (file === undefined) return;
    try {
      const head = await readNext(file, HEAD.length);
      const format = Number(/^conveyor dedupe keys (\d+)/.exec(head.toString())?.[1]);
      if (format > FORMAT) {
        throw new PermanentError(
          `${this.path} has format ${format}, and this version reads ${FORMAT}; use the newer version`,
        );
      }
      if (!head.equals(HEAD)) return onDamage();
      for (let block; (block = await readNext(file, BLOCK_HEAD_BYTES)).length > 0;) {
        const length = block.length === BLOCK_HEAD_BYTES ? block.readUInt32LE(0) : 0;
        if (length === 0 || length > BLOCK_ENTRIES * ENTRY_BYTES) return onDamage();
        const body = await readNext(file, length);
        if (body.length < length || crc32(body) !== block.readUInt32LE(4)) return onDamage();
        yield Array.from(
          { length: length / ENTRY_BYTES },
          (_, i) => body.subarray(i * ENTRY_BYTES, (i + 1) * ENTRY_BYTES),
        );
      }
    } finally {
      await file.close();
    }
  }
}

function* toBlocks(entries: readonly Buffer[]): Generator<Buffer> {
  for (let at = 0; at < entries.length; at += BLOCK_ENTRIES) {
    const body = Buffer.concat(entries.slice(at, at + BLOCK_ENTRIES));
    const head = Buffer.alloc(BLOCK_HEAD_BYTES);
    head.writeUInt32LE(body.length, 0);
    head.writeUInt32LE(crc32(body), 4);
    yield Buffer.concat([head, body]);
  }
}

function timeOf(entry: Buffer): Millis {
  return entry.readDoubleLE(KEY_BYTES);
}

/** Shorter only at the end of the file. */
async function readNext(file: FileHandle, count: number): Promise<Buffer> {
  const bytes = Buffer.alloc(count);
  let length = 0;
  while (length < count) {
    const { bytesRead } = await file.read(bytes, length, count - length, null);
    if (bytesRead === 0) break;
    length += bytesRead;
  }
  return bytes.subarray(0, length);
}
