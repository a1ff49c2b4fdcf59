import { Buffer, isUtf8 } from "node:buffer";
import { messageOf } from "../../base/mod.ts";
import { encodePosition } from "../../steps/servers/stream_progress.ts";
import type { SourceRecord } from "../../steps/step.ts";
import type { Position } from "./position.ts";
import type { Pulled } from "./puller.ts";

/** A message as a record. Few positions are ever needed, so each is encoded on demand. */
export class MessageRecord implements SourceRecord {
  readonly sequence: bigint;
  readonly payload: Uint8Array;
  readonly recordType: string;
  readonly eventTimeMs: number;
  readonly metadata: ReadonlyMap<string, string> | undefined;
  readonly error: string | undefined;
  readonly #before: Position;
  readonly #timeNs: string;

  constructor({ message, sequence, timeNs }: Pulled, before: Position) {
    this.#before = before;
    this.#timeNs = timeNs;
    this.sequence = BigInt(before.base + sequence);
    this.payload = message.data;
    this.recordType = message.subject;
    this.eventTimeMs = Number(timeNs.slice(0, -6));
    try {
      const { headers } = message;
      this.metadata = headers &&
        new Map(Array.from(headers, ([name, values]) => [name, values.join(", ")]));
      if (headers) checkHeaderBytes(message);
    } catch (error) {
      this.error = `message ${sequence} of ${before.stream}: ${
        messageOf(error)
      }; correct its sender`;
    }
  }

  get position(): Uint8Array {
    const after = Number(this.sequence) - this.#before.base;
    return encodePosition({ ...this.#before, after, timeNs: this.#timeNs });
  }
}

/** The client replaces bytes that are not UTF-8, and has the original ones only in a field of its own. */
function checkHeaderBytes(message: Pulled["message"]): void {
  const whole: Uint8Array = Reflect.get(message, "_rdata");
  const bytes = whole.subarray(0, whole.length - message.data.length);
  if (isUtf8(bytes)) return;
  const lines = Buffer.from(bytes).toString("latin1").split("\r\n");
  const shown = lines.filter((line) => !isUtf8(Buffer.from(line, "latin1"))).join(", ")
    .replaceAll(/[\x80-\xff]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16)}`);
  throw new Error(`a header is not UTF-8 (${shown})`);
}
