import assert from "node:assert/strict";
import * as fc from "fast-check";
import { anyFrame, anyMessage } from "../../../../tests/support/network/any_frame.ts";
import {
  type ClusterId,
  ConveyorError,
  type ErrorCode,
  type Incarnation,
  type NodeId,
} from "../../../base/mod.ts";
import { type Frame, PROTOCOL_VERSION } from "./frame.ts";
import { loadFrameCodec } from "./frame_codec.ts";
import { HEADER_BYTES } from "./frame_reader.ts";
import { FormatError } from "./wire_values.ts";

const codec = loadFrameCodec();
const bodyOf = (frame: Frame) => codec.encode(frame).slice(HEADER_BYTES);
const roundTrip = (frame: Frame) => codec.decode(bodyOf(frame));

const helloOf = (id: NodeId): Frame => {
  const own = { clusterId: "c" as ClusterId, nodeId: id, incarnation: "i" as Incarnation };
  const purpose = { type: "member", own, address: "10.0.0.1:50052", peer: own } as const;
  return { type: "hello", version: PROTOCOL_VERSION, purpose };
};

/** A frame body as raw protobuf: tags and varints. */
const raw = (...bytes: number[]) => Uint8Array.from(bytes);

Deno.test("a decoded frame equals the original", async () => {
  await fc.assert(
    fc.property(anyFrame, (frame) => assert.deepEqual(roundTrip(frame), frame)),
    { numRuns: 500 },
  );
});

Deno.test("a decoded message equals the original", async () => {
  await fc.assert(
    fc.property(anyMessage, (message) => {
      assert.deepEqual(roundTrip({ type: "message", message }), { type: "message", message });
    }),
    { numRuns: 1_000 },
  );
});

Deno.test("all error codes are encoded", () => {
  const codes: Record<ErrorCode, true> = {
    invalid_argument: true,
    unauthenticated: true,
    permission_denied: true,
    not_found: true,
    already_exists: true,
    aborted: true,
    failed_precondition: true,
    resource_exhausted: true,
    out_of_range: true,
    unavailable: true,
    outcome_unknown: true,
    deadline_exceeded: true,
    cancelled: true,
    data_loss: true,
    unimplemented: true,
    internal: true,
  };
  for (const code of Object.keys(codes) as ErrorCode[]) {
    const frame = roundTrip({ type: "failure", id: 1, error: new ConveyorError(code, "why", 7) });
    assert.ok(frame.type === "failure");
    const { error } = frame;
    assert.deepEqual([error.code, error.message, error.retryAfterMs], [code, "why", 7]);
  }
});

Deno.test("of a hello in another version, only the version is decoded", () => {
  const frame = roundTrip({ type: "hello", version: 99, purpose: undefined });
  assert.deepEqual(frame, { type: "hello", version: 99, purpose: undefined });
});

Deno.test("a hello with a wrong magic number is rejected", () => {
  const bytes = bodyOf({ type: "hello", version: 99, purpose: undefined });
  // Frame.hello is field 1, Hello.magic its first field: tag, length, tag, then four bytes.
  bytes[3]! ^= 1;
  assert.throws(() => codec.decode(bytes), FormatError);
});

Deno.test("an invalid frame throws FormatError", () => {
  const bad: [string, Uint8Array][] = [
    ["empty body", raw()],
    ["unknown kind of frame", raw(0xfa, 0x01, 0)],
    ["message without a kind", raw(0x22, 0)],
    ["heartbeat with a number above 2^53", raw(0x22, 11, 0x42, 9, 8, ...Array(7).fill(128), 16)],
    ["append without prev", raw(0x22, 4, 0x2a, 2, 8, 1)],
    ["entry without a kind", raw(0x22, 8, 0x2a, 6, 0x12, 0, 0x1a, 2, 8, 1)],
    ["entry of an unknown kind", raw(0x22, 8, 0x2a, 6, 0x12, 0, 0x1a, 2, 0x18, 9)],
    ["failure with an unknown code", raw(0x3a, 2, 0x10, 99)],
    ["empty hello", raw(0x0a, 0)],
    ["hello of node 0", bodyOf(helloOf(0 as NodeId))],
    ["endless varint", raw(0x42, 11, 8, ...Array.from({ length: 10 }, () => 255))],
    ["length beyond the end", raw(0x2a, 127, 1)],
  ];
  for (const [what, bytes] of bad) {
    assert.throws(() => codec.decode(bytes), FormatError, what);
  }
});

Deno.test("random input is either decoded or throws FormatError", async () => {
  const garbage = fc.oneof(
    fc.uint8Array({ maxLength: 200 }),
    // Almost valid: a frame with some bytes changed or cut off.
    fc.tuple(anyFrame, fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 4 }), fc.nat())
      .map(([frame, changes, end]) => {
        const bytes = bodyOf(frame);
        for (const [at, value] of changes) if (bytes.length > 0) bytes[at % bytes.length] = value;
        return bytes.subarray(0, end % 3 === 0 ? end % (bytes.length + 1) : bytes.length);
      }),
  );
  await fc.assert(
    fc.property(garbage, (bytes) => {
      try {
        assert.equal(typeof codec.decode(bytes).type, "string");
      } catch (error) {
        assert.ok(error instanceof FormatError, String(error));
      }
    }),
    { numRuns: 3_000 },
  );
});

Deno.test("a decoded frame does not share memory with the input", async () => {
  await fc.assert(fc.property(anyFrame, (frame) => {
    const bytes = bodyOf(frame);
    const decoded = codec.decode(bytes);
    bytes.fill(0xff);
    assert.deepEqual(decoded, frame);
  }));
});
