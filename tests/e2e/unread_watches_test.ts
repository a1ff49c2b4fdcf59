// Watches whose clients stop reading, beside those that read.

import assert from "node:assert/strict";
import { connect, constants } from "node:http2";
import { connect as connectTcp } from "node:net";
import { status as Code } from "@grpc/grpc-js";
import { eventually } from "../support/eventually.ts";
import { PROTOS, type TestNode, withNode } from "../support/nodes.ts";
import { PausableCall } from "../support/pausable_call.ts";
import { registerRequest } from "../support/requests.ts";

const { WatchServices } = PROTOS.registry;
const LOWEST_LIMIT = { env: { CONVEYOR_GRPC__MAX_UNREAD_BYTES: String(2 ** 20) } };
const LABELS = Object.fromEntries(
  Array.from({ length: 15 }, (_, i) => [`label-${i}`, "v".repeat(4_000)]),
);

/** Registers services of 60 KB, and returns their ids. */
async function registerLarge(node: TestNode, count: number): Promise<string[]> {
  const ids = Array.from({ length: count }, (_, i) => `service-${i}`);
  for (const id of ids) {
    await node.register({ ...registerRequest(id), metadata: { labels: LABELS } });
  }
  return ids;
}

function idsOf(events: ReturnType<typeof WatchServices.responseDeserialize>[]): string[] {
  return events.flatMap(({ service }) => service?.identity?.service_id ?? []);
}

function openClient(node: TestNode, initialWindowSize = 65_535) {
  const url = new URL(`http://${node.address}`);
  const socket = connectTcp(Number(url.port), url.hostname);
  const session = connect(url, { createConnection: () => socket, settings: { initialWindowSize } });
  session.on("error", () => {}).on("connect", () => session.setLocalWindowSize(2 ** 30));
  return {
    socket,
    async watch() {
      const call = new PausableCall(session, WatchServices).end({ bookmarks: true });
      await eventually("the watch has its bookmark", () => call.messages.length > 0);
      return call;
    },
    [Symbol.dispose]: () => session.destroy(),
  };
}

Deno.test("watches that pause get every change later, and do not hold up one that reads", () =>
  withNode(async (node) => {
    using client = openClient(node);
    const reading = await client.watch();
    const paused = await Promise.all(Array.from({ length: 32 }, client.watch));
    for (const { stream } of paused) stream.pause();
    const ids = await registerLarge(node, 50);
    for (const call of [reading, paused[0]!]) {
      call.stream.resume();
      await eventually("all changes arrive", () => idsOf(call.messages).length === ids.length);
      assert.deepEqual([idsOf(call.messages), call.trailers], [ids, undefined]);
    }
  }));

Deno.test("a watch that falls too far behind ends with the revision to resume from", () =>
  withNode(async (node) => {
    using client = openClient(node);
    const reading = await client.watch();
    const paused = await client.watch();
    paused.stream.pause();
    const ids = await registerLarge(node, 50);
    paused.stream.resume();
    await eventually("the watch ends", () => paused.stream.readableEnded);
    const revision = paused.messages.at(-1)!.revision;
    assert.equal(Number(paused.trailers?.["grpc-status"]), Code.RESOURCE_EXHAUSTED);
    assert.equal(paused.trailers?.["x-conveyor-resume-revision"], revision);
    const received = idsOf(paused.messages);
    assert.ok(received.length < 10, `${received.length} events were buffered`);

    // The rest and the initial state are each larger than the limit.
    const resumed = node.watch(WatchServices, { start_revision: revision });
    assert.deepEqual(
      [...received, ...idsOf(await resumed.first(ids.length - received.length))],
      ids,
    );
    assert.deepEqual(idsOf(await node.watch(WatchServices, {}).first(ids.length)), ids);
    await eventually("all changes arrive", () => idsOf(reading.messages).length === ids.length);
    assert.equal(reading.trailers, undefined);
  }, LOWEST_LIMIT));

Deno.test("a client with a large window that does not read its connection counts as behind", () =>
  withNode(async (node) => {
    using client = openClient(node, 2 ** 30);
    const calls = await Promise.all(Array.from({ length: 32 }, client.watch));
    client.socket.pause();
    await registerLarge(node, 60);
    client.socket.resume();
    await eventually(
      "the watches end",
      () => calls.every(({ trailers }) => trailers !== undefined),
    );
    for (const { trailers } of calls) {
      assert.equal(Number(trailers?.["grpc-status"]), Code.RESOURCE_EXHAUSTED);
    }
  }, LOWEST_LIMIT));

Deno.test("a stop resets a paused watch with a code that clients retry", () =>
  withNode(async (node) => {
    using client = openClient(node);
    const { stream } = await client.watch();
    stream.pause();
    await registerLarge(node, 10);
    await node.stop();
    await eventually("the stream is reset", () => stream.closed);
    assert.equal(stream.rstCode, constants.NGHTTP2_ENHANCE_YOUR_CALM);
  }));
