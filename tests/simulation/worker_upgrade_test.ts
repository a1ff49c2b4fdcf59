import assert from "node:assert/strict";
import { ConveyorError } from "../../lib/base/mod.ts";
import { sleep } from "../../lib/base/wait.ts";
import { NodeControlPlane } from "../../lib/cluster/node/control_plane.ts";
import { FEATURE_VERSION, WORKERS_VERSION } from "../../lib/cluster/state/mod.ts";
import { Holders } from "../../lib/engine/replication/nodes/holders.ts";
import { CopyStore } from "../../lib/engine/replication/records/copy_store.ts";
import { BalanceCluster } from "./balance/cluster.ts";
import { crashProcess, startProcess } from "./lifecycle.ts";
import { explain } from "./mod.ts";
import { all, patch, patchValue } from "./mutants/mutant.ts";
import { batchOf } from "./records/wire.ts";
import { addWorker } from "./workers.ts";

function actAsVersion7(): () => void {
  return all(
    patch(NodeControlPlane.prototype, "askFeatureVersion", () => () => Promise.resolve(7)),
    patchValue(Holders.prototype, "copyCount", 1),
  );
}

function refuseCopies(): () => void {
  const refuse = () => Promise.reject(new ConveyorError("unavailable", "the disk is nearly full"));
  return patch(CopyStore.prototype, "store", () => refuse);
}

Deno.test("a worker's disk counts until its older records have their second voter", async () => {
  const cluster = new BalanceCluster(1, 3);
  const { world } = cluster;
  const seen: { version: number; holders: number }[] = [];
  const observe = async (): Promise<void> => {
    await sleep(world.time, 8_000);
    const stores = world.activeVoters.map((it) => it.process!.records!.router.copies.copyStore);
    const holders = stores.filter((it) => !it.isEmpty).length;
    seen.push({ version: world.ledger.reference.featureVersion, holders });
  };
  let undo = actAsVersion7();
  const result = await cluster.run(async () => {
    const worker = await addWorker(world);
    await cluster.create({
      id: "a",
      input: "service",
      partitionCount: 1,
      node: 0,
      hasHolds: false,
    });
    await cluster.commit({ type: "pause_pipeline", pipelineId: "a", stageId: "", reason: "" });
    await sleep(world.time, 5_000);
    const client = { signal: new AbortController().signal, onBackpressure: () => {} };
    await worker.process!.records!.router.pushes.push([batchOf("a", [1])], client);
    await observe();

    crashProcess(world, worker.process!, "upgrade");
    undo();
    undo = refuseCopies();
    startProcess(world, worker);
    await observe();

    undo();
    await observe();
  }, 60).finally(() => undo());
  assert.equal(result.violation, undefined, explain(result));
  assert.deepEqual(seen, [
    { version: WORKERS_VERSION, holders: 1 },
    { version: WORKERS_VERSION, holders: 1 },
    { version: FEATURE_VERSION, holders: 2 },
  ]);
});
