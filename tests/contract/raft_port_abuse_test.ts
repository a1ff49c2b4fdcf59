// Unexpected connections to the Raft port are closed and counted. Members are not affected.

import assert from "node:assert/strict";
import * as fc from "fast-check";
import { nodeId, TRANSPORT_LIMITS, type TransportLimits } from "../../lib/base/mod.ts";
import type { Incarnation } from "../../lib/base/mod.ts";
import type { RejectReason } from "../../lib/cluster/transport/mod.ts";
import { encode, frameOf, helloTo, RawPeer } from "../support/network/raw_peer.ts";
import {
  Inbox,
  tcpTransports,
  type TransportNode,
  TransportNodes,
} from "../support/network/transports.ts";
import { withTimeout } from "../support/until.ts";
import { setTimeout as sleep } from "node:timers/promises";

/** Long enough for slow machines. */
const LIMITS = { helloMs: 60_000, lingerMs: 50 };
const SHORT_HELLO = { helloMs: 1_000 };

const text = (value: string): Uint8Array => new TextEncoder().encode(value);

/** Runs `run` with nodes 1 and 2 of a cluster. The test plays node 3. */
async function withCluster(
  run: (one: TransportNode, two: TransportNode) => Promise<void>,
  limits: Partial<TransportLimits> = {},
): Promise<void> {
  const lab = new TransportNodes(tcpTransports({ ...LIMITS, ...limits }));
  try {
    const one = await lab.node({ id: 1 });
    const two = await lab.node({ id: 2 });
    const three = { ...two.member, ...MEMBER, address: "127.0.0.1:9" };
    for (const node of [one, two]) node.join([one.member, two.member, three]);
    await one.ask(two.id, text("before"));
    await two.ask(one.id, text("before"));
    await withTimeout("the test", run(one, two));
    // `request` fails if the connection was closed.
    assert.deepEqual(await one.transport.request(two.id, text("after")), text("after"));
    assert.deepEqual(await two.transport.request(one.id, text("after")), text("after"));
    assert.deepEqual([one.failures.items, two.failures.items], [[], []]);
  } finally {
    await lab.close();
  }
}

/** The identity of the member that the test plays. */
const MEMBER = { id: nodeId(3), incarnation: "inc-3" as Incarnation };

/** Checks that a connection with these bytes is closed for `reason`. */
async function assertClosed(bytes: Uint8Array, reason: RejectReason): Promise<void> {
  await withCluster(async (one) => {
    const raw = await RawPeer.dial(one.port.address);
    await raw.write(bytes);
    await raw.closed();
    assert.equal(await one.rejections.next(), reason);
    assert.deepEqual(one.rejections.items, []);
  });
}

/** Opens a connection of node 3. */
async function connectMember(of: TransportNode): Promise<RawPeer> {
  const raw = await RawPeer.dial(of.port.address);
  await raw.send(helloTo(of, MEMBER));
  assert.equal((await raw.read()).type, "welcome");
  return raw;
}

/** Checks that the connection of a member is closed for `reason` after these bytes. */
async function assertMemberClosed(bytes: Uint8Array, reason: RejectReason): Promise<void> {
  await withCluster(async (one) => {
    const raw = await connectMember(one);
    await raw.write(bytes);
    await raw.closed();
    assert.equal(await one.rejections.next(), reason);
  });
}

const INVALID_HELLOS: readonly [string, Uint8Array, RejectReason][] = [
  ["an HTTP request", text("GET / HTTP/1.1\r\nHost: node\r\n\r\n"), "oversized"],
  ["a TLS handshake", Uint8Array.of(0x16, 3, 1, 0, 200, 1, 0, 0, 196, 3, 3), "oversized"],
  ["an HTTP/2 preface", text("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), "oversized"],
  ["a frame above the size limit of a hello", frameOf(new Uint8Array(65_537)), "oversized"],
  ["a frame with a wrong checksum", frameOf(text("hello")).fill(9, 4, 8), "checksum"],
  ["a frame without valid protobuf", frameOf(new Uint8Array(20).fill(255)), "garbage"],
  ["an empty frame", frameOf(new Uint8Array(0)), "garbage"],
  ["a frame other than hello", encode({ type: "ping" }), "garbage"],
  [
    "a request before hello",
    encode({ type: "request", id: 1, data: text("x"), more: false }),
    "garbage",
  ],
  ["a hello of another protocol", frameOf(Uint8Array.of(0x0a, 5, 0x0d, 1, 2, 3, 4)), "garbage"],
];

for (const [what, bytes, reason] of INVALID_HELLOS) {
  Deno.test(`a connection that starts with ${what} is closed: ${reason}`, () =>
    assertClosed(bytes, reason));
}

Deno.test("connections with random bytes are closed", async () => {
  await withCluster(async (one) => {
    for (
      const garbage of await fc.sample(fc.uint8Array({ minLength: 16, maxLength: 9_000 }), {
        numRuns: 60,
      })
    ) {
      const raw = await RawPeer.dial(one.port.address);
      await raw.write(garbage);
      await raw.closed();
      await one.rejections.next();
    }
  }, { helloMs: 30 });
});

Deno.test("a connection without a hello is closed after a timeout", async () => {
  assert.equal(TRANSPORT_LIMITS.helloMs, 5_000);
  await withCluster(async (one) => {
    const began = performance.now();
    const raw = await RawPeer.dial(one.port.address);
    await raw.closed();
    assert.ok(performance.now() - began >= SHORT_HELLO.helloMs - 1);
    assert.equal(await one.rejections.next(), "silent");
  }, SHORT_HELLO);
});

Deno.test("a connection with a slow hello is closed after the same timeout", async () => {
  await withCluster(async (one) => {
    const raw = await RawPeer.dial(one.port.address);
    const closed = raw.closed();
    let isClosed = false;
    closed.then(() => isClosed = true);
    for (const byte of encode(helloTo(one, MEMBER))) {
      await raw.write(Uint8Array.of(byte));
      await sleep(SHORT_HELLO.helloMs / 20);
      if (isClosed) break;
    }
    await closed;
    assert.equal(await one.rejections.next(), "silent");
  }, SHORT_HELLO);
});

Deno.test("port scans have no effect", async () => {
  await withCluster(async (one) => {
    for (let i = 0; i < 50; i++) (await RawPeer.dial(one.port.address)).close();
    const half = await RawPeer.dial(one.port.address);
    await half.closeWrite();
    await half.closed();
    const reasons = await one.rejections.until((all) => all.length === 51);
    assert.deepEqual([...new Set(reasons)], ["ended"]);
  });
});

Deno.test("a member can connect despite hundreds of silent connections", async () => {
  await withCluster(async (one) => {
    const silent = await Promise.all(
      Array.from({ length: 300 }, () => RawPeer.dial(one.port.address)),
    );
    const reasons = await one.rejections.until((all) => all.length >= 300 - 64);
    assert.deepEqual([...new Set(reasons)], ["crowded"]);
    const raw = await connectMember(one);
    raw.close();
    for (const raw of silent) raw.close();
  });
});

for (const version of [0, 2]) {
  Deno.test(`a node with protocol version ${version} is refused`, async () => {
    await withCluster(async (one) => {
      const raw = await RawPeer.dial(one.port.address);
      await raw.send(helloTo(one, MEMBER, { version }));
      const frame = await raw.read();
      assert.ok(frame.type === "refusal");
      assert.equal(frame.refusal.reason, "version");
      assert.match(frame.refusal.message, /run the same version of the program on all nodes/);
      await raw.closed();
      assert.equal(await one.rejections.next(), "version");
    });
  });
}

Deno.test("a member of another cluster is refused", async () => {
  await withCluster(async (one) => {
    const raw = await RawPeer.dial(one.port.address);
    await raw.send(helloTo(one, MEMBER, { clusterId: "other" }));
    const frame = await raw.read();
    assert.ok(frame.type === "refusal" && frame.refusal.reason === "cluster");
    assert.match(
      frame.refusal.message,
      /now forms a separate cluster/,
      "the hello was for this node",
    );
    await raw.closed();
    assert.equal(await one.rejections.next(), "cluster");
  });
});

Deno.test("a node that has not joined a cluster refuses members", async () => {
  const lab = new TransportNodes(tcpTransports(LIMITS));
  const alone = await lab.node({ id: 1 });
  const raw = await RawPeer.dial(alone.port.address);
  await raw.send(helloTo(alone, MEMBER));
  const frame = await raw.read();
  assert.ok(frame.type === "refusal" && frame.refusal.reason === "not_ready");
  assert.equal(frame.refusal.message, "node 1 is starting or stopping");
  await raw.closed();
  await lab.close();
});

const INVALID_FRAMES: readonly [string, Uint8Array, RejectReason][] = [
  ["a frame above the size limit", Uint8Array.of(0, 32, 0, 1, 0, 0, 0, 0), "oversized"],
  ["a damaged frame", encode({ type: "ping" }).fill(7, 4, 8), "checksum"],
  ["a frame without valid protobuf", frameOf(new Uint8Array(9).fill(255)), "garbage"],
  ["an empty message", frameOf(Uint8Array.of(0x22, 0)), "garbage"],
  [
    "an answer without a request",
    encode({ type: "answer", id: 1, data: text("x"), more: false }),
    "garbage",
  ],
];

for (const [what, bytes, reason] of INVALID_FRAMES) {
  Deno.test(`the connection of a member that sends ${what} is closed: ${reason}`, () =>
    assertMemberClosed(bytes, reason));
}

Deno.test("a member that reuses a request id is disconnected", async () => {
  await withCluster(async (one) => {
    one.answer = () => new Promise(() => {});
    const raw = await connectMember(one);
    await raw.send({ type: "request", id: 7, data: text("x"), more: false });
    await raw.send({ type: "request", id: 7, data: text("x"), more: false });
    await raw.closed();
    assert.equal(await one.rejections.next(), "garbage");
    one.answer = (request) => Promise.resolve(request);
  });
});

Deno.test("a member with too many requests is disconnected, and its requests are aborted", async () => {
  await withCluster(async (one) => {
    const aborted = new Inbox<void>();
    one.answer = (_request, signal) => {
      signal.addEventListener("abort", () => aborted.push());
      return new Promise(() => {});
    };
    const raw = await connectMember(one);
    for (let id = 1; id <= 9; id++) {
      await raw.send({ type: "request", id, data: text("x"), more: false });
    }
    await raw.closed();
    assert.equal(await one.rejections.next(), "garbage");
    await aborted.until((all) => all.length === 8);
    one.answer = (request) => Promise.resolve(request);
  }, { pendingRequests: 8 });
});

Deno.test("a request above the size limit ends the connection", async () => {
  await withCluster(async (one) => {
    const raw = await connectMember(one);
    const piece = encode({ type: "request", id: 1, data: new Uint8Array(60_000), more: true });
    for (let i = 0; i < 5; i++) await raw.write(piece);
    await raw.closed();
    assert.equal(await one.rejections.next(), "oversized");
  }, { requestBytes: 200_000 });
});

Deno.test("a member that does not read its responses is disconnected", async () => {
  const answer = new Uint8Array(1_000_000);
  await withCluster(async (one, two) => {
    one.answer = (_request, _signal, from) =>
      Promise.resolve(from === two.id ? text("after") : answer);
    const raw = await connectMember(one);
    for (let id = 1; id <= 200; id++) {
      await raw.send({ type: "request", id, data: text("x"), more: false });
    }
    assert.deepEqual(await two.transport.request(one.id, text("x")), text("after"));
    // Only the responses in the buffers of the operating system arrive.
    await raw.closed();
    const bytes = raw.frames.items.reduce(
      (sum, frame) => sum + (frame.type === "answer" ? frame.data.length : 0),
      0,
    );
    assert.ok(bytes < 100_000_000, `${bytes} bytes of answers`);
  }, { pendingRequestBytes: 8_000_000 });
});

Deno.test("a new connection of a member replaces the old one", async () => {
  await withCluster(async (one) => {
    const older = await connectMember(one);
    const newer = await connectMember(one);
    await older.closed();
    await newer.send({ type: "request", id: 1, data: text("x"), more: false });
    const isAnswer = (frame: { type: string }) => frame.type === "answer";
    while (!isAnswer(await newer.read()));
    newer.close();
  });
});
