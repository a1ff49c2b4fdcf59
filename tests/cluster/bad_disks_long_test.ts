// The rows for bad and full disks of the table "What survives" in docs/guarantees.md.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { statfs } from "node:fs/promises";
import { join } from "@std/path";
import type { ClusterNode } from "../support/cluster.ts";
import { runProgram, withTempDir } from "../support/nodes.ts";
import { copyDir } from "../support/storage/data_dirs.ts";
import { withSmallDisk } from "../support/storage/small_disk.ts";
import {
  applyManifest,
  destroy,
  pipelineWhen,
  post,
  range,
  Receiver,
  whenFinished,
} from "./webhooks.ts";
import { copyRecordFiles, postAll, postToHolder, whenCopied, withHooks } from "./bad_disks.ts";

const MIB = 1 << 20;
/** Longer than a restart, which would otherwise move the records to other nodes. */
const LONG_TIMEOUT = { env: { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "15" } };

async function expectOnce(
  node: ClusterNode,
  gone: ClusterNode,
  receiver: Receiver,
  count: number,
): Promise<void> {
  receiver.status = 200;
  await receiver.expect("hooks", count);
  const { ledger, lost } = await whenFinished(node, "hooks", gone);
  assert.deepEqual([ledger.accepted, ledger.delivered, lost], [count, count, []]);
  assert.equal(receiver.numbers("hooks").length, count);
}

Deno.test("owner and holder come back with an older disk, and then the owner is lost", () =>
  withHooks(async ([owner, holder, other], receiver) => {
    let count = 0;
    for (const node of [owner, holder]) {
      await postAll(owner, count + 1, count += 50);
      await whenCopied(other, count);
      node.pause();
      await copyRecordFiles(node.dataDir, `${node.dataDir}-older`);
      node.resume();
      await postAll(owner, count + 1, count += 100);
      await node.kill();
      await copyRecordFiles(`${node.dataDir}-older`, node.dataDir);
      await node.restart();
      await whenCopied(other, count);
    }
    await destroy(owner);
    await expectOnce(other, owner, receiver, count);
  }));

type BadDatabase = { readonly damage: (dataDir: string) => Promise<void>; readonly error: RegExp };

const BAD_DATABASES: readonly BadDatabase[] = [{
  damage: (dataDir) => Deno.truncate(join(dataDir, "records.kv-wal"), 4_096),
  error: /has lost the last .* "refill --data-dir DIR"/,
}, {
  async damage(dataDir) {
    for (const name of ["records.kv", "records.kv-wal"]) {
      await Deno.writeTextFile(join(dataDir, name), "no database".repeat(1_000));
    }
  },
  error: /not a database.* "refill --data-dir DIR"/,
}];

Deno.test("a node with a cut or unreadable database is refilled with records, dead letters, keys and counts", () =>
  withTempDir((folder) =>
    withHooks(async ([owner, holder, other], receiver, cluster) => {
      receiver.status = 400;
      await postAll(owner, 1, 10);
      await postAll(owner, 1_001, 1_005, "bad");
      await whenCopied(other, 0, 5);
      receiver.status = 503;
      await postAll(owner, 11, 200);
      const log = join(folder, "log.jsonl");
      const addLines = (from: number, to: number): Promise<void> =>
        Deno.writeTextFile(log, range(from, to).map((n) => `{"n":${n}}\n`).join(""), {
          append: true,
        });
      await addLines(1, 20);
      await applyManifest(
        cluster,
        JSON.stringify({
          apiVersion: "conveyor.etl/v1",
          kind: "Pipeline",
          metadata: { name: "log" },
          spec: {
            node: owner.id,
            source: { file: { path: log, follow: true } },
            sink: { http: { url: receiver.url("log"), batch: "json" } },
          },
        }),
      );
      let count = 20;
      for (const { damage, error } of BAD_DATABASES) {
        await pipelineWhen(other, "log", (it) =>
          it.ledger.accepted === count && it.on_one_disk === 0);
        await Promise.all(cluster.nodes.map((node) =>
          node.kill()
        ));
        await damage(owner.dataDir);
        await addLines(count + 1, count += 5);
        owner.spawn({ peers: null });
        const { code, log: lines } = await owner.waitForExit();
        assert.equal(code, 1);
        assert.match(lines.at(-1)?.message ?? "", error);

        const refill = await runProgram(["refill", "--data-dir", owner.dataDir]);
        assert.match(refill.stdout, /moved the record files of node 1 to /, refill.stderr);
        // The node with the copies is the last to start.
        await Promise.all([owner.restart(), other.restart()]);
        await cluster.leader([owner, other]);
        await holder.restart();
        await whenCopied(other, 190, 5);
      }
      assert.match((await runProgram(["refill", "--data-dir", owner.dataDir])).stderr, /is in use/);
      assert.deepEqual(await post(owner, 3), { accepted: 1, duplicates: 1 });
      receiver.status = 200;
      await receiver.expect("hooks", 200);
      const { ledger } = await whenFinished(other, "hooks");
      assert.deepEqual([ledger.accepted, ledger.delivered, ledger.dead], [205, 200, 5]);
      await receiver.expect("log", 30);
      // Records that are delivered at once count only with their commit.
      await pipelineWhen(other, "log", ({ ledger }) => ledger.accepted >= 30);
      const ofLog = await whenFinished(other, "log");
      assert.deepEqual([receiver.numbers("log"), ofLog.ledger.accepted], [range(1, 30), 30]);
    }, { env: { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "4", CONVEYOR_STEPS__PATHS: folder } })
  ));

/** Flips a bit wherever the files have the payload of record `n`. */
async function damageRecord({ dataDir }: ClusterNode, n: number): Promise<void> {
  // Closing the database moves its write-ahead log, which has checksums of its own, into the file.
  const path = join(dataDir, "records.kv");
  (await Deno.openKv(path)).close();
  const bytes = Buffer.from(await Deno.readFile(path));
  const text = `{"n":${n},`;
  assert.ok(bytes.includes(text));
  for (let at; (at = bytes.indexOf(text)) >= 0;) bytes[at + 2]! ^= 1;
  await Deno.writeFile(path, bytes);
}

Deno.test("a damaged record is read from its copy, and a damaged copy is made again", () =>
  withHooks(async (nodes, receiver) => {
    const [owner, holder, other] = nodes;
    await postToHolder(nodes, 100);
    for (const [node, n] of [[owner, 40], [holder, 40], [holder, 70]] as const) {
      await node.kill();
      await damageRecord(node, n);
      await node.restart();
      await whenCopied(other, 100);
    }
    await destroy(owner);
    await expectOnce(other, owner, receiver, 100);
  }, LONG_TIMEOUT));

Deno.test("a takeover on disks that are 90 % full delivers everything", async () => {
  const note = "x".repeat(100_000);
  const run = (dirs: readonly string[]) =>
    withHooks(async ([owner, holder], receiver) => {
      await postAll(owner, 1, 190, note);
      // The other node gets the next copies, and neither has room for all.
      holder.pause();
      await postAll(owner, 191, 191, note);
      holder.resume();
      await postAll(owner, 192, 300, note);
      await whenCopied(holder, 300);
      for (const dir of dirs) {
        const { bavail, blocks, bsize } = await statfs(dir);
        await Deno.writeFile(
          `${dir}/filler`,
          new Uint8Array(Math.floor(bavail - blocks / 10) * bsize),
        );
      }
      await destroy(owner);
      await expectOnce(holder, owner, receiver, 300);
    }, { dataDir: (id) => id === 1 ? undefined : `${dirs[id - 2]}/data` });
  await withSmallDisk(
    64 * MIB,
    (two) => withSmallDisk(64 * MIB, (three) => run([two, three])),
  );
});

Deno.test("a cluster that is restored from a holder delivers the copies", () =>
  withHooks(async (nodes, receiver) => {
    const [owner, holder, other] = nodes;
    await postToHolder(nodes, 100);
    await Promise.all([destroy(owner), destroy(other), holder.kill()]);
    const old = `${holder.dataDir}-old`;
    await copyDir(holder.dataDir, old);
    await Deno.remove(holder.dataDir, { recursive: true });
    const { stdout, stderr } = await runProgram(["restore", old, "--data-dir", holder.dataDir]);
    assert.match(stdout, /100 waited for delivery; they are kept/, stderr);
    await holder.restart();
    receiver.status = 200;
    await receiver.expect("hooks", 100);
    assert.deepEqual(await post(holder, 7), { accepted: 1, duplicates: 1 });
    await postAll(holder, 101, 101);
    await receiver.expect("hooks", 101);
  }));
