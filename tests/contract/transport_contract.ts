// The contract of transports.

import assert from "node:assert/strict";
import * as fc from "fast-check";
import {
  type ClusterId,
  ConveyorError,
  type ErrorCode,
  nodeId,
  type TransportLimits,
} from "../../lib/base/mod.ts";
import { AWAITED, type Message } from "../../lib/cluster/raft/mod.ts";
import type { Introduction } from "../../lib/cluster/transport/mod.ts";
import { anyIntroduction, anyMessage } from "../support/network/any_frame.ts";
import {
  CLUSTER,
  Inbox,
  type TransportFactory,
  type TransportNode,
  TransportNodes,
} from "../support/network/transports.ts";
import { withTimeout } from "../support/until.ts";
import { freeAddress } from "../../scripts/ports.ts";

type Run = (lab: TransportNodes) => Promise<void>;
type Test = (name: string, run: Run, limits?: Partial<TransportLimits>) => void;

/** Registers all tests for one kind of transport. */
export function testTransport(kind: string, makeWorld: TransportFactory): void {
  const test: Test = (name, run, limits = {}) => {
    Deno.test(`${kind}: ${name}`, async () => {
      const lab = new TransportNodes(makeWorld(limits));
      try {
        await withTimeout(name, run(lab));
      } finally {
        await lab.close();
      }
    });
  };
  testMessages(test);
  testRequests(test);
  testBrokenRequests(test);
  testIdentity(test);
  testMembership(test);
  testIntroductions(test);
  testEnds(test);
}

const text = (value: string): Uint8Array => new TextEncoder().encode(value);
const heartbeat = (round: number): Message => ({ type: "heartbeat", term: 1, commit: 0, round });

async function pair(lab: TransportNodes): Promise<[TransportNode, TransportNode]> {
  const [one, two] = await lab.cluster(2);
  return [one!, two!];
}

async function codeOf(promise: Promise<unknown>): Promise<ErrorCode> {
  const error = await promise.then(() => "no error", (reason) => reason);
  assert.ok(error instanceof ConveyorError, String(error));
  return error.code;
}

function testMessages(test: Test): void {
  test("messages arrive in order with their sender", async (lab) => {
    const [one, two] = await pair(lab);
    for (let round = 1; round <= 1_000; round++) one.transport.send(two.id, heartbeat(round));
    const received = await two.received.until((all) => all.length === 1_000);
    assert.deepEqual(received.map(({ message }) => message), rounds(1, 1_000));
    assert.ok(received.every(({ from }) => from === one.id));
  });

  test("every type of message arrives unchanged", async (lab) => {
    const [one, two] = await pair(lab);
    const messages = await fc.sample(anyMessage, { numRuns: 300, seed: 1 });
    for (const message of messages) one.transport.send(two.id, message);
    const received = await two.received.until((all) => all.length === messages.length);
    assert.deepEqual(received.map(({ message }) => message), messages);
  });

  test("a received entry keeps only its own bytes in memory", async (lab) => {
    const [one, two] = await pair(lab);
    const sizes = [1, 100, 3_000, 20_000];
    const entries = sizes.map((size, at) =>
      ({ index: at + 1, term: 1, kind: "command", data: new Uint8Array(size) }) as const
    );
    const prev = { index: 0, term: 0 };
    one.transport.send(two.id, { type: "append", term: 1, prev, entries, commit: 0, round: 0 });
    const { message } = await two.received.next();
    assert.ok(message.type === "append");
    assert.deepEqual(message.entries.map(({ data }) => data.buffer.byteLength), sizes);
  });

  test("several nodes can send to each other at the same time", async (lab) => {
    const nodes = await lab.cluster(3);
    const links = nodes.flatMap((from) =>
      nodes.filter((to) => to !== from).map((to) => ({ from, to }))
    );
    for (let round = 1; round <= 200; round++) {
      for (const { from, to } of links) from.transport.send(to.id, heartbeat(round));
    }
    for (const { from, to } of links) {
      const own = (all: TransportNode["received"]["items"]) =>
        all.filter((one) => one.from === from.id);
      await to.received.until((all) => own([...all]).length === 200);
      assert.deepEqual(own(to.received.items).map(({ message }) => message), rounds(1, 200));
    }
  });

  test("an exception in the receiver is reported and does not affect the next message", async (lab) => {
    const [one, two] = await pair(lab);
    two.onReceive = ({ message }) => {
      if (message.type === "heartbeat" && message.round === 1) throw new Error("a mistake");
    };
    one.transport.send(two.id, heartbeat(1));
    one.transport.send(two.id, heartbeat(2));
    assert.deepEqual((await two.received.next()).message, heartbeat(2));
    assert.match(String(await two.failures.next()), /a mistake/);
  });

  test("a message above the frame size is reported on the sender and not sent", async (lab) => {
    const [one, two] = await pair(lab);
    const prev = { index: 0, term: 0 };
    const append = (size: number): Message => {
      const entry = { index: 1, term: 1, kind: "command", data: new Uint8Array(size) } as const;
      return { type: "append", term: 1, prev, entries: [entry], commit: 0, round: 0 };
    };
    one.transport.send(two.id, append(10_001));
    assert.match(
      String(await one.failures.next()),
      /append message is \d+ bytes; the limit is \d+/,
    );
    one.transport.send(two.id, append(9_900));
    assert.deepEqual((await two.received.next()).message, append(9_900));
  }, { frameBytes: 10_000 });

  test("messages to unknown nodes and to the sender itself are dropped", async (lab) => {
    const [one, two] = await pair(lab);
    one.transport.send(nodeId(9), heartbeat(1));
    one.transport.send(one.id, heartbeat(2));
    one.transport.send(two.id, heartbeat(3));
    assert.deepEqual((await two.received.next()).message, heartbeat(3));
    assert.deepEqual(one.received.items, []);
  });
}

function testRequests(test: Test): void {
  test("a request gets its response", async (lab) => {
    const [one, two] = await pair(lab);
    two.answer = (request, _signal, from) =>
      Promise.resolve(text(`${from}: ${new TextDecoder().decode(request)}`));
    assert.deepEqual(await one.transport.request(two.id, text("hello")), text("1: hello"));
    assert.deepEqual(await one.transport.request(two.id, new Uint8Array(0)), text("1: "));
  });

  test("responses can arrive in any order", async (lab) => {
    const [one, two] = await pair(lab);
    const waiting: (() => void)[] = [];
    two.answer = (request) =>
      new Promise((resolve) => {
        waiting.push(() => resolve(request));
        if (waiting.length === 500) waiting.reverse().forEach((release) => release());
      });
    const requests = Array.from({ length: 500 }, (_, i) => text(`request ${i}`));
    const answers = requests.map((request) => one.transport.request(two.id, request));
    assert.deepEqual(await Promise.all(answers), requests);
  });

  test("an error arrives with its code, message and retry delay", async (lab) => {
    const [one, two] = await pair(lab);
    two.answer = () => Promise.reject(new ConveyorError("aborted", "not the leader", 150));
    await assert.rejects(one.transport.request(two.id, text("x")), {
      code: "aborted",
      message: "not the leader",
      retryAfterMs: 150,
    });
  });

  test("an unexpected exception is reported on the receiver and arrives as an internal error", async (lab) => {
    const [one, two] = await pair(lab);
    two.answer = () => {
      throw new TypeError("a mistake");
    };
    assert.equal(await codeOf(one.transport.request(two.id, text("x"))), "internal");
    assert.match(String(await two.failures.next()), /a mistake/);
  });

  test("large requests and responses do not delay messages", async (lab) => {
    const [one, two] = await pair(lab);
    await one.ask(two.id, text("connect"));
    const requests = [3_000_000, 1, 2_000_000, 65_536, 65_537].map(patterned);
    const answers = requests.map((request) => one.transport.request(two.id, request));
    one.transport.send(two.id, heartbeat(1));
    assert.deepEqual(await two.received.next(), { from: one.id, message: heartbeat(1) });
    for (const [i, answer] of answers.entries()) {
      assert.ok(equal(await answer, requests[i]!), `request ${i}`);
    }
  });

  test("a request above the size limit is not sent", async (lab) => {
    const [one, two] = await pair(lab);
    assert.equal((await one.transport.request(two.id, patterned(10_000))).length, 10_000);
    const larger = one.transport.request(two.id, patterned(10_001));
    assert.equal(await codeOf(larger), "resource_exhausted");
  }, { requestBytes: 10_000 });

  test("the number of pending requests is limited", async (lab) => {
    const [one, two] = await pair(lab);
    const gate = Promise.withResolvers<void>();
    two.answer = (request) => gate.promise.then(() => request);
    const waiting = Array.from({ length: 8 }, () => one.transport.request(two.id, text("x")));
    assert.equal(await codeOf(one.transport.request(two.id, text("y"))), "unavailable");
    gate.resolve();
    await Promise.all(waiting);
    assert.deepEqual(await one.transport.request(two.id, text("z")), text("z"));
  }, { pendingRequests: 8 });
}

/** Makes a node never respond. Returns the signals of received and of aborted requests. */
function neverRespond(
  node: TransportNode,
): { asked: Inbox<AbortSignal>; aborted: Inbox<AbortSignal> } {
  const asked = new Inbox<AbortSignal>();
  const aborted = new Inbox<AbortSignal>();
  node.answer = (_request, signal) => {
    asked.push(signal);
    signal.addEventListener("abort", () => aborted.push(signal));
    return new Promise(() => {});
  };
  return { asked, aborted };
}

function testBrokenRequests(test: Test): void {
  test("a request to an unknown or closed node is unavailable", async (lab) => {
    const [one, two] = await pair(lab);
    assert.equal(await codeOf(one.transport.request(nodeId(9), text("x"))), "unavailable");
    assert.equal(await codeOf(one.transport.request(one.id, text("x"))), "unavailable");
    const alone = await lab.node({ id: 3 });
    const gone = await lab.node({ id: 4 });
    const members = [alone.member, gone.member];
    await gone.port.close();
    alone.join(members);
    assert.equal(await codeOf(alone.transport.request(gone.id, text("x"))), "unavailable");
    assert.deepEqual(await one.ask(two.id, text("y")), text("y"));
  });

  test("the outcome of a request is unknown if the receiver closes", async (lab) => {
    const [one, two] = await pair(lab);
    const { asked, aborted } = neverRespond(two);
    const code = codeOf(one.transport.request(two.id, text("x")));
    await asked.next();
    await two.port.close();
    assert.equal(await code, "outcome_unknown");
    await aborted.next();
  });

  test("the outcome of a request is unknown if the sender closes", async (lab) => {
    const [one, two] = await pair(lab);
    const { asked, aborted } = neverRespond(two);
    const code = codeOf(one.transport.request(two.id, text("x")));
    await asked.next();
    await one.transport.close();
    assert.equal(await code, "outcome_unknown");
    await aborted.next();
    assert.equal(await codeOf(one.transport.request(two.id, text("x"))), "unavailable");
  });

  test("a cancelled request ends immediately and is aborted on the receiver", async (lab) => {
    const [one, two] = await pair(lab);
    const { asked, aborted } = neverRespond(two);
    const controller = new AbortController();
    const code = codeOf(one.transport.request(two.id, text("x"), controller.signal));
    const signal = await asked.next();
    assert.equal(signal.aborted, false);
    controller.abort();
    assert.equal(await code, "cancelled");
    assert.equal(await aborted.next(), signal);
    two.answer = (request) => Promise.resolve(request);
    assert.deepEqual(await one.transport.request(two.id, text("y")), text("y"));
  });

  test("a request that is already cancelled is not sent", async (lab) => {
    const [one, two] = await pair(lab);
    const asked = new Inbox<Uint8Array>();
    two.answer = (request) => (asked.push(request), Promise.resolve(request));
    const signal = AbortSignal.abort();
    assert.equal(await codeOf(one.transport.request(two.id, text("x"), signal)), "cancelled");
    await one.transport.request(two.id, text("y"));
    assert.deepEqual(asked.items, [text("y")]);
  });

  test("cancelling a finished request has no effect", async (lab) => {
    const [one, two] = await pair(lab);
    const controller = new AbortController();
    const answer = one.transport.request(two.id, text("x"), controller.signal);
    assert.deepEqual(await answer, text("x"));
    controller.abort();
    assert.deepEqual(await one.transport.request(two.id, text("y")), text("y"));
  });

  test("thousands of requests can be cancelled at the same time", async (lab) => {
    const [one, two] = await pair(lab);
    const { asked } = neverRespond(two);
    const controller = new AbortController();
    const codes = Array.from({ length: 2_000 }, (_, i) => {
      const request = new Uint8Array(i % 100 === 0 ? 300_000 : 10);
      return codeOf(one.transport.request(two.id, request, controller.signal));
    });
    await asked.next();
    controller.abort();
    assert.deepEqual([...new Set(await Promise.all(codes))], ["cancelled"]);
    two.answer = (request) => Promise.resolve(request);
    const large = patterned(500_000);
    assert.ok(equal(await one.transport.request(two.id, large), large));
  });
}

function testIdentity(test: Test): void {
  test("a node of another cluster is refused", async (lab) => {
    const one = await lab.node({ id: 1 });
    const two = await lab.node({ id: 2 });
    const members = [one.member, two.member];
    one.join(members);
    two.join(members, "cluster-2" as ClusterId);
    await assertRefused(
      two,
      one,
      "cluster",
      /belongs to cluster cluster-1, the caller to cluster-2/,
    );
  });

  test("a node that has lost its data directory is refused", async (lab) => {
    const one = await lab.node({ id: 1 });
    const two = await lab.node({ id: 2, incarnation: "fresh" });
    const before = { ...two.member, incarnation: "old" as typeof two.incarnation };
    one.join([one.member, before]);
    two.join([one.member, two.member]);
    await assertRefused(two, one, "incarnation", /its data directory was lost or replaced/);
    await assertRefused(one, two, "incarnation", /its data directory was lost or replaced/);
  });

  test("a node that was removed is refused", async (lab) => {
    const [one, two] = await pair(lab);
    const three = await lab.node({ id: 3 });
    one.transport.setMembers([one.member, two.member], new Set([three.id]));
    three.join([one.member, two.member, three.member]);
    await assertRefused(three, one, "removed", /node 3 was removed from cluster cluster-1/);
    assert.deepEqual(await one.ask(two.id, text("x")), text("x"));
  });

  test("a member that is newer than the log of a node can call it, and is called back", async (lab) => {
    const [one, two] = await pair(lab);
    const three = await lab.node({ id: 3 });
    three.join([one.member, two.member, three.member]);
    assert.deepEqual(await three.ask(one.id, text("x")), text("x"));
    assert.deepEqual(await one.ask(three.id, text("y")), text("y"));
    // The log of node 1 still has an older entry to apply.
    one.transport.setMembers([one.member, two.member]);
    assert.deepEqual(await one.ask(three.id, text("z")), text("z"));
    one.transport.setMembers([one.member, two.member], new Set([three.id]));
    assert.equal(await codeOf(one.transport.request(three.id, text("x"))), "unavailable");
  });

  test("a member that was added but has not started yet is not called", async (lab) => {
    const one = await lab.node({ id: 1 });
    const two = await lab.node({ id: 2 });
    const awaited = { ...two.member, incarnation: AWAITED };
    one.join([one.member, awaited]);
    assert.equal(await codeOf(one.transport.request(two.id, text("x"))), "unavailable");
    two.join([one.member, two.member]);
    assert.deepEqual(await two.ask(one.id, text("y")), text("y"));
    assert.deepEqual(await one.ask(two.id, text("z")), text("z"));
  });

  test("a node with the id of another node is refused", async (lab) => {
    const one = await lab.node({ id: 1 });
    const double = await lab.node({ id: 1, incarnation: "double" });
    one.join([one.member, { ...double.member, id: nodeId(2) }]);
    await assertRefused(one, double, undefined, /./);
  });

  test("a node is not reached at the address of another node", async (lab) => {
    const one = await lab.node({ id: 1 });
    const two = await lab.node({ id: 2 });
    const three = await lab.node({ id: 3 });
    const swapped = { ...two.member, address: three.member.address };
    one.join([one.member, swapped, three.member]);
    three.join([one.member, two.member, three.member]);
    one.transport.send(two.id, heartbeat(1));
    await one.sendUntilReceived(three, { type: "timeout_now", term: 1 });
    const strayed = three.received.items.filter(({ message }) => message.type !== "timeout_now");
    assert.deepEqual(strayed, []);
    assert.equal((await one.refusals.next()).reason, "wrong_node");
  });
}

/** Checks that `to` refuses the connection of `from`. */
async function assertRefused(
  from: TransportNode,
  to: TransportNode,
  reason: string | undefined,
  message: RegExp,
): Promise<void> {
  from.transport.send(to.id, heartbeat(1));
  assert.equal(await codeOf(from.transport.request(to.id, text("x"))), "unavailable");
  assert.deepEqual(to.received.items, []);
  if (reason === undefined) return;
  const refusal = await from.refusals.next();
  assert.equal(refusal.reason, reason);
  assert.match(refusal.message, message);
}

function testMembership(test: Test): void {
  test("a new member is reachable once both nodes know it", async (lab) => {
    const [one, two] = await pair(lab);
    const three = await lab.node({ id: 3 });
    const members = [one.member, two.member, three.member];
    three.join(members);
    assert.equal(await codeOf(one.transport.request(three.id, text("x"))), "unavailable");
    one.transport.setMembers(members);
    assert.deepEqual(await one.ask(three.id, text("x")), text("x"));
    assert.deepEqual(await three.ask(one.id, text("y")), text("y"));
    assert.deepEqual(await one.transport.request(two.id, text("z")), text("z"));
  });

  test("a removed member is disconnected", async (lab) => {
    const [one, two] = await pair(lab);
    await two.ask(one.id, text("x"));
    const { asked } = neverRespond(two);
    const code = codeOf(one.transport.request(two.id, text("x")));
    await asked.next();
    one.transport.setMembers([one.member], new Set([two.id]));
    assert.equal(await code, "outcome_unknown");
    assert.equal(await codeOf(one.transport.request(two.id, text("x"))), "unavailable");
    const { asked: never } = neverRespond(one);
    const later = await codeOf(two.transport.request(one.id, text("x")));
    assert.ok(later === "unavailable" || later === "outcome_unknown", later);
    assert.deepEqual(never.items, []);
  });

  test("a restarted member is reachable again at its old address", async (lab) => {
    const one = await lab.node({ id: 1 });
    const two = await lab.node({ id: 2, address: freeAddress() });
    for (const node of [one, two]) node.join([one.member, two.member]);
    await one.ask(two.id, text("x"));
    const { address } = two.port;
    await two.port.close();
    const again = await lab.node({ id: 2, address });
    again.join([one.member, again.member]);
    assert.deepEqual(await one.ask(two.id, text("y")), text("y"));
    await one.sendUntilReceived(again, heartbeat(1));
    assert.deepEqual(await again.ask(one.id, text("z")), text("z"));
  });

  test(
    "an incoming connection from a member ends the backoff for it",
    async (lab) => {
      const one = await lab.node({ id: 1 });
      const before = await lab.node({ id: 2, address: freeAddress() });
      const members = [one.member, before.member];
      const { address } = before.port;
      await before.port.close();
      one.join(members);
      // After this failure the backoff is at least half an hour.
      assert.equal(await codeOf(one.transport.request(before.id, text("x"))), "unavailable");
      const two = await lab.node({ id: 2, address });
      two.join(members);
      assert.deepEqual(await one.ask(two.id, text("y")), text("y"));
    },
    { backoffMinMs: 3_600_000, backoffMaxMs: 3_600_000 },
  );

  test("a node can leave and join again", async (lab) => {
    const [one, two] = await pair(lab);
    const members = [one.member, two.member];
    await one.ask(two.id, text("x"));
    assert.throws(() => two.join(members), { code: "failed_precondition" });
    await two.transport.close();
    two.join(members);
    assert.deepEqual(await one.ask(two.id, text("y")), text("y"));
  });
}

function testIntroductions(test: Test): void {
  const introduction = (node: TransportNode): Introduction => ({
    nodeId: node.id,
    address: node.port.address,
    incarnation: node.incarnation,
    addresses: [node.port.address],
    agreed: undefined,
    cluster: undefined,
  });

  test("nodes can exchange introductions without knowing each other", async (lab) => {
    const one = await lab.node({ id: 1 });
    const two = await lab.node({ id: 2 });
    const met = new Inbox<Introduction>();
    two.port.onIntroduction((other) => {
      met.push(other);
      return introduction(two);
    });
    const answer = await one.port.sendIntroduction(two.port.address, introduction(one));
    assert.deepEqual(answer, introduction(two));
    assert.deepEqual(await met.next(), introduction(one));
  });

  test("introductions arrive unchanged", async (lab) => {
    const one = await lab.node({ id: 1 });
    const two = await lab.node({ id: 2 });
    for (const given of await fc.sample(anyIntroduction, { numRuns: 30, seed: 1 })) {
      two.port.onIntroduction((other) => {
        assert.deepEqual(other, given);
        return other;
      });
      assert.deepEqual(await one.port.sendIntroduction(two.port.address, given), given);
    }
  });

  test("a refused introduction fails with the reason", async (lab) => {
    const one = await lab.node({ id: 1 });
    const two = await lab.node({ id: 2 });
    two.port.onIntroduction(() => {
      throw new ConveyorError("failed_precondition", "the peer sets differ: check --peers");
    });
    await assert.rejects(one.port.sendIntroduction(two.port.address, introduction(one)), {
      code: "failed_precondition",
      message: /the peer sets differ: check --peers/,
    });
  });

  test("an introduction to a node that is not ready is unavailable", async (lab) => {
    const one = await lab.node({ id: 1 });
    const two = await lab.node({ id: 2 });
    const introduce = () => codeOf(one.port.sendIntroduction(two.port.address, introduction(one)));
    assert.equal(await introduce(), "unavailable");
    two.port.onIntroduction(() => {
      throw new ConveyorError("unavailable", "later");
    });
    assert.equal(await introduce(), "unavailable");
    await two.port.close();
    assert.equal(await introduce(), "unavailable");
  });

  test("an unexpected exception refuses an introduction and is reported on the receiver", async (lab) => {
    const one = await lab.node({ id: 1 });
    const two = await lab.node({ id: 2 });
    two.port.onIntroduction(() => {
      throw new TypeError("a mistake");
    });
    const code = await codeOf(one.port.sendIntroduction(two.port.address, introduction(one)));
    assert.equal(code, "failed_precondition");
    assert.match(String(await two.failures.next()), /a mistake/);
  });

  test("members answer introductions with their cluster", async (lab) => {
    const [one, two] = await pair(lab);
    const newcomer = await lab.node({ id: 3 });
    const cluster = { clusterId: CLUSTER, members: [one.member, two.member] };
    two.port.onIntroduction(() => ({ ...introduction(two), agreed: "digest", cluster }));
    const answer = await newcomer.port.sendIntroduction(two.port.address, introduction(newcomer));
    assert.deepEqual(answer.cluster, cluster);
    assert.equal(answer.agreed, "digest");
  });

  test("an introduction can be cancelled", async (lab) => {
    const one = await lab.node({ id: 1 });
    const two = await lab.node({ id: 2 });
    const controller = new AbortController();
    const { signal } = controller;
    const code = codeOf(one.port.sendIntroduction(two.port.address, introduction(one), signal));
    controller.abort();
    assert.equal(await code, "cancelled");
    const late = one.port.sendIntroduction(two.port.address, introduction(one), signal);
    assert.equal(await codeOf(late), "cancelled");
  });
}

function testEnds(test: Test): void {
  test("messages that were sent before a close still arrive", async (lab) => {
    const [one, two] = await pair(lab);
    await one.ask(two.id, text("x"));
    one.transport.send(two.id, { type: "timeout_now", term: 1 });
    await one.transport.close();
    assert.deepEqual((await two.received.next()).message, { type: "timeout_now", term: 1 });
  });

  test("a transport can be closed twice, and without having been used", async (lab) => {
    const [one] = await pair(lab);
    const unused = await lab.node({ id: 3 });
    await Promise.all([one.port.close(), one.port.close(), one.transport.close()]);
    await unused.port.close();
    assert.throws(() => unused.join([unused.member]), { code: "failed_precondition" });
    one.transport.send(nodeId(2), heartbeat(1));
    one.transport.setMembers([]);
  });

  test("transports can be closed while they connect", async (lab) => {
    const nodes = await lab.cluster(3);
    for (const node of nodes) {
      for (const other of nodes) {
        node.transport.send(other.id, heartbeat(1));
        node.transport.request(other.id, text("x")).catch(() => {});
      }
    }
  });
}

function rounds(from: number, to: number): Message[] {
  return Array.from({ length: to - from + 1 }, (_, i) => heartbeat(from + i));
}

function patterned(length: number): Uint8Array {
  return Uint8Array.from({ length }, (_, i) => i * 7 + (i >> 8));
}

function equal(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}
