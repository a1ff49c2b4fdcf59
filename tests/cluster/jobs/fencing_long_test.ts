// Two attempts of a job must never write at the same time.

import assert from "node:assert/strict";
import { withCluster } from "../../support/cluster.ts";
import { needs } from "../../support/needs/mod.ts";
import { until } from "../../support/until.ts";
import { retryCli } from "../webhooks.ts";
import { childrenOf, hasEnded, manifestOf, signalAll } from "./runs.ts";

Deno.test("the run of a frozen node, or of a frozen machine, writes nothing after its successor has begun", async () => {
  await needs("linux", "signals");
  // Each attempt counts from 1, so a write of an earlier attempt breaks the row.
  const ids: number[] = [];
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      ids.push((await request.json()).id);
      return new Response();
    },
  );
  const attemptCount = () => ids.filter((id) => id === 1).length;
  const spec = `
  retries: 9
  backoff: 0s
  source: { generate: { rate: 20, count: 100000 } }
  sink: { http: { url: "http://127.0.0.1:${server.addr.port}/" } }`;
  await withCluster({ env: { CONVEYOR_JOBS__LEASE_SECS: "2" } }, async (cluster) => {
    await Deno.writeTextFile(`${cluster.dir}/a.yaml`, manifestOf("a", spec));
    await retryCli(cluster.node(1), "apply", "-f", `${cluster.dir}/a.yaml`);
    await retryCli(cluster.node(1), "run", "job", "a", "--no-wait");
    for (const freezesRun of [false, true]) {
      await until("an attempt writes", () => (ids.at(-1) ?? 0) > 5 || undefined);
      const node = await until(
        "its node",
        () => cluster.nodes.find((it) => childrenOf(it).some((pid) => !hasEnded(pid))),
      );
      const runs = childrenOf(node);
      const pids = [node.process.pid, ...freezesRun ? runs : []];
      const before = attemptCount();
      signalAll(pids, "SIGSTOP");
      await until("another attempt writes", () => attemptCount() > before || undefined)
        .finally(() => signalAll(pids, "SIGCONT"));
      await until("the old process ends", () => runs.every(hasEnded) || undefined);
    }
    const stray = ids.findIndex((id, i) => id !== 1 && id !== (ids[i - 1] ?? 0) + 1);
    assert.equal(stray, -1, ids.join());
  });
});
