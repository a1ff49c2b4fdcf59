import { Buffer, isUtf8 } from "node:buffer";
import { messageOf } from "../../base/mod.ts";
import { encodePosition } from "../../steps/servers/stream_progress.ts";
import { unpackMessage } from "../../formats/message_encoding.ts";
import type { SourceRecord } from "../../steps/step.ts";
import type { Position } from "./position.ts";
import type { Pulled } from "./pull.ts";

/** A message as a record. Few positions are ever needed, so each is encoded on demand. */
export class MessageRecord implements SourceRecord {
  readonly sequence: bigint;
  readonly payload: Uint8Array;
  readonly recordType: string;
  readonly eventTimeMs: number;
  readonly metadata: ReadonlyMap<string, string> | undefined;
  readonly error: string | undefined;
  readonly #timeNs: string;

  constructor(pulled: Pulled, private readonly before: Position) {
    const content = toContent(pulled, before.stream);
    this.#timeNs = pulled.timeNs;
    this.sequence = BigInt(before.base + pulled.sequence);
    this.payload = content.payload;
    this.recordType = content.recordType;
    this.eventTimeMs = content.eventTimeMs;
    this.metadata = content.metadata;
    this.error = content.error;
  }

  get position(): Uint8Array {
    const after = Number(this.sequence) - this.before.base;
    return encodePosition({ ...this.before, after, timeNs: this.#timeNs });
  }
}

type Content = Pick<MessageRecord, "payload" | "recordType" | "eventTimeMs" | "metadata" | "error">;

export function toContent({ message, sequence, timeNs }: Pulled, stream: string): Content {
  let metadata: Content["metadata"];
  let error: string | undefined;
  try {
    const { headers } = message;
    metadata = headers && new Map(Array.from(headers, ([name, all]) => [name, all.join(", ")]));
    if (headers) checkHeaderBytes(message);
  } catch (cause) {
    error = `message ${sequence} of ${stream}: ${messageOf(cause)}; correct its sender`;
  }
  const eventTimeMs = Number(timeNs.slice(0, -6));
  return unpackMessage({
    payload: message.data,
    recordType: message.subject,
    eventTimeMs,
    metadata,
    error,
  });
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
