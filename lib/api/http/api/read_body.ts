import { Buffer } from "node:buffer";
import type { IncomingMessage } from "node:http";
import {
  type Admission,
  ADMIT_ALL,
  API_LIMITS,
  ConveyorError,
  HTTP_LIMITS,
  messageOf,
  type Timers,
} from "../../../base/mod.ts";

/** Smaller bodies are always read, so that an overloaded node still accepts commands that free memory. */
const UNCHECKED_BYTES = 65_536;
/** Memory for a byte of a body: its chunk, its text, and the parsed value. */
const MEMORY_FACTOR = 4;

/** Reads the JSON bodies of requests, within a limit for all that arrive at the same time. */
export class BodyReader {
  #pendingBytes = 0;

  constructor(private readonly timers: Timers, private readonly admission: Admission = ADMIT_ALL) {}

  /** Fails with ConveyorError `invalid_argument` or `resource_exhausted`. */
  async read(request: IncomingMessage, maxBytes: number): Promise<Record<string, unknown>> {
    const type = request.headers["content-type"] ?? "";
    // Other websites can send a form, but not JSON.
    if (!/^application\/json\b/i.test(type)) {
      throw new ConveyorError("invalid_argument", "header content-type: must be application/json");
    }
    const cancel = this.timers.after(HTTP_LIMITS.bodyMs, () => request.destroy());
    const chunks: Uint8Array[] = [];
    let byteLength = 0;
    try {
      for await (const chunk of request as AsyncIterable<Uint8Array>) {
        byteLength += chunk.length;
        this.#pendingBytes += chunk.length;
        this.#checkSize(byteLength, maxBytes);
        chunks.push(chunk);
      }
    } finally {
      cancel();
      this.#pendingBytes -= byteLength;
    }
    return parseObject(Buffer.concat(chunks).toString());
  }

  #checkSize(byteLength: number, maxBytes: number): void {
    const { pendingBodyBytes } = API_LIMITS;
    if (byteLength > maxBytes) {
      throw new ConveyorError("invalid_argument", `body exceeds the limit of ${maxBytes} bytes`);
    }
    if (this.#pendingBytes > pendingBodyBytes) {
      const message = `the bodies of all current requests exceed ${pendingBodyBytes} bytes`;
      throw new ConveyorError("resource_exhausted", message, 1_000);
    }
    if (byteLength > UNCHECKED_BYTES) this.admission.reserve(0, this.#pendingBytes * MEMORY_FACTOR);
  }
}

function parseObject(text: string): Record<string, unknown> {
  let value: unknown;
  try {
    value = text === "" ? {} : JSON.parse(text);
  } catch (error) {
    throw new ConveyorError("invalid_argument", `body: ${messageOf(error)}`);
  }
  if (typeof value === "object" && value !== null && !Array.isArray(value)) {
    return value as Record<string, unknown>;
  }
  throw new ConveyorError("invalid_argument", "body: must be a JSON object");
}
