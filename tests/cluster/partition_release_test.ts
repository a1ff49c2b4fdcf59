// Network partitions and packet loss between nodes. Clients can always reach every node.

import assert from "node:assert/strict";
import { type ClusterNode, PROTOS } from "../support/cluster.ts";
import { sleep, until } from "../support/until.ts";
import { assertLeaderStays, LONG_ELECTION_TIMEOUT } from "./stable_leader.ts";
import { logRecovery } from "./load/report.ts";
import { idsOf, newLeader, testNetwork, testUnderLoad } from "./partitions.ts";

const { GetClusterStatus } = PROTOS.admin;
const { CommitOffset, GetSourceOffset } = PROTOS.checkpoint;

testUnderLoad("an isolated follower does not cause an election when it returns", async (
  load,
  cluster,
  lab,
) => {
  await assertLeaderStays(cluster, async (leader) => {
    const [follower] = cluster.others(leader);
    const before = Number((await leader.status())?.commit_index ?? 0);
    await lab.partition([follower!.id], idsOf(cluster.others(follower!)));
    logRecovery("follower isolated", await load.waitForWrites(40));
    // Several election timeouts.
    await sleep(5_250);
    await lab.heal();
    await until("the follower has caught up", async () => {
      const [own, leads] = await Promise.all([follower!.status(), leader.status()]);
      const isCurrent = own?.leader_id === leads?.leader_id && own?.term === leads?.term &&
        Number(own?.applied_index) >= before + 40;
      return isCurrent ? true : undefined;
    });
  });
}, { env: LONG_ELECTION_TIMEOUT });

testNetwork("an isolated leader serves no stale reads and acknowledges no writes", async (
  cluster,
  lab,
) => {
  const old = await cluster.leader();
  const at = (offset: number) => ({ source_id: "clock", partition: 0, offset: String(offset) });
  const read = (node: ClusterNode) => node.client.tryCall(GetSourceOffset, { source_id: "clock" });
  await old.client.call(CommitOffset, at(1));
  await lab.partition([old.id], idsOf(cluster.others(old)));
  // Reads before, during and after the loss of leadership.
  const answers: Promise<Awaited<ReturnType<typeof read>>>[] = [read(old)];
  const lost = old.client.tryCall(CommitOffset, at(3));
  const next = await newLeader(cluster, old);
  await next.client.call(CommitOffset, at(2));
  for (let i = 0; i < 20; i++) answers.push(read(old));
  assert.notEqual((await lost).type, "done");
  const [first, ...later] = await Promise.all(answers);
  assert.ok(first!.type !== "done" || first!.value.offsets[0] === "1");
  for (const { type } of later) assert.equal(type, "refused");
  await lab.heal();
  const answer = await until("the old leader responds", async () => {
    const answer = await read(old);
    return answer.type === "done" ? answer.value : undefined;
  });
  assert.ok(["2", "3"].includes(answer.offsets[0] ?? ""), JSON.stringify(answer));
});

testUnderLoad("a leader that can receive but not send is replaced", async (
  load,
  cluster,
  lab,
) => {
  const leader = await cluster.leader();
  for (const { id } of cluster.others(leader)) await lab.dropLink(leader.id, id);
  logRecovery("leader cannot send", await load.waitForWrites());
  await newLeader(cluster, leader);
  await load.waitForWrites(20);
  await lab.heal();
  logRecovery("leader cannot send, healed", await load.waitForWrites(20));
});

testUnderLoad("a leader that can send but not receive is replaced", async (
  load,
  cluster,
  lab,
) => {
  const leader = await cluster.leader();
  for (const { id } of cluster.others(leader)) await lab.dropLink(id, leader.id);
  logRecovery("leader cannot receive", await load.waitForWrites());
  await newLeader(cluster, leader);
  await load.waitForWrites(20);
  await lab.heal();
  logRecovery("leader cannot receive, healed", await load.waitForWrites(20));
});

testUnderLoad("writes continue while one link is down", async (
  load,
  _cluster,
  lab,
) => {
  for (const [one, two] of [[1, 2], [2, 3], [3, 1]] as const) {
    await lab.partition([one], [two]);
    logRecovery("link down", await load.waitForWrites(20));
    await sleep(700);
    await load.waitForWrites(20);
    await lab.heal();
  }
});

testUnderLoad("a cluster recovers after all nodes were isolated", async (load, cluster, lab) => {
  await lab.partition([1], [2, 3]);
  await lab.partition([2], [3]);
  const terms = async () => {
    const asked = cluster.nodes.map(({ client }) => client.call(GetClusterStatus, {}));
    return (await Promise.all(asked)).map(({ term }) => term);
  };
  // Pre-vote keeps isolated nodes from raising their terms.
  await until("the terms do not change", async () => {
    const before = await terms();
    await sleep(2_000);
    return String(await terms()) === String(before) || undefined;
  });
  await lab.heal();
  logRecovery("all isolated, healed", await load.waitForWrites(20));
});

testUnderLoad("writes continue with 20 % packet loss", async (load, _cluster, lab) => {
  await lab.dropPackets(0.2);
  logRecovery("20 % packet loss", await load.waitForWrites(60));
  await lab.heal();
  logRecovery("20 % packet loss, healed", await load.waitForWrites(20));
});

testUnderLoad(
  "the majority of five nodes elects a leader when the old one is in the minority",
  async (
    load,
    cluster,
    lab,
  ) => {
    const leader = await cluster.leader();
    const [second, ...rest] = cluster.others(leader);
    await lab.partition([leader.id, second!.id], idsOf(rest));
    logRecovery("leader in the minority", await load.waitForWrites());
    await cluster.leader(rest);
    await load.waitForWrites(20);
    await lab.heal();
    logRecovery("leader in the minority, healed", await load.waitForWrites(20));
  },
  { size: 5 },
);
