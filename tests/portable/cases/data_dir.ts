/** Restarts, backups, and the lock of a data directory. */
import assert from "node:assert/strict";
import { until } from "../../support/until.ts";
import type { Case } from "../case.ts";
import { apply, listServiceIds, nodeArguments, register, startNode } from "../support/node.ts";
import { formatRows, parseIds } from "../support/rows.ts";
import type { Workspace } from "../support/workspace.ts";

const FOLLOWER = {
  source: { file: { path: "in.jsonl", follow: true } },
  sink: { file: "out.jsonl" },
};

/** Waits until `id` is delivered, and returns all ids that are. */
function awaitDelivery(work: Workspace, id: number): Promise<number[]> {
  return until(`the delivery of row ${id}`, () => {
    const ids = parseIds(work.lines("out.jsonl").join("\n"));
    return ids.includes(id) ? ids : undefined;
  });
}

/** Stops a node between two rows of a followed file, and returns its exit code and the delivered ids. */
async function restart(
  work: Workspace,
  signal: "SIGKILL" | "SIGTERM",
): Promise<{ code: number; ids: number[] }> {
  work.write("in.jsonl", formatRows([{ id: 1 }]));
  const first = await startNode(work, { dataDir: "node" });
  await apply(work, first, FOLLOWER);
  await awaitDelivery(work, 1);
  const { code } = await first.process.stop(signal);
  work.append("in.jsonl", formatRows([{ id: 2 }]));
  await startNode(work, { dataDir: "node" });
  return { code, ids: await awaitDelivery(work, 2) };
}

export const DATA_DIR_CASES: readonly Case[] = [
  {
    name: "a killed node restarts with its pipeline, and loses no row",
    async run(work) {
      const { ids } = await restart(work, "SIGKILL");
      assert.deepEqual([...new Set(ids)], [1, 2]);
    },
  },
  {
    name: "a node stops on SIGTERM, and repeats no row after its restart",
    needs: "signals",
    async run(work) {
      assert.deepEqual(await restart(work, "SIGTERM"), { code: 0, ids: [1, 2] });
    },
  },
  {
    name: "a backup restores the state from the time when it was saved",
    async run(work) {
      const node = await startNode(work, { dataDir: "node" });
      await register(work, node, "before");
      await work.run("backup", "save", "cluster.backup", "--server", node.grpc);
      await register(work, node, "after");
      await node.process.stop("SIGKILL");
      await work.run("restore", "cluster.backup", "--data-dir", "restored");
      const restored = await startNode(work, { dataDir: "restored" });
      assert.deepEqual(await listServiceIds(work, restored), ["before"]);
    },
  },
  {
    name: "doctor and restore read the data directory of a stopped node",
    async run(work) {
      const node = await startNode(work, { dataDir: "node" });
      await register(work, node, "vat-1");
      await node.process.stop("SIGKILL");
      assert.match((await work.run("doctor", "--data-dir", "node")).stdout, /State: +1 service/);
      await work.run("restore", "node", "--data-dir", "restored");
      const restored = await startNode(work, { dataDir: "restored" });
      assert.deepEqual(await listServiceIds(work, restored), ["vat-1"]);
    },
  },
  {
    name: "a second node on a data directory is refused, and the first continues",
    async run(work) {
      const node = await startNode(work, { dataDir: "node" });
      const { code, stdout, stderr } = await work.attempt(...nodeArguments({ dataDir: "node" }));
      assert.notEqual(code, 0);
      assert.match(stdout + stderr, /data directory .*node is in use/);
      await register(work, node, "vat-1");
    },
  },
];
