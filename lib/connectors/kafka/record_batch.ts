/**
 * Encodes the messages for one partition: https://kafka.apache.org/documentation/#recordbatch. The
 * library makes a dozen buffers of each message, which takes longer than all the rest of a pipeline.
 */
import { Buffer } from "node:buffer";
import type * as Kafka from "@platformatic/kafka";
import { ByteWriter } from "../../formats/schemas/bytes.ts";
import type { MessageParts } from "./message_parts.ts";

export type Compression = keyof typeof Kafka.compressionsAlgorithms;

export type BatchMessage = Pick<MessageParts, "key" | "headers"> & {
  readonly value: Uint8Array | string | null;
  readonly timeMs: number;
};

const HEADER_BYTES = 61;
/** The checksum covers the bytes from here on. */
const ATTRIBUTES_AT = 21;
/** At most, of what stands before the key of a message. */
const PREFIX_BYTES = 24;

/** The messages of a call by their positions, each encoded from its key on. */
export class EncodedMessages {
  readonly #output: ByteWriter;
  readonly #starts: number[] = [];
  readonly #ends: number[] = [];
  readonly #times: number[] = [];

  constructor(expectedBytes: number) {
    this.#output = new ByteWriter(expectedBytes);
  }

  set(position: number, { key, value, headers, timeMs }: BatchMessage): void {
    const output = this.#output;
    this.#starts[position] = output.length;
    writeBytes(output, key);
    if (typeof value !== "string") writeBytes(output, value);
    else {
      const byteCount = Buffer.byteLength(value);
      output.zigzag(byteCount);
      output.text(value, byteCount);
    }
    output.zigzag(headers.length);
    for (const [name, text] of headers) {
      writeBytes(output, name ?? new Uint8Array());
      writeBytes(output, text);
    }
    this.#ends[position] = output.length;
    this.#times[position] = timeMs;
  }

  timeAt(position: number): number {
    return this.#times[position] as number;
  }

  /** The records of a batch, after room for its header. */
  write(positions: readonly number[]): ByteWriter {
    const { buffer, byteOffset } = this.#output.view();
    const sizeAt = (position: number): number => this.#ends[position]! - this.#starts[position]!;
    const output = new ByteWriter(
      positions.reduce((sum, it) => sum + sizeAt(it) + PREFIX_BYTES, HEADER_BYTES),
    );
    output.skip(HEADER_BYTES);
    const firstMs = this.timeAt(positions[0] ?? 0);
    positions.forEach((position, index) => {
      const [size, delayMs] = [sizeAt(position), this.timeAt(position) - firstMs];
      output.zigzag(1 + zigzagSize(delayMs) + zigzagSize(index) + size);
      output.byte(0);
      output.zigzag(delayMs);
      output.zigzag(index);
      output.append(new Uint8Array(buffer, byteOffset + this.#starts[position]!, size));
    });
    return output;
  }
}

/** `positions` is not empty. */
export async function encodeBatch(
  { compressionsAlgorithms, crc32c }: typeof Kafka,
  messages: EncodedMessages,
  positions: readonly number[],
  compression: Compression,
): Promise<Buffer> {
  const firstMs = messages.timeAt(positions[0] ?? 0);
  const output = messages.write(positions);
  const algorithm: Kafka.CompressionAlgorithmSpecification = compressionsAlgorithms[compression];
  const batch = compression === "none" ? output.view() : Buffer.concat([
    output.view().subarray(0, HEADER_BYTES),
    await (algorithm.compress ?? algorithm.compressSync)(output.view(HEADER_BYTES)),
  ]);
  // The first offset, the leader's epoch, the producer's epoch and the first sequence are 0.
  batch.fill(0, 0, HEADER_BYTES);
  batch.writeInt32BE(batch.length - 12, 8);
  batch.writeInt8(2, 16);
  batch.writeInt16BE(algorithm.bitmask, ATTRIBUTES_AT);
  batch.writeInt32BE(positions.length - 1, 23);
  batch.writeBigInt64BE(BigInt(firstMs), 27);
  batch.writeBigInt64BE(
    BigInt(positions.reduce((max, it) => Math.max(max, messages.timeAt(it)), firstMs)),
    35,
  );
  // No producer id.
  batch.writeBigInt64BE(-1n, 43);
  batch.writeInt32BE(positions.length, 57);
  batch.writeUInt32BE(crc32c(batch.subarray(ATTRIBUTES_AT)), 17);
  return batch;
}

function writeBytes(output: ByteWriter, bytes: Uint8Array | null): void {
  output.zigzag(bytes?.length ?? -1);
  if (bytes !== null) output.append(bytes);
}

function zigzagSize(value: number): number {
  let size = 1;
  for (let limit = 64; value >= limit || value < -limit; limit *= 128) size++;
  return size;
}
