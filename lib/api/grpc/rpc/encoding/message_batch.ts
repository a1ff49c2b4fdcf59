/**
 * Sends several messages of a stream in one write. A write costs grpc-js and HTTP/2 about ten
 * microseconds, which is most of the cost of a small message.
 *
 * grpc-js accepts one message per write: it allocates `byteLength` plus five bytes, writes the
 * prefix, and calls the message's `copy`. This `copy` fills that space with the whole batch, in
 * which each message has its own prefix. A unit test verifies that grpc-js still works this way.
 */
import { Buffer } from "node:buffer";

/** Compression flag (0) and length. */
const PREFIX_BYTES = 5;

/** Combines at least one message into what grpc-js treats as a single message. */
export function batchMessages(messages: readonly Buffer[]): Buffer {
  const [first] = messages;
  if (first !== undefined && messages.length === 1) return first;
  const framed = frame(messages);
  const batch = framed.subarray(PREFIX_BYTES);
  batch.copy = (target) => framed.copy(target as Buffer);
  return batch;
}

function frame(messages: readonly Buffer[]): Buffer {
  const byteLength = messages.reduce((sum, { length }) => sum + PREFIX_BYTES + length, 0);
  const framed = Buffer.allocUnsafe(byteLength);
  let offset = 0;
  for (const message of messages) {
    framed.writeUInt8(0, offset);
    framed.writeUInt32BE(message.length, offset + 1);
    message.copy(framed, offset + PREFIX_BYTES);
    offset += PREFIX_BYTES + message.length;
  }
  return framed;
}
