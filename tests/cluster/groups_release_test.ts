// Group membership through any node, while members and leaders crash.

import assert from "node:assert/strict";
import { type ClusterNode, PROTOS, type TestCluster, withCluster } from "../support/cluster.ts";
import { until } from "../support/until.ts";
import { GroupClient, Ownership } from "./group_client.ts";

const GROUP = "orders";
const PARTITIONS = 6;

class Group {
  readonly ownership = new Ownership();
  readonly members: GroupClient[] = [];

  constructor(readonly cluster: TestCluster) {}

  join(id: string, first: ClusterNode, sendsGenerations = true): GroupClient {
    const nodes = [first, ...this.cluster.others(first)];
    const rest = { group: GROUP, partitions: PARTITIONS, ownership: this.ownership };
    const member = new GroupClient({ id, nodes, sendsGenerations, ...rest });
    this.members.push(member);
    return member;
  }

  async crash(member: GroupClient): Promise<void> {
    this.members.splice(this.members.indexOf(member), 1);
    await member.crash();
  }

  /** Waits until the members own all partitions evenly and the node shows it. */
  waitForBalance(what: string, node: ClusterNode): Promise<true> {
    return until(what, async () => {
      const owned = this.members.map((member) => member.owned);
      const sizes = owned.map(({ length }) => length);
      if (new Set(owned.flat()).size < PARTITIONS) return undefined;
      if (Math.max(...sizes) - Math.min(...sizes) > 1) return undefined;
      return await this.#isVisible(node) ? true : undefined;
    }, { state: () => this.members.map(({ id, owned }) => `${id}: ${owned}`).join("; ") });
  }

  /** Whether the node shows the partitions of all members. */
  async #isVisible(node: ClusterNode): Promise<boolean> {
    const answer = await node.client.tryCall(PROTOS.registry.GetServiceEndpoints, {
      group_id: GROUP,
    });
    if (answer.type !== "done") return false;
    const shown = answer.value.endpoints.filter(({ assigned_partitions: { length } }) =>
      length > 0
    );
    return shown.length === this.members.length &&
      this.members.every((member) =>
        shown.some(({ service_id, assigned_partitions }) =>
          service_id === member.id && assigned_partitions.join() === member.owned.join()
        )
      );
  }
}

Deno.test("a group rebalances when members join and crash and when the leader crashes", () =>
  withCluster({}, async (cluster) => {
    const group = new Group(cluster);
    try {
      const [first, second, third] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode];
      const a = group.join("a", first);
      await group.waitForBalance("one member owns all partitions", second);
      group.join("b", second, false);
      await group.waitForBalance("two members share the partitions", third);
      const c = group.join("c", third);
      await group.waitForBalance("three members share the partitions", first);
      assert.ok(a.commands.some((command) => command.startsWith("revoke")));
      await group.crash(c);
      await group.waitForBalance("the partitions of a crashed member are reassigned", second);
      const leader = await cluster.leader();
      await leader.kill();
      const [follower] = cluster.others(leader);
      group.join("d", follower!);
      await group.waitForBalance("the group continues with the next leader", follower!);
      await leader.restart();
      await group.crash(group.members[0]!);
      await group.waitForBalance("the group continues after the restart of the old leader", leader);
      assert.deepEqual(group.ownership.conflicts, []);
    } finally {
      await Promise.all(group.members.map((member) => member.crash()));
    }
  }));
