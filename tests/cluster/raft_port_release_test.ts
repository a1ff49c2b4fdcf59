// Unexpected connections to the Raft port of a running cluster are closed and have no effect.

import assert from "node:assert/strict";
import { type ClusterId, type Incarnation, nodeId, TRANSPORT_LIMITS } from "../../lib/base/mod.ts";
import { type HelloFrame, PROTOCOL_VERSION } from "../../lib/cluster/transport/frames/frame.ts";
import { type ClusterNode, type TestCluster, withCluster } from "../support/cluster.ts";
import { allowedConnections } from "../support/commands.ts";
import { encode, frameOf, RawPeer } from "../support/network/raw_peer.ts";
import { withTimeout } from "../support/until.ts";
import { assertLeaderStays, LONG_ELECTION_TIMEOUT } from "./stable_leader.ts";
import { type Load, withLoad } from "./load/load.ts";

const CONNECTIONS = 1_000;

/** Concurrent connection attempts; below the accept backlog of all systems. */
const CONCURRENT_DIALS = 50;

/** The node logs rejected connections at most this often per reason. */
const SECONDS_PER_LOG_LINE = 10;

/** The node closes a connection immediately after these bytes. */
const HTTP_REQUEST = text("GET / HTTP/1.1\r\nHost: node\r\n\r\n");

/** Sends bytes and waits until the node closes the connection. */
async function sendAndWaitForClose(
  { addresses }: ClusterNode,
  bytes: Uint8Array,
): Promise<RawPeer> {
  const raw = await RawPeer.dial(addresses.raft);
  await raw.write(bytes);
  await withTimeout("the node closes the connection", raw.closed());
  return raw;
}

function text(value: string): Uint8Array {
  return new TextEncoder().encode(value);
}

async function dialAll(node: ClusterNode): Promise<readonly RawPeer[]> {
  const dialled: RawPeer[] = [];
  const count = await allowedConnections(CONNECTIONS);
  while (dialled.length < count) {
    const batch = Array.from({ length: CONCURRENT_DIALS }, () => RawPeer.dial(node.addresses.raft));
    dialled.push(...await Promise.all(batch));
    // The node accepts connections in order, so this waits until it has accepted the batch.
    await sendAndWaitForClose(node, HTTP_REQUEST);
  }
  return dialled;
}

function noise(bytes: number): Uint8Array {
  return Uint8Array.from({ length: bytes }, () => Math.random() * 256);
}

function hello(clusterId: string, version = PROTOCOL_VERSION): HelloFrame {
  const own = {
    clusterId: clusterId as ClusterId,
    nodeId: nodeId(2),
    incarnation: "0123456789abcdef" as Incarnation,
  };
  const peer = { nodeId: nodeId(1), incarnation: "fedcba9876543210" as Incarnation };
  return { type: "hello", version, purpose: { type: "member", own, address: "127.0.0.1:1", peer } };
}

/** Registers a test that must not affect the cluster. */
function testPort(
  name: string,
  body: (nodes: readonly ClusterNode[], load: Load, cluster: TestCluster) => Promise<void>,
): void {
  Deno.test(
    name,
    () =>
      withCluster({ env: LONG_ELECTION_TIMEOUT }, (cluster) =>
        withLoad(cluster, async (load) => {
          const began = performance.now();
          await assertLeaderStays(cluster, async () => {
            await body(cluster.nodes, load, cluster);
            await load.waitForWrites(20);
          });
          const seconds = (performance.now() - began) / 1_000;
          for (const { process } of cluster.nodes) {
            assert.deepEqual(process.log.filter(({ level }) => level === "error"), []);
            // The log is rate-limited.
            const logged = process.log.filter(({ message }) => /connection refused/.test(message));
            const reasons = new Set(logged.map(({ message }) => message)).size;
            const limit = reasons * (2 + seconds / SECONDS_PER_LOG_LINE);
            assert.ok(
              reasons > 0 && logged.length < limit,
              `${logged.length} lines, the limit is ${limit}`,
            );
            assert.ok(
              logged.every(({ from }) => from === "127.0.0.1"),
              "the log shows the source address",
            );
          }
        })),
  );
}

testPort("closes connections with invalid, foreign or no data", async (nodes) => {
  const silentSince = performance.now();
  const silent = await Promise.all(nodes.map(({ addresses }) => RawPeer.dial(addresses.raft)));
  const closed = silent.map((peer) => peer.closed().then(() => performance.now() - silentSince));
  for (const node of nodes) {
    await sendAndWaitForClose(node, HTTP_REQUEST);
    await sendAndWaitForClose(node, noise(100_000));
    // A frame with a length of 2 GiB, and one with a valid checksum but an invalid body.
    await sendAndWaitForClose(node, Uint8Array.of(0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 0, 1, 2, 3));
    await sendAndWaitForClose(node, frameOf(noise(500)));
    await sendAndWaitForClose(
      node,
      encode({ type: "request", id: 1, data: noise(10), more: false }),
    );
    const { cluster_id = "" } = await node.status() ?? {};
    const foreign = await sendAndWaitForClose(node, encode(hello("another-cluster")));
    assert.match(JSON.stringify(await foreign.frames.next()), /"reason":"cluster"/);
    for (const version of [PROTOCOL_VERSION - 1, PROTOCOL_VERSION + 1]) {
      const other = await sendAndWaitForClose(node, encode(hello(cluster_id, version)));
      assert.match(
        JSON.stringify(await other.frames.next()),
        /run the same version of the program on all nodes/,
      );
    }
    const impostor = await sendAndWaitForClose(node, encode(hello(cluster_id)));
    assert.match(JSON.stringify(await impostor.frames.next()), /"type":"refusal"/);
  }
  for (const waited of await withTimeout("silent connections are closed", Promise.all(closed))) {
    // Timers of two processes can differ.
    assert.ok(waited > TRANSPORT_LIMITS.helloMs - 500, `closed after ${waited} ms`);
  }
});

testPort("closes 1,000 short connections and 1,000 idle ones", async (nodes) => {
  const [node] = nodes;
  for (const raw of await dialAll(node!)) raw.close();
  const idle = await dialAll(node!);
  let open = idle.length;
  const closed = idle.map(async (raw) => {
    // If the system has dropped a connection from its backlog, the client notices only when it writes.
    await raw.write(text("?"));
    await raw.closed();
    open--;
  });
  await withTimeout("all connections are closed", Promise.all(closed), {
    state: () => `${open} are open`,
  });
  for (const other of nodes.slice(1)) await sendAndWaitForClose(other, text("hello?"));
  await sendAndWaitForClose(node!, text("hello?"));
});
