// A network partition under load.

import { logRecovery } from "./load/report.ts";
import { idsOf, newLeader, testUnderLoad } from "./partitions.ts";

testUnderLoad("an isolated leader is replaced and follows after the partition heals", async (
  load,
  cluster,
  lab,
) => {
  for (let i = 0; i < 2; i++) {
    const leader = await cluster.leader();
    await load.waitForWrites(20);
    await lab.partition([leader.id], idsOf(cluster.others(leader)));
    logRecovery("leader isolated", await load.waitForWrites());
    await newLeader(cluster, leader);
    await load.waitForWrites(20);
    await lab.heal();
    logRecovery("leader isolated, healed", await load.waitForWrites(20));
    await cluster.leader();
  }
});
