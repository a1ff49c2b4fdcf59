import assert from "node:assert/strict";
import * as fc from "fast-check";
import { anyMessage } from "../../../../tests/support/network/any_frame.ts";
import { RAFT_LIMITS, TRANSPORT_LIMITS } from "../../../base/mod.ts";
import type { Entry, Message } from "../../raft/mod.ts";
import { loadFrameCodec } from "./frame_codec.ts";
import { HEADER_BYTES } from "./frame_reader.ts";
import { maxMessageBytes } from "./message_size.ts";

const codec = loadFrameCodec();
const sizeOnWire = (message: Message) =>
  codec.encode({ type: "message", message }).length - HEADER_BYTES;

Deno.test("the estimate is never smaller than the encoded message", async () => {
  await fc.assert(
    fc.property(anyMessage, (message) => {
      assert.ok(sizeOnWire(message) <= maxMessageBytes(message));
    }),
    { numRuns: 1_000 },
  );
});

Deno.test("the largest append messages fit into a frame", () => {
  const largest = Number.MAX_SAFE_INTEGER;
  const appendOf = (count: number, size: number): Message => {
    const data = new Uint8Array(size);
    const entry: Entry = { index: largest, term: largest, kind: "command", data };
    const entries = Array.from({ length: count }, () => entry);
    const prev = { index: largest, term: largest };
    return { type: "append", term: largest, prev, entries, commit: largest, round: largest };
  };
  const { messageEntries, messageBytes, entryBytes } = RAFT_LIMITS;
  for (
    const message of [
      appendOf(messageEntries, Math.floor(messageBytes / messageEntries)),
      appendOf(Math.ceil(messageBytes / entryBytes), entryBytes),
    ]
  ) {
    assert.ok(maxMessageBytes(message) <= TRANSPORT_LIMITS.frameBytes);
  }
});
