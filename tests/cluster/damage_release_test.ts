// Damaged files: the node refuses to start or catches up with the others. It never serves wrong data.

import assert from "node:assert/strict";
import { integerBetween, type Rng, seededRng } from "../../lib/base/mod.ts";
import { type ClusterNode, withCluster } from "../support/cluster.ts";
import { copyDir } from "../support/storage/data_dirs.ts";
import { withTimeout } from "../support/until.ts";
import { logMeasurement } from "./load/report.ts";
import { type Load, withLoad } from "./load/load.ts";

type Damage = (dir: string, rng: Rng) => Promise<void>;

/** Flips one bit in each of three consecutive bytes. */
function flipBits(file: string): Damage {
  return async (dir, rng) => {
    const bytes = await Deno.readFile(`${dir}/${file}`);
    const at = integerBetween(rng, 0, bytes.length);
    for (const i of [at, at + 1, at + 2]) {
      if (i < bytes.length) bytes[i]! ^= 1 << integerBetween(rng, 0, 8);
    }
    await Deno.writeFile(`${dir}/${file}`, bytes);
  };
}

const DAMAGES: readonly (readonly [string, Damage])[] = [
  ["flipped bits in the database", flipBits("raft.kv")],
  ["flipped bits in its write-ahead log", flipBits("raft.kv-wal")],
  ["other flipped bits in its write-ahead log", flipBits("raft.kv-wal")],
  ["a deleted write-ahead log", (dir) => Deno.remove(`${dir}/raft.kv-wal`)],
  ["half a write-ahead log", async (dir) => {
    const { size } = await Deno.stat(`${dir}/raft.kv-wal`);
    await Deno.truncate(`${dir}/raft.kv-wal`, size >> 1);
  }],
  ["an empty database", async (dir) => {
    await Deno.remove(`${dir}/raft.kv-wal`);
    await Deno.truncate(`${dir}/raft.kv`, 0);
  }],
];

/** Returns whether the node refused to start. If so, restores an intact copy of its files. */
async function crashAndDamage(load: Load, node: ClusterNode, damage: Damage, rng: Rng) {
  await load.waitForWrites(15);
  await node.kill();
  const copy = `${node.dataDir}-copy`;
  await copyDir(node.dataDir, copy);
  await damage(node.dataDir, rng);
  const process = node.spawn({ peers: null });
  const isRefused = await withTimeout(
    "the node starts or fails",
    process.address().then(() => false, () => true),
  );
  if (isRefused) {
    const { code, log, errors } = await process.exited;
    assert.deepEqual([code, log.at(-1)?.level, errors], [1, "error", ""], process.describe());
    logMeasurement(`refused: ${log.at(-1)?.message}`);
    await load.waitForWrites(5);
    await Deno.remove(node.dataDir, { recursive: true });
    await Deno.rename(copy, node.dataDir);
    await node.restart();
  } else {
    await Deno.remove(copy, { recursive: true });
  }
  return isRefused;
}

Deno.test("a cluster under load tolerates damaged files of single nodes", () =>
  withCluster({}, (cluster) =>
    withLoad(cluster, async (load) => {
      const rng = seededRng(7);
      let refusals = 0;
      for (const [i, [what, damage]] of DAMAGES.entries()) {
        const node = cluster.node(i % cluster.nodes.length + 1);
        const isRefused = await crashAndDamage(load, node, damage, rng);
        logMeasurement(`${what}: ${isRefused ? "refused" : "harmless"}`);
        if (isRefused) refusals++;
      }
      assert.ok(refusals >= 2, "damage was not detected");
    })));
