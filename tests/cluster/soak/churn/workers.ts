// Churn of workers, which take their share of the other churn's partitions.

import { PROTOS } from "../../../support/cluster.ts";
import type { TestWorker } from "../../../support/test_worker.ts";
import { sleep, until } from "../../../support/until.ts";
import type { Churn, World } from "./churn.ts";

/** A record that has arrived so long before a kill is committed, and must not come again. */
const COMMIT_MS = 3_000;
/** Time for the sinks to read what a killed worker has sent. */
const READ_MS = 1_000;

/** Stops one of two workers, and destroys both in every third round. New ones replace them. */
export const WORKER_CHURN: Churn = {
  name: "workers",
  everyMs: 20_000,
  async prepare(world) {
    const workers = [await world.startWorker(), await world.startWorker()];
    return async (round) => {
      const isKill = round % 3 === 2;
      const gone = workers.splice(0, isKill ? 2 : 1);
      if (isKill) await destroy(world, gone);
      else await Promise.all(gone.map((worker) => worker.stop().then(() => worker.destroy())));
      while (workers.length < 2) workers.push(await world.startWorker());
      const terms = new Set<string>();
      await until("the old workers are removed", async () => {
        const { nodes, term } = await world.clients.call(PROTOS.admin.GetClusterStatus, {});
        terms.add(term);
        return nodes.filter((it) => it.is_worker).length === workers.length || undefined;
      }, { everyMs: 1_000, state: () => `terms: ${[...terms]}` });
    };
  },
};

async function destroy({ tally }: World, workers: readonly TestWorker[]): Promise<void> {
  const ended = workers.find(({ process }) => !process.isRunning);
  if (ended) throw new Error(`worker ${ended.id} has ended\n${ended.process.describe()}`);
  tally.isCrashing = true;
  await sleep(COMMIT_MS);
  await Promise.all(workers.map((worker) => worker.destroy()));
  await sleep(READ_MS);
  tally.isCrashing = false;
}
