// Slow, stalled and broken connections between nodes under load.

import assert from "node:assert/strict";
import { type TestCluster, withCluster } from "../support/cluster.ts";
import { type NetLab, withNetLab } from "../support/network/net_lab.ts";
import { NO_FAULT } from "../support/network/tcp_proxy.ts";
import { sleep } from "../support/until.ts";
import { logRecovery } from "./load/report.ts";
import { type Load, withLoad } from "./load/load.ts";

function testLinks(
  name: string,
  body: (load: Load, cluster: TestCluster, lab: NetLab) => Promise<void>,
): void {
  Deno.test(name, () =>
    withNetLab(3, async (lab) => {
      await lab.startProxies();
      await withCluster(
        { addresses: lab.addresses },
        (cluster) => withLoad(cluster, (load) => body(load, cluster, lab)),
      );
    }));
}

testLinks("writes continue after delays that exceed the election timeout", async (
  load,
  _cluster,
  lab,
) => {
  await lab.controlProxies({ type: "fault", fault: { ...NO_FAULT, delayMs: 20, jitterMs: 60 } });
  logRecovery("delay of 20 to 80 ms", await load.waitForWrites(30));
  await lab.controlProxies({ type: "fault", fault: { ...NO_FAULT, delayMs: 200, jitterMs: 500 } });
  // Elections can fail with this delay, so there may be no writes.
  await sleep(4_000);
  await lab.controlProxies({ type: "heal" });
  logRecovery("delay of 200 to 700 ms, healed", await load.waitForWrites(30));
});

testLinks("messages of an old leader that arrive after its replacement have no effect", async (
  load,
  cluster,
  lab,
) => {
  for (let i = 0; i < 2; i++) {
    const leader = await cluster.leader();
    const from = lab.ips[leader.id - 1]!;
    await lab.controlProxies({ type: "fault", from, fault: { ...NO_FAULT, stalled: true } });
    logRecovery("messages of the leader stalled", await load.waitForWrites());
    const next = await cluster.leader(cluster.others(leader));
    assert.notEqual(next.id, leader.id);
    await load.waitForWrites(20);
    await lab.controlProxies({ type: "heal" });
    logRecovery("messages of the old leader delivered", await load.waitForWrites(20));
  }
});

testLinks("writes continue after connections break repeatedly", async (load, cluster, lab) => {
  for (let i = 0; i < 15; i++) {
    await lab.controlProxies({ type: "cut" });
    await sleep(30 * i);
  }
  logRecovery("all connections closed", await load.waitForWrites(30));
  await cluster.leader();
});
