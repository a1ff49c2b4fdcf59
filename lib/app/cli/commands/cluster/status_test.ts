import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { run, StatusError, withServer } from "../../fixtures_test.ts";

const STATUS = {
  cluster_id: "c0ffee",
  leader_id: 2,
  term: 4,
  revision: 17,
  problems: null,
  health: "degraded",
  warnings: ["certificate a.crt expires on 2026-01-31T12:00:00Z; renew it"],
  nodes: [
    {
      id: 1,
      address: "10.0.0.1:50052",
      role: "follower",
      healthy: true,
      match_index: 17,
      partitions_active: 4,
      load: 0.824,
    },
    {
      id: 2,
      address: "10.0.0.2:50052",
      role: "leader",
      healthy: true,
      match_index: 17,
      partitions_active: 0,
      load: 0,
    },
    {
      id: 3,
      address: "10.0.0.3:50052",
      role: "follower",
      healthy: false,
      match_index: 9,
      partitions_active: null,
      load: null,
    },
  ],
};

Deno.test("status shows health, leader and nodes", () =>
  withServer(async (_server, runOnServer) => {
    const nodes = `NODE   ADDRESS          ROLE       HEALTHY   MATCH INDEX   PARTITIONS   LOAD
1      10.0.0.1:50052   follower   yes       17            4            82%
2      10.0.0.2:50052   leader     yes       17            0            0%
3      10.0.0.3:50052   follower   no        9             -            -
`;
    assert.equal(
      (await runOnServer("status")).out,
      `Cluster:   c0ffee
Health:    degraded
Leader:    node 2 (term 4)
Revision:  17
Source:    node 1, version 1.2.3
Warning:   certificate a.crt expires on 2026-01-31T12:00:00Z; renew it

${nodes}`,
    );
    assert.deepEqual(JSON.parse((await runOnServer("status", "-o", "json")).out), STATUS);
    assert.equal((await runOnServer("get", "cluster")).out, nodes);
    const cluster = JSON.parse((await runOnServer("get", "cluster", "-o", "json")).out);
    assert.equal(cluster.commit_index, "17");
  }));

Deno.test("status --watch continues after an error", () =>
  withServer(async (server) => {
    const printed: string[] = [];
    const delays: number[] = [];
    const stop = new Error("stop");
    const watching = run([
      "status",
      "--watch",
      "--interval",
      "3",
      "-o",
      "json",
      "--server",
      server.address,
    ], {
      out: (text) => printed.push(text),
      err: (text) => printed.push(text),
      timers: {
        after: (delay, work) => {
          delays.push(delay);
          if (delays.length === 3) throw stop;
          server.beforeCall = () => {
            if (delays.length === 1) throw new StatusError(Code.INTERNAL, "temporary");
          };
          work();
          return () => {};
        },
      },
    });
    await assert.rejects(watching, stop);
    assert.deepEqual(delays, [3_000, 3_000, 3_000]);
    assert.deepEqual([printed[0], printed[2]].map((line) => JSON.parse(line ?? "")), [
      STATUS,
      STATUS,
    ]);
    assert.equal(printed[1], `${server.address}: INTERNAL: temporary\n`);
  }));
