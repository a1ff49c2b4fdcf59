import { crc32 } from "node:zlib";
import { DamagedDataError, dataViewOf } from "../../../base/mod.ts";
import { PRIVATE_FILE_MODE } from "../../../base/private_files/mod.ts";

/** A slot contains a sequence number (8 bytes), the body, and a checksum (4 bytes). */
const SEQUENCE_BYTES = 8;
const CHECKSUM_BYTES = 4;

/**
 * A small value in its own file, for frequent updates. Two slots are written alternately, each with
 * a checksum, so a torn write leaves the other slot intact. Writes are not synced: they survive a
 * crash of the process, but a power failure may restore an older value.
 */
export class SlotFile {
  readonly #file: Deno.FsFile;
  readonly #slotBytes: number;
  #sequence = 0;
  /** The last value written before the file was opened; undefined if there is none. */
  readonly latest: Uint8Array | undefined;

  /** Creates the file if necessary. Throws FatalError if both slots are damaged. */
  constructor(path: string, bodyBytes: number) {
    this.#slotBytes = SEQUENCE_BYTES + bodyBytes + CHECKSUM_BYTES;
    this.#file = Deno.openSync(path, {
      read: true,
      write: true,
      create: true,
      mode: PRIVATE_FILE_MODE,
    });
    try {
      this.latest = this.#readNewest(path);
    } catch (error) {
      this.#file.close();
      throw error;
    }
  }

  write(body: Uint8Array): void {
    const slot = new Uint8Array(this.#slotBytes);
    const view = new DataView(slot.buffer);
    const checksumAt = this.#slotBytes - CHECKSUM_BYTES;
    view.setFloat64(0, ++this.#sequence);
    slot.set(body, SEQUENCE_BYTES);
    view.setUint32(checksumAt, crc32(slot.subarray(0, checksumAt)));
    this.#file.seekSync((this.#sequence % 2) * this.#slotBytes, Deno.SeekMode.Start);
    this.#file.writeSync(slot);
  }

  sync(): void {
    this.#file.syncDataSync();
  }

  close(): void {
    this.sync();
    this.#file.close();
  }

  /** Ignores empty and damaged slots. A crash can damage only one of them. */
  #readNewest(path: string): Uint8Array | undefined {
    const bytes = new Uint8Array(2 * this.#slotBytes);
    this.#file.readSync(bytes);
    const written = [bytes.subarray(0, this.#slotBytes), bytes.subarray(this.#slotBytes)]
      .filter((slot) => slot.some((byte) => byte !== 0));
    let newest: Uint8Array | undefined;
    for (const slot of written) {
      const sequence = this.#sequenceOf(slot);
      if (sequence === undefined || sequence <= this.#sequence) continue;
      this.#sequence = sequence;
      newest = slot.subarray(SEQUENCE_BYTES, -CHECKSUM_BYTES);
    }
    if (newest === undefined && written.length === 2) {
      throw new DamagedDataError(`${path} is damaged: replace the node, or restore a backup`);
    }
    return newest;
  }

  #sequenceOf(slot: Uint8Array): number | undefined {
    const view = dataViewOf(slot);
    const checksumAt = slot.length - CHECKSUM_BYTES;
    const isIntact = crc32(slot.subarray(0, checksumAt)) === view.getUint32(checksumAt);
    return isIntact ? view.getFloat64(0) : undefined;
  }
}
