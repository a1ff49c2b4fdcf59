/**
 * The frame format: length of the body (4 bytes, big endian), CRC-32 of the body (4 bytes), body.
 * The checksum is necessary because TCP's own has only 16 bits and misses some errors.
 */
import { crc32 } from "node:zlib";
import { dataViewOf } from "../../../base/mod.ts";

export const HEADER_BYTES = 8;

/** Fills in the first `HEADER_BYTES` bytes of `frame`; the body must already follow them. */
export function fillHeader(frame: Uint8Array): Uint8Array {
  const view = dataViewOf(frame);
  view.setUint32(0, frame.length - HEADER_BYTES);
  view.setUint32(4, crc32(frame.subarray(HEADER_BYTES)));
  return frame;
}

/** Why a stream cannot be read further. */
export type FrameError = "oversized" | "checksum";

/**
 * Splits a stream into frames. Allocates memory only for received bytes, not for announced ones.
 */
export class FrameReader {
  /** The start of an incomplete frame. */
  #partial = new Uint8Array(0);
  #partialBytes = 0;

  /**
   * `onBody` receives each body, which is valid only during the call. If it returns false, reading
   * stops.
   */
  constructor(private maxBytes: number, private readonly onBody: (body: Uint8Array) => boolean) {}

  /** Applies from the next frame on. */
  setMaxBytes(maxBytes: number): void {
    this.maxBytes = maxBytes;
  }

  /** Processes the next chunk of the stream. Must not be called again after an error. */
  push(chunk: Uint8Array): FrameError | undefined {
    let at = 0;
    while (at < chunk.length) {
      if (this.#partialBytes === 0) {
        const size = frameSize(chunk, at);
        if (size - HEADER_BYTES > this.maxBytes) return "oversized";
        if (at + size <= chunk.length) {
          const outcome = this.#deliver(chunk.subarray(at, at + size));
          if (outcome !== "continue") return errorOf(outcome);
          at += size;
          continue;
        }
      }
      const outcome = this.#continuePartial(chunk, at);
      if (typeof outcome !== "number") return errorOf(outcome);
      at += outcome;
    }
    return undefined;
  }

  /** Continues an incomplete frame. Returns the number of bytes consumed, or why reading stops. */
  #continuePartial(chunk: Uint8Array, at: number): number | StopReason {
    const neededBytes = this.#partialBytes < HEADER_BYTES
      ? HEADER_BYTES
      : frameSize(this.#partial, 0);
    const taken = Math.min(neededBytes - this.#partialBytes, chunk.length - at);
    this.#reserve(this.#partialBytes + taken, neededBytes);
    this.#partial.set(chunk.subarray(at, at + taken), this.#partialBytes);
    this.#partialBytes += taken;
    if (this.#partialBytes < HEADER_BYTES) return taken;
    const size = frameSize(this.#partial, 0);
    if (size - HEADER_BYTES > this.maxBytes) return "oversized";
    if (this.#partialBytes < size) return taken;
    const frame = this.#partial.subarray(0, size);
    this.#partial = new Uint8Array(0);
    this.#partialBytes = 0;
    const outcome = this.#deliver(frame);
    return outcome === "continue" ? taken : outcome;
  }

  /** Doubles the buffer as needed, up to the size of the frame. */
  #reserve(size: number, limit: number): void {
    if (size <= this.#partial.length) return;
    const grown = new Uint8Array(Math.max(size, Math.min(limit, this.#partial.length * 2)));
    grown.set(this.#partial.subarray(0, this.#partialBytes));
    this.#partial = grown;
  }

  #deliver(frame: Uint8Array): "continue" | StopReason {
    const body = frame.subarray(HEADER_BYTES);
    if (dataViewOf(frame).getUint32(4) !== crc32(body)) return "checksum";
    return this.onBody(body) ? "continue" : "stopped";
  }
}

type StopReason = FrameError | "stopped";

function errorOf(reason: StopReason): FrameError | undefined {
  return reason === "stopped" ? undefined : reason;
}

/** Size of the frame at `at` including its header, or of the header alone if it is incomplete. */
function frameSize(bytes: Uint8Array, at: number): number {
  if (bytes.length - at < HEADER_BYTES) return HEADER_BYTES;
  return HEADER_BYTES + dataViewOf(bytes).getUint32(at);
}
