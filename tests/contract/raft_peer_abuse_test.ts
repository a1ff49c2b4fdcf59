// Peers that break the protocol on outgoing connections. Memory stays bounded and other peers are not
// delayed.

import assert from "node:assert/strict";
import { nodeId, type TransportLimits } from "../../lib/base/mod.ts";
import type { Clock, ClusterId, Incarnation, Timers } from "../../lib/base/mod.ts";
import { systemClock, systemTimers } from "../../lib/base/system.ts";
import { yieldToIo } from "../../lib/base/wait.ts";
import type { Member, Message } from "../../lib/cluster/raft/mod.ts";
import type { Frame, MemberIdentity } from "../../lib/cluster/transport/frames/frame.ts";
import { plainSockets } from "../../lib/cluster/transport/mod.ts";
import { eventually } from "../support/eventually.ts";
import { RawListener, type RawPeer } from "../support/network/raw_peer.ts";
import {
  CLUSTER,
  tcpTransports,
  type TransportNode,
  TransportNodes,
} from "../support/network/transports.ts";
import { withTimeout } from "../support/until.ts";
import { setTimeout as sleep } from "node:timers/promises";

const LIMITS = { pingMs: 20, idleMs: 600_000, welcomeMs: 60_000, lingerMs: 50 };
/** Only for tests of this timeout. In others, it would close the connection of a slow test. */
const IDLE_MS = 300;
/** The identity of the peer that the test plays. */
const PEER = { id: nodeId(3), incarnation: "inc-3" as Incarnation };

const text = (value: string): Uint8Array => new TextEncoder().encode(value);
const heartbeat = (round: number): Message => ({ type: "heartbeat", term: 1, commit: 0, round });

/** Runs `run` with nodes 1 and 2. The test plays node 3 with `listener`. */
async function withPeer(
  run: (one: TransportNode, two: TransportNode, listener: RawListener) => Promise<void>,
  limits: Partial<TransportLimits> = {},
  timers: Timers = systemTimers,
  clock: Clock = systemClock,
): Promise<void> {
  const lab = new TransportNodes(
    tcpTransports({ ...LIMITS, ...limits }, timers, plainSockets, clock),
  );
  const listener = new RawListener();
  try {
    const one = await lab.node({ id: 1 });
    const two = await lab.node({ id: 2 });
    const three: Member = { ...PEER, address: listener.address, voter: true };
    const members = [one.member, two.member, three];
    one.join(members);
    two.join([one.member, two.member]);
    await one.ask(two.id, text("before"));
    await withTimeout("the test", run(one, two, listener));
    assert.deepEqual(await one.transport.request(two.id, text("after")), text("after"));
  } finally {
    await listener.close();
    await lab.close();
  }
}

/** Stands still between steps, so that a slow machine does not make a connection look idle. */
class SteppedClock implements Clock {
  #nowMs = 0;
  readonly monotonic = () => this.#nowMs;
  readonly wall = () => this.#nowMs;

  /** Lets the nodes send and read one ping. */
  async step(): Promise<void> {
    this.#nowMs += LIMITS.pingMs;
    await sleep(LIMITS.pingMs);
    await yieldToIo(systemTimers);
  }
}

function withIdleTimeout(
  clock: Clock,
  run: Parameters<typeof withPeer>[0],
  limits: Partial<TransportLimits> = {},
): Promise<void> {
  return withPeer(run, { ...limits, idleMs: IDLE_MS }, systemTimers, clock);
}

/** Accepts the next connection of node 1 as a correct peer. */
async function acceptConnection(listener: RawListener): Promise<RawPeer> {
  const peer = await listener.peers.next();
  assert.equal((await peer.read()).type, "hello");
  await peer.send(welcomeOf({}));
  return peer;
}

function welcomeOf(change: Partial<MemberIdentity>): Frame {
  const { id: nodeId, incarnation } = PEER;
  const identity = { clusterId: CLUSTER, nodeId, incarnation, ...change };
  return { type: "welcome", purpose: { type: "member", identity } };
}

const codeOf = (promise: Promise<unknown>): Promise<unknown> =>
  promise.then(() => "no error", ({ code }) => code);

Deno.test("a peer that does not answer the hello is disconnected and dialled again", async () => {
  await withPeer(async (one, _two, listener) => {
    const code = codeOf(one.transport.request(PEER.id, text("x")));
    const peer = await listener.peers.next();
    assert.equal(await code, "unavailable");
    await peer.closed();
    (await listener.peers.next()).close();
  }, { welcomeMs: 100 });
});

Deno.test("requests do not wait for the reconnection to a failed peer", async () => {
  await withPeer(async (one, _two, listener) => {
    (await listener.peers.next()).close();
    const again = await listener.peers.next();
    assert.equal((await again.read()).type, "hello");
    assert.equal(await codeOf(one.transport.request(PEER.id, text("x"))), "unavailable");
    await again.send(welcomeOf({}));
    const answer = one.ask(PEER.id, text("y"));
    const request = await again.read();
    assert.ok(request.type === "request");
    await again.send({ type: "answer", id: request.id, data: text("y"), more: false });
    assert.deepEqual(await answer, text("y"));
  });
});

/** Checks that delays start at 10 ms and double, with a jitter of half the delay. */
async function assertBacksOff(disconnect: () => Promise<void>): Promise<void> {
  await disconnect();
  for (let least = 5; least <= 160; least *= 2) {
    const since = performance.now();
    await disconnect();
    const waited = performance.now() - since;
    assert.ok(waited >= least - 1, `${waited} ms instead of ${least}`);
  }
}

Deno.test("the delay before a reconnection grows if the peer disconnects", async () => {
  await withPeer(async (_one, _two, listener) => {
    await assertBacksOff(async () => (await listener.peers.next()).close());
  }, { backoffMinMs: 10, backoffMaxMs: 10_000 });
});

Deno.test("the delay before a reconnection grows if the peer disconnects after the handshake", async () => {
  await withPeer(async (_one, _two, listener) => {
    await assertBacksOff(async () => (await acceptConnection(listener)).close());
  }, { backoffMinMs: 10, backoffMaxMs: 10_000 });
});

Deno.test("the delay before a reconnection is short after a longer connection", async () => {
  // Other timers have longer delays.
  const limits = { ...LIMITS, backoffMinMs: 4, backoffMaxMs: 40, pingMs: 50, lingerMs: 50 };
  const waits: number[] = [];
  const timers: Timers = {
    after(delay, work) {
      if (delay <= limits.backoffMaxMs) waits.push(delay);
      return systemTimers.after(delay, work);
    },
  };
  await withPeer(
    async (one, _two, listener) => {
      for (let i = 0; i < 6; i++) (await listener.peers.next()).close();
      const peer = await acceptConnection(listener);
      assert.ok(waits.at(-1)! >= limits.backoffMaxMs / 2, `${waits}`);
      // The node measures the connection from the time at which it reads the welcome.
      await eventually(
        "node 1 is connected",
        () => one.connections.items.some(({ to, connected }) => to === PEER.id && connected),
      );
      await sleep(2 * limits.backoffMaxMs);
      peer.close();
      (await listener.peers.next()).close();
      assert.ok(waits.at(-1)! <= limits.backoffMinMs, `${waits}`);
    },
    limits,
    timers,
  );
});

Deno.test("idle nodes stay connected", async () => {
  const clock = new SteppedClock();
  await withIdleTimeout(clock, async (one, two) => {
    await two.ask(one.id, text("x"));
    while (clock.monotonic() < 3 * IDLE_MS) await clock.step();
    for (const node of [one, two]) {
      const lost = node.connections.items.filter(({ connected }) => !connected);
      assert.deepEqual(lost, []);
    }
  });
});

Deno.test("a peer with a wrong identity gets no messages", async () => {
  await withPeer(async (one, _two, listener) => {
    const others: Partial<MemberIdentity>[] = [
      { clusterId: "other" as ClusterId },
      { nodeId: nodeId(9) },
      { incarnation: "other" as Incarnation },
    ];
    for (const other of others) {
      const peer = await listener.peers.next();
      await peer.read();
      one.transport.send(PEER.id, heartbeat(1));
      await peer.send(welcomeOf(other));
      await peer.closed();
      assert.deepEqual(peer.frames.items, []);
    }
  });
});

Deno.test("a peer that answers the hello with other data is disconnected", async () => {
  await withPeer(async (one, _two, listener) => {
    const peer = await listener.peers.next();
    await peer.read();
    const code = codeOf(one.transport.request(PEER.id, text("x")));
    await peer.write(text("HTTP/1.1 400 Bad Request\r\n\r\n"));
    assert.equal(await code, "unavailable");
    await peer.closed();
  });
});

Deno.test("a peer that breaks the protocol is disconnected, with an unknown outcome of its requests", async () => {
  await withPeer(async (one, _two, listener) => {
    const code = codeOf(one.transport.request(PEER.id, text("x")));
    const peer = await acceptConnection(listener);
    assert.equal((await peer.read()).type, "request");
    await peer.send({ type: "message", message: heartbeat(1) });
    assert.equal(await code, "outcome_unknown");
    await peer.closed();
  });
});

Deno.test("a peer that sends nothing is disconnected, with an unknown outcome of its requests", async () => {
  const clock = new SteppedClock();
  await withIdleTimeout(clock, async (one, _two, listener) => {
    const code = codeOf(one.transport.request(PEER.id, text("x")));
    const peer = await acceptConnection(listener);
    assert.equal((await peer.read()).type, "request");
    while (await Promise.race([code, clock.step()]) === undefined);
    assert.equal(await code, "outcome_unknown");
    assert.ok(clock.monotonic() >= IDLE_MS - LIMITS.pingMs);
    await peer.closed();
  });
});

Deno.test("a peer that sends only pings stays connected", async () => {
  const clock = new SteppedClock();
  await withIdleTimeout(clock, async (one, _two, listener) => {
    const answer = one.transport.request(PEER.id, text("x"));
    const peer = await acceptConnection(listener);
    const request = await peer.read();
    assert.ok(request.type === "request");
    const until = clock.monotonic() + 2 * IDLE_MS;
    while (clock.monotonic() < until) {
      await peer.send({ type: "ping" });
      await clock.step();
    }
    await peer.send({ type: "answer", id: request.id, data: text("at last"), more: false });
    assert.deepEqual(await answer, text("at last"));
    assert.equal(listener.connectionCount, 1);
  });
});

Deno.test("a peer that stops reading uses at most its queue and does not delay others", async () => {
  const data = new Uint8Array(100_000);
  const append: Message = {
    type: "append",
    term: 1,
    prev: { index: 0, term: 1 },
    entries: [{ index: 1, term: 1, kind: "command", data }],
    commit: 0,
    round: 0,
  };
  const clock = new SteppedClock();
  await withIdleTimeout(clock, async (one, two, listener) => {
    const peer = await acceptConnection(listener);
    await one.ask(two.id, text("x"));
    // More than the buffers of the operating system plus the queue of 1 MB.
    let sent = 0;
    for (; one.dropped.items.length < 20; sent++) {
      one.transport.send(PEER.id, append);
      one.transport.send(two.id, heartbeat(sent));
      await peer.send({ type: "ping" });
      await sleep(0);
    }
    await two.received.until((all) => all.length === sent);
    const waiting = codeOf(one.transport.request(PEER.id, text("x")));
    assert.deepEqual(await one.transport.request(two.id, text("y")), text("y"));
    // The unfinished write ends the connection, although the peer still sends pings.
    let isOver = false;
    const pings = (async () => {
      while (!isOver) {
        await peer.send({ type: "ping" });
        await clock.step();
      }
    })();
    const code = await waiting;
    isOver = true;
    await pings;
    assert.ok(code === "unavailable" || code === "outcome_unknown", String(code));
    await listener.peers.next();
  }, { queueBytes: 1_000_000 });
});
