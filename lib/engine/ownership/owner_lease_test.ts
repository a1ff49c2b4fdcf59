import assert from "node:assert/strict";
import { ConveyorError, type Incarnation, nodeId } from "../../base/mod.ts";
import type { ControlPlane, OwnerConfirmation } from "../../cluster/node/api.ts";
import { MeasuredConfirmation } from "../../cluster/node/ownership/owner_confirmation.ts";
import { collectPayloads, UserService } from "../../../tests/support/user_services.ts";
import { eventually } from "../../../tests/support/eventually.ts";
import { MemoryPlane } from "../../../tests/support/memory_plane.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { TestPipeline } from "../dispatch/fixtures_test.ts";
import { sequences } from "../fixtures_test.ts";
import { OwnerLease } from "./owner_lease.ts";

const OWNER_TIMEOUT_MS = 4_000;

/** Three members, of which these vote. */
function withVoters(...voters: number[]): ControlPlane["localMembers"] {
  return [1, 2, 3].map((id) => ({
    id: nodeId(id),
    address: "",
    incarnation: "a" as Incarnation,
    voter: voters.includes(id),
  }));
}

/** A lease of 2 seconds from a leader that responds after `delayMs`, or not at all. */
class TestLease {
  readonly time = new VirtualTime();
  readonly events: string[] = [];
  delayMs = 0;
  requests = 0;
  hasLeader = true;
  isNeeded = true;
  readonly plane = { confirmOwner: () => this.#confirm(), localMembers: withVoters(1, 2, 3) };
  readonly lease = new OwnerLease({
    nodeId: nodeId(1),
    plane: this.plane,
    timers: this.time,
    clock: this.time,
    ownerTimeoutMs: OWNER_TIMEOUT_MS,
    isNeeded: () => this.isNeeded,
    onRenewed: () => void this.events.push("renewed"),
    onExpired: () => void this.events.push("expired"),
  });

  static async start(members = withVoters(1, 2, 3)): Promise<TestLease> {
    const test = new TestLease();
    test.plane.localMembers = members;
    assert.equal(test.lease.isValid, false);
    await test.time.advance(0);
    assert.deepEqual(test.events.splice(0), ["renewed"]);
    return test;
  }

  async #confirm(): Promise<OwnerConfirmation> {
    const confirmation = new MeasuredConfirmation(this.time, OWNER_TIMEOUT_MS);
    this.requests++;
    if (this.delayMs > 0) {
      await new Promise<void>((resolve) => void this.time.after(this.delayMs, resolve));
    }
    if (!this.hasLeader) throw new ConveyorError("unavailable", "there is no leader");
    return confirmation;
  }
}

Deno.test("a lease that ends during its renewal is reported as renewed", async () => {
  const test = await TestLease.start();
  test.delayMs = 1_900;
  await test.time.advance(4_500);
  assert.deepEqual(test.events.slice(0, 2), ["expired", "renewed"]);
});

Deno.test("an idle node starts no call that the end of its lease would cancel", async () => {
  const test = await TestLease.start();
  test.isNeeded = false;
  await test.time.advance(1_900);
  test.delayMs = 50;
  assert.deepEqual([test.lease.allowsCall, test.lease.isValid], [false, true]);
  await test.time.advance(60);
  assert.deepEqual([test.lease.allowsCall, test.events], [true, ["renewed"]]);
});

Deno.test("a lease that ended while the process was paused is reported, although a new one comes first", async () => {
  const test = await TestLease.start();
  test.time.stall(2 * OWNER_TIMEOUT_MS);
  assert.equal(await test.lease.renewIfExpired(), true);
  assert.deepEqual(test.events, ["expired", "renewed"]);
  assert.equal(test.lease.suspensionCount, 1);
});

Deno.test("an expired lease is renewed for records that wait, without further calls", async () => {
  const test = await TestLease.start();
  test.hasLeader = false;
  await test.time.advance(60_000);
  assert.deepEqual(test.events.splice(0), ["expired"]);
  test.hasLeader = true;
  await test.time.advance(1_000);
  assert.deepEqual(test.events, ["renewed"]);
  assert.equal(test.lease.suspensionCount, 0);
});

Deno.test("a confirmation that comes too late is asked for again", async () => {
  const test = await TestLease.start();
  test.delayMs = 2_500;
  await test.time.advance(10_000);
  assert.deepEqual(test.events.splice(0), ["expired"]);
  test.delayMs = 0;
  await test.time.advance(3_000);
  assert.deepEqual(test.events, ["renewed"]);
});

Deno.test("a busy node doesn't ask for more confirmations than it needs", async () => {
  const test = await TestLease.start();
  test.requests = 0;
  for (let i = 0; i < 1_000; i++) {
    assert.equal(test.lease.isValid, true);
    await test.time.advance(10);
  }
  assert.ok(test.requests <= 15, `${test.requests} requests in 10 s for a lease of 2 s`);
  assert.deepEqual(test.events, []);
});

Deno.test("an idle node doesn't renew its lease", async () => {
  const test = await TestLease.start();
  test.isNeeded = false;
  await test.time.advance(60_000);
  assert.deepEqual(test.events, ["expired"]);
  assert.equal(test.time.next, undefined);
});

Deno.test("a pause ends the lease of a worker, but not that of the only voter", async () => {
  for (const [voter, events] of [[1, []], [2, ["expired", "renewed"]]] as const) {
    const test = await TestLease.start(withVoters(voter));
    test.time.stall(10 * OWNER_TIMEOUT_MS);
    assert.equal(test.lease.allowsCall, voter === 1);
    await test.time.advance(1_000);
    assert.deepEqual(test.events, events);
  }
});

Deno.test("a second voter comes and goes without a cancelled call", async () => {
  const test = await TestLease.start(withVoters(1));
  await test.time.advance(60_000);
  assert.equal(test.requests, 1);
  for (const voters of [[1, 2], [1]]) {
    test.plane.localMembers = withVoters(...voters);
    await test.time.advance(OWNER_TIMEOUT_MS);
  }
  test.time.stall(10 * OWNER_TIMEOUT_MS);
  await test.time.advance(1_000);
  assert.deepEqual(test.events, []);
});

Deno.test("with a second voter the lease runs out, and only a new confirmation renews it", async () => {
  const test = await TestLease.start(withVoters(1));
  await test.time.advance(60_000);
  test.hasLeader = false;
  test.plane.localMembers = withVoters(1, 2);
  await test.time.advance(OWNER_TIMEOUT_MS / 2);
  assert.deepEqual([test.events, test.lease.suspensionCount], [["expired"], 0]);
  test.plane.localMembers = withVoters(1);
  assert.equal(test.lease.isValid, false);
});

/** The lease ends when `remainingMs` is 0; a renewal takes until `respond`. */
class SlowLeader extends MemoryPlane {
  remainingMs = 2_000;
  #response = Promise.withResolvers<void>();
  #isFirst = true;

  override async confirmOwner(): Promise<OwnerConfirmation> {
    if (this.#isFirst) {
      this.#isFirst = false;
      return { validMs: 5_000, remainingMs: () => this.remainingMs };
    }
    await this.#response.promise;
    return { validMs: Infinity, remainingMs: () => Infinity };
  }

  respond(): void {
    this.#response.resolve();
  }
}

Deno.test("records are delivered if the lease ended while they were stored", async () => {
  const received: string[] = [];
  const services = {
    sink: await UserService.sink(collectPayloads((all) => received.push(...all))),
  };
  const plane = new SlowLeader();
  await TestPipeline.run([["src", "sink"]], { services }, async ({ node }) => {
    await node.push(sequences(1, 1));
    await eventually("the first record is committed", () => node.committedOffset() === 1n);
    const write = node.store.write.bind(node.store);
    node.store.write = async (items) => {
      const positions = await write(items);
      if (items.packed !== undefined) plane.remainingMs = 0;
      return positions;
    };
    assert.deepEqual(await node.push(sequences(2, 9)), Array(8).fill("accepted"));
    plane.respond();
    await eventually("all are committed", () => node.committedOffset() === 9n);
    assert.equal(received.length, 9);
  }, plane);
});
