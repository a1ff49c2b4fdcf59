import { Buffer } from "node:buffer";
import { constants, deflateRawSync } from "node:zlib";

/** Begins a gzip stream of compressed events. It needs no end: the connection is closed first. */
export const GZIP_HEADER = new Uint8Array([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff]);

/** Higher levels cost more time, and hardly save bytes of repetitive JSON. */
const LEVEL = 2;

/** A server-sent event, encoded once for all clients that get it. */
export class ServerEvent {
  #plain: Uint8Array | undefined;
  #compressed: Uint8Array | undefined;

  constructor(readonly text: string) {}

  /** `data` is JSON. */
  static withData(data: string): ServerEvent {
    return new ServerEvent(`data: ${data}\n\n`);
  }

  get plain(): Uint8Array {
    return this.#plain ??= Buffer.from(this.text);
  }

  /** A part of a gzip stream that can follow any other part, since it refers to none. */
  get compressed(): Uint8Array {
    return this.#compressed ??= deflateRawSync(this.plain, {
      level: LEVEL,
      finishFlush: constants.Z_SYNC_FLUSH,
    });
  }
}
