import assert from "node:assert/strict";
import { type Command, ReplicatedState } from "../../state/mod.ts";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { spec } from "../fixtures_test.ts";
import { GroupManager } from "./group_manager.ts";

/** A group manager whose proposals are applied or rejected by the test. */
class Cluster {
  readonly time = new VirtualTime();
  readonly state = new ReplicatedState();
  readonly manager: GroupManager;
  index = 0;
  proposed: { command: Command; resolve: () => void; reject: (error: Error) => void }[] = [];

  constructor() {
    this.manager = new GroupManager({
      applier: this,
      timers: this.time,
      propose: (command) =>
        new Promise<void>((resolve, reject) => this.proposed.push({ command, resolve, reject })),
    });
  }

  apply(command: Command): void {
    this.state.apply({ at: 0, command }, ++this.index);
    this.manager.onApplied();
  }

  /** Creates groups in which service `a` owns both partitions and has to hand one over to `b`. */
  createGroups(...groupIds: string[]): void {
    for (const id of ["a", "b"]) this.apply({ type: "register", service: spec(id) });
    for (const groupId of groupIds) {
      for (const serviceId of ["a", "b"]) this.join(groupId, serviceId);
    }
  }

  join(groupId: string, serviceId: string): void {
    const rest = { stageId: "", partitionCount: 2, preferences: [] };
    this.apply({ type: "join_group", groupId, serviceId, ...rest });
  }

  /** Applies all proposals and returns their groups. */
  async commit(): Promise<string[]> {
    const proposals = this.proposed.splice(0);
    for (const { command, resolve } of proposals) {
      this.apply(command);
      resolve();
    }
    await settled();
    return proposals.map(({ command }) =>
      command.type === "rebalance_group" ? command.groupId : command.type
    );
  }

  async rejectAll(): Promise<void> {
    for (const { reject } of this.proposed.splice(0)) reject(new Error("lost"));
    await settled();
  }
}

Deno.test("the leader proposes rebalancing steps until no group needs one", async () => {
  const cluster = new Cluster();
  cluster.manager.start();
  cluster.createGroups("g", "h");
  assert.deepEqual(await cluster.commit(), ["g", "h"]);
  assert.deepEqual(await cluster.commit(), []);
  assert.equal(cluster.state.groups.rebalancing.size, 0);
});

Deno.test("a follower proposes nothing, and a new leader continues pending rebalances", async () => {
  const cluster = new Cluster();
  cluster.createGroups("g");
  assert.deepEqual(await cluster.commit(), []);
  cluster.manager.start();
  cluster.manager.start();
  assert.deepEqual(await cluster.commit(), ["g"]);
});

Deno.test("a failed proposal is retried after a delay", async () => {
  const cluster = new Cluster();
  cluster.manager.start();
  cluster.createGroups("g");
  await cluster.rejectAll();
  assert.equal(cluster.proposed.length, 0);
  await cluster.time.advance(100);
  assert.deepEqual(await cluster.commit(), ["g"]);
});

Deno.test("a proposal from before a restart is ignored when it fails", async () => {
  const cluster = new Cluster();
  cluster.manager.start();
  cluster.createGroups("g");
  const [old] = cluster.proposed.splice(0);
  cluster.manager.stop();
  cluster.manager.start();
  assert.equal(cluster.proposed.length, 1);
  old?.reject(new Error("lost"));
  await settled();
  await cluster.time.advance(1_000);
  assert.equal(cluster.proposed.length, 1);
  assert.deepEqual(await cluster.commit(), ["g"]);
});

Deno.test("the number of groups that are rebalanced at once is limited", async () => {
  const cluster = new Cluster();
  const groupIds = Array.from({ length: 100 }, (_, i) => `g${i}`);
  cluster.createGroups(...groupIds);
  cluster.manager.start();
  assert.equal(cluster.proposed.length, 64);
  const rebalanced: string[] = [];
  while (cluster.proposed.length > 0) rebalanced.push(...await cluster.commit());
  assert.deepEqual(rebalanced.sort(), groupIds.sort());
});
