// The data directories of a cluster whose waiting records and dead letters have copies.

import assert from "node:assert/strict";
import { join } from "@std/path";
import type { Program } from "../../scripts/program.ts";
import {
  applyPipelines,
  pipelineWhen,
  post,
  range,
  Receiver,
  retryCli,
  whenFinished,
} from "../cluster/webhooks.ts";
import { withNodes } from "../support/cluster.ts";
import { run } from "../support/commands.ts";
import { runProgram } from "../support/nodes.ts";
import { retry, until } from "../support/until.ts";

/** In the folder of a release. Those before 0.5.0 have none. */
export const COPIES_ARCHIVE = "copies.tar.gz";
/** The same cluster with a worker as the owner. Releases before 0.8.0 have none. */
export const WORKER_COPIES_ARCHIVE = "worker_copies.tar.gz";
/** The saved cluster has two voters, so each is the owner or has all copies. */
export const NODE_FOLDERS: readonly string[] = ["node-1", "node-2"];

const SOURCES = { hooks: "{ http: {} }" };
const DEAD = 2;
const WAITING = range(4, 9);

export function saveCopies(
  program: Program,
  archive: string,
  owner: "voter" | "worker",
): Promise<void> {
  const env: Record<string, string> = {};
  if (owner === "worker") env.CONVEYOR_RECORDS__PREFER_WORKERS = "true";
  return withNodes({ size: NODE_FOLDERS.length, env }, async (cluster) => {
    await using receiver = new Receiver();
    receiver.status = 400;
    await Promise.all(cluster.nodes.map((node) => node.start({ program })));
    const worker = owner === "worker" ? await cluster.createWorker().start({ program }) : undefined;
    await applyPipelines(cluster, receiver, SOURCES);
    const node = cluster.node(1);
    await retry("post 1", () => post(node, 1));
    if (worker !== undefined) {
      await until("the worker owns the partition", async () => {
        const listed = (await node.status())?.nodes.find((it) => it.is_worker);
        return listed?.partitions_owned === 1 || undefined;
      });
    }
    for (const n of range(2, 3)) {
      await retry(`post ${n}`, () => post(node, n, { note: n === DEAD ? "bad" : "" }));
    }
    await whenFinished(node, "hooks");
    // A later node must not call the port of this receiver.
    await retryCli(node, "pause", "hooks");
    for (const n of WAITING) await post(node, n);
    await pipelineWhen(
      node,
      "hooks",
      (it) => it.backlog === WAITING.length && it.dead_letters === 1 && it.on_one_disk === 0,
    );
    await Promise.all([...cluster.nodes.map((node) => node.kill()), worker?.dispose()]);
    await run("tar", "-czf", archive, "--exclude=audit", "-C", cluster.dir, ...NODE_FOLDERS);
  });
}

/** The saved nodes have lost their addresses, so each is restored alone. */
export function checkCopies(dir: string, folder: string): Promise<void> {
  return withNodes({ size: 1 }, async (cluster) => {
    await using receiver = new Receiver();
    receiver.status = 200;
    const node = cluster.node(1);
    const { code, stderr } = await runProgram([
      "restore",
      join(dir, folder),
      "--data-dir",
      node.dataDir,
    ]);
    assert.equal(code, 0, stderr);
    await node.restart();
    await applyPipelines(cluster, receiver, SOURCES);
    await retryCli(node, "resume", "hooks");
    await until(
      "the waiting records",
      () => receiver.numbers("hooks").length >= WAITING.length || undefined,
    );
    await pipelineWhen(
      node,
      "hooks",
      (it) => it.dead_letters === 1,
    );
    await retryCli(node, "dead", "replay", "hooks");
    await whenFinished(node, "hooks");
    assert.deepEqual(receiver.numbers("hooks"), [...WAITING, DEAD]);
  });
}
