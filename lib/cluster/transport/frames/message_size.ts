import type { Message } from "../../raft/mod.ts";

/** Upper estimates without payloads. */
const MESSAGE_BYTES = 64;
const ENTRY_BYTES = 36;

/** Upper estimate of the encoded size of a message. */
export function maxMessageBytes(message: Message): number {
  switch (message.type) {
    case "append":
      return message.entries.reduce(
        (sum, { data }) => sum + data.length + ENTRY_BYTES,
        MESSAGE_BYTES,
      );
    case "snapshot_chunk":
      return message.snapshot.membership.members.reduce(
        (sum, { address, incarnation }) =>
          // A UTF-16 unit takes up to three bytes in UTF-8.
          sum + MESSAGE_BYTES + 3 * (address.length + incarnation.length),
        2 * MESSAGE_BYTES + 3 * message.snapshot.membership.clusterId.length + message.data.length,
      );
    default:
      return MESSAGE_BYTES;
  }
}

/** Returns an error if the message does not fit into a frame, which is a bug of the sender. */
export function checkMessageSize(message: Message, frameBytes: number): RangeError | undefined {
  const size = maxMessageBytes(message);
  if (size <= frameBytes) return undefined;
  return new RangeError(`${message.type} message is ${size} bytes; the limit is ${frameBytes}`);
}
