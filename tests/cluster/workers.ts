// Workers that accept records, and then stop or vanish.

import assert from "node:assert/strict";
import { type TestCluster, withCluster } from "../support/cluster.ts";
import type { TestWorker } from "../support/test_worker.ts";
import { retry, until } from "../support/until.ts";
import { applyPipelines, cli, pipelineWhen, post, range, Receiver } from "./webhooks.ts";

export const QUICK_REMOVAL = { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "2" } as const;

/** Waits until the cluster has exactly these workers. */
export async function expectWorkers(
  cluster: TestCluster,
  workers: readonly TestWorker[],
): Promise<void> {
  await retry("the workers are listed", async () => {
    const listed = (await cluster.node(1).status())?.nodes.filter((it) => it.is_worker);
    assert.deepEqual(
      listed?.map((it) => Number(it.node_id)).sort(),
      workers.map(({ id }) => id).sort(),
    );
  });
}

/** Checks that nothing is lost if one worker stops, and two are destroyed with waiting records and dead letters. */
export function loseWorkers(size: number): Promise<void> {
  return withCluster({ size, env: QUICK_REMOVAL }, async (cluster) => {
    await using receiver = new Receiver();
    const voter = cluster.node(1);
    const workers = await Promise.all(range(1, 3).map(() => cluster.createWorker().start()));
    const [leaving, ...doomed] = workers;
    assert.match((await cli(voter, "get", "cluster")).stdout, /1000003 +\S+ +worker/);
    const names = range(1, size + 3).map((n) => `hooks-${n}`);
    await applyPipelines(
      cluster,
      receiver,
      Object.fromEntries(names.map((it) => [it, "{ http: {} }"])),
    );
    const postToAll = (via: readonly Pick<TestWorker, "process">[], n: number, note = "") =>
      Promise.all(
        names.map((name, i) =>
          retry("a post is accepted", () => post(via[i % via.length]!, n, { name, note }))
        ),
      );
    const expectLedgers = async (delivered: number, dead: number): Promise<void> => {
      for (const name of names) {
        await pipelineWhen(
          voter,
          name,
          ({ ledger, lost }) =>
            ledger.accepted === delivered + dead && ledger.delivered === delivered &&
            ledger.dead === dead && lost.length === 0,
        );
        assert.deepEqual(receiver.numbers(name), range(1, delivered));
      }
    };

    receiver.status = 400;
    await postToAll([...workers, ...cluster.nodes], 1);
    await expectLedgers(1, 0);
    await postToAll(workers, 100, "bad");
    await postToAll(workers, 2);
    await leaving!.stop();
    await expectWorkers(cluster, doomed);
    await expectLedgers(2, 1);

    receiver.status = 503;
    for (const n of range(3, 10)) await postToAll(doomed, n);
    await until("the workers have partitions and dead letters", async () => {
      const listed = (await voter.status())?.nodes.filter((it) => it.is_worker);
      return listed?.every((it) => it.partitions_owned > 0 && it.dead_letters !== "0") || undefined;
    });
    await Promise.all(doomed.map((worker) => worker.destroy()));
    receiver.status = 400;
    await expectWorkers(cluster, []);
    // The idempotency keys are still known.
    for (const n of [1, 10, 11]) await postToAll([voter], n);
    await expectLedgers(11, 1);
    await retry("the voters have the dead letters", async () => {
      const counts = (await voter.status())?.nodes.map((it) => Number(it.dead_letters));
      assert.equal(counts?.reduce((sum, count) => sum + count), names.length);
    });
  });
}
