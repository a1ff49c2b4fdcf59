import assert from "node:assert/strict";
import { type NodeId, nodeId } from "../../../base/mod.ts";
import {
  type ClaimPartitions,
  type Command,
  decodeCommand,
  getOwnership,
  ReplicatedState,
} from "../../state/mod.ts";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import type { ProposalResult } from "../consensus/proposal_queue.ts";
import { Outcome } from "../fixtures_test.ts";
import { OwnerActivity } from "./owner_activity.ts";

const [ONE, TWO] = [nodeId(1), nodeId(2)];
const TIMEOUT = 10_000;

/** The leader, whose proposals are applied when the test says so. */
class Leader {
  readonly time = new VirtualTime();
  readonly state = new ReplicatedState();
  index = 0;
  voters = [ONE, TWO];
  leadership = Promise.resolve();
  #log: (() => void)[] = [];
  readonly owners = new OwnerActivity({
    applier: this,
    voters: () => this.voters,
    clock: this.time,
    confirmLeadership: () => this.leadership,
    ownerTimeoutMs: TIMEOUT,
  });

  constructor() {
    this.owners.start();
  }

  /** Claims partitions of source `s` in their current epochs. */
  propose(nodeId: NodeId, ...partitions: number[]): Promise<ProposalResult> {
    const command: ClaimPartitions = {
      type: "claim_partitions",
      nodeId,
      partitions: partitions.map((partition) => {
        const id = { sourceId: "s", partition };
        return { ...id, epoch: getOwnership(this.state, id).epoch };
      }),
    };
    return this.owners.claim(command, (encoded) =>
      new Promise((resolve) => {
        const { command } = decodeCommand(encoded);
        this.#log.push(() => resolve(this.apply(command)));
      }));
  }

  apply(command: Command): ProposalResult {
    const { outcome } = this.state.apply({ at: 0, command }, ++this.index);
    return { outcome, revision: this.index };
  }

  /** Applies the log. */
  async commit(): Promise<void> {
    for (const apply of this.#log.splice(0)) apply();
    await settled();
  }

  /** Returns which entries were applied. */
  async claim(nodeId: NodeId, ...partitions: number[]): Promise<readonly boolean[]> {
    const result = this.propose(nodeId, ...partitions);
    await this.commit();
    const { outcome } = await result;
    assert.ok(outcome.ok && "applied" in outcome.result);
    return outcome.result.applied;
  }
}

Deno.test("an owner can be replaced once it was not confirmed for the whole timeout", async () => {
  const leader = new Leader();
  assert.deepEqual(await leader.claim(ONE, 0), [true]);
  await leader.time.advance(TIMEOUT - 1);
  assert.equal(await leader.owners.confirm(ONE), 1);
  await leader.time.advance(TIMEOUT - 1);
  assert.deepEqual(await leader.claim(TWO, 0), [false]);
  assert.equal(leader.index, 1);
  await leader.time.advance(1);
  assert.deepEqual(await leader.claim(TWO, 0), [true]);
  assert.equal(getOwnership(leader.state, { sourceId: "s", partition: 0 }).owner, TWO);
});

Deno.test("only the entries of confirmed owners are refused", async () => {
  const leader = new Leader();
  await leader.claim(ONE, 1, 3);
  assert.deepEqual(await leader.claim(TWO, 0, 1, 2, 3, 4), [true, false, true, false, true]);
  // An owner can claim its own partition again.
  assert.deepEqual(await leader.claim(ONE, 0, 1), [false, true]);
});

Deno.test("a new leader counts every owner as confirmed when it starts", async () => {
  const leader = new Leader();
  await leader.claim(ONE, 0);
  await leader.time.advance(TIMEOUT);
  leader.owners.stop();
  assert.deepEqual(await leader.claim(TWO, 0), [false]);
  leader.owners.start();
  await leader.time.advance(TIMEOUT - 1);
  assert.deepEqual(await leader.claim(TWO, 0), [false]);
  await leader.time.advance(1);
  assert.deepEqual(await leader.claim(TWO, 0), [true]);
});

Deno.test("a confirmation includes the claims that were let through before", async () => {
  const leader = new Leader();
  await leader.claim(ONE, 0);
  await leader.time.advance(TIMEOUT);
  const claim = leader.propose(TWO, 0);
  const confirmation = new Outcome(leader.owners.confirm(ONE));
  await settled();
  assert.equal(confirmation.state, "pending");
  await leader.commit();
  assert.equal(confirmation.value, (await claim).revision);
});

Deno.test("a leader confirms no owner once a majority does not follow it", async () => {
  const leader = new Leader();
  const round = Promise.withResolvers<void>();
  leader.leadership = round.promise;
  const confirmation = new Outcome(leader.owners.confirm(ONE));
  await settled();
  assert.equal(confirmation.state, "pending");
  // Another leader in between: its term ends the round, although this node leads again.
  leader.owners.stop();
  leader.owners.start();
  round.resolve();
  await settled();
  assert.deepEqual([confirmation.state, confirmation.value], ["resolved", undefined]);
  leader.owners.stop();
  assert.equal(await leader.owners.confirm(ONE), undefined);
});

Deno.test("the only voter keeps its partitions until a timeout after a second one is added", async () => {
  const leader = new Leader();
  leader.voters = [ONE];
  await leader.claim(ONE, 0);
  await leader.claim(TWO, 1);
  leader.time.stall(10 * TIMEOUT);
  assert.deepEqual(await leader.claim(TWO, 0), [false]);
  // A worker has a lease, and can be replaced.
  assert.deepEqual(await leader.claim(ONE, 1), [true]);
  leader.time.stall(10 * TIMEOUT);
  leader.voters = [ONE, TWO];
  assert.deepEqual(await leader.claim(TWO, 0), [false]);
  await leader.time.advance(TIMEOUT - 1);
  assert.deepEqual(await leader.claim(TWO, 0), [false]);
  await leader.time.advance(1);
  assert.deepEqual(await leader.claim(TWO, 0), [true]);
});

Deno.test("a worker gets a partition that the only voter has released", async () => {
  const leader = new Leader();
  leader.voters = [ONE];
  await leader.claim(ONE, 0);
  const partitions = [{ sourceId: "s", partition: 0, epoch: leader.index }];
  leader.apply({ type: "release_partitions", nodeId: ONE, partitions });
  assert.deepEqual(await leader.claim(TWO, 0), [true]);
});
