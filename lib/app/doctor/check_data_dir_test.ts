import assert from "node:assert/strict";
import { join } from "@std/path";
import { nodeId } from "../../base/mod.ts";
import { fillDir, NODE, openDir } from "../../../tests/support/storage/data_dirs.ts";
import { forbidReadingLocks } from "../../../tests/support/storage/mandatory_locks.ts";
import { checkDataDir } from "./check_data_dir.ts";

/** Runs `body` with a data directory and a scratch directory, which must be empty afterwards. */
async function withDirs(body: (dir: string, scratch: string) => Promise<void>): Promise<void> {
  const root = await Deno.makeTempDir({ prefix: "conveyor-doctor-test-" });
  const [dir, scratch] = [join(root, "data"), join(root, "scratch")];
  try {
    await Deno.mkdir(scratch);
    await fillDir(dir);
    await body(dir, scratch);
    assert.deepEqual(await Array.fromAsync(Deno.readDir(scratch)), []);
  } finally {
    await Deno.remove(root, { recursive: true });
  }
}

async function fileDigests(dir: string): Promise<Map<string, string>> {
  const digests = new Map<string, string>();
  for await (const { name } of Deno.readDir(dir)) {
    const bytes = await Deno.readFile(join(dir, name));
    const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
    digests.set(name, digest.toHex());
  }
  return digests;
}

Deno.test("a valid directory is described and not changed", () =>
  withDirs(async (dir, scratch) => {
    const before = await fileDigests(dir);
    const diagnosis = await checkDataDir(dir, scratch, NODE);
    assert.ok(diagnosis.kind === "sound", JSON.stringify(diagnosis));
    const { snapshot, ...findings } = diagnosis.findings;
    assert.deepEqual(findings, {
      node_id: 1,
      incarnation: "0011223344556677",
      cluster_id: "c0ffee",
      term: 2,
      voted_for: 2,
      log: { first: 81, last: 200 },
      committed: 195,
      services: 0,
      pipelines: 0,
      records: { waiting: 0, dead: 0, damaged: 0 },
    });
    assert.equal(snapshot?.index, 120);
    assert.deepEqual(await fileDigests(dir), before);
    assert.deepEqual(await checkDataDir(dir, scratch), diagnosis);
  }));

Deno.test("a directory is checked on a system that cannot copy a locked file", () =>
  withDirs(async (dir, scratch) => {
    using _locks = forbidReadingLocks();
    assert.equal((await checkDataDir(dir, scratch, NODE)).kind, "sound");
  }));

Deno.test("a missing directory is fresh", () =>
  withDirs(async (_dir, scratch) => {
    assert.deepEqual(await checkDataDir(join(scratch, "absent"), scratch), { kind: "fresh" });
  }));

Deno.test("a restored directory waits for its first node", () =>
  withDirs(async (_dir, scratch) => {
    const restored = join(scratch, "restored");
    await Deno.mkdir(restored);
    await Deno.writeTextFile(join(restored, "restore.backup"), "");
    assert.deepEqual(await checkDataDir(restored, scratch), { kind: "restored" });
    await Deno.remove(restored, { recursive: true });
  }));

Deno.test("damage is reported with the error of a node and the original path", () =>
  withDirs(async (dir, scratch) => {
    const problemOf = async (expected = NODE) => {
      const diagnosis = await checkDataDir(dir, scratch, expected);
      return diagnosis.kind === "damaged" ? diagnosis.problem : diagnosis.kind;
    };
    assert.match(
      await problemOf(nodeId(2)),
      new RegExp(`^data directory ${RegExp.escape(dir)} belongs to node 1`),
    );
    const mark = await Deno.readFile(join(dir, "log.mark"));
    await Deno.remove(join(dir, "log.mark"));
    assert.match(await problemOf(), / has lost log\.mark/);
    await Deno.writeFile(join(dir, "log.mark"), mark);
    const wal = join(dir, "raft.kv-wal");
    const name = (await Deno.stat(wal).then(({ size }) => size > 0, () => false))
      ? wal
      : join(dir, "raft.kv");
    const bytes = await Deno.readFile(name);
    for (let at = 4_096; at < bytes.length; at += 512) bytes[at]! ^= 0xff;
    await Deno.writeFile(name, bytes);
    assert.match(await problemOf(), /./);
    assert.notEqual(await problemOf(), "sound");
    await Deno.remove(join(dir, "identity.json"));
    assert.match(await problemOf(), /has a database but no identity\.json/);
  }));

Deno.test("the directory of a running node is rejected", () =>
  withDirs(async (dir, scratch) => {
    const running = await openDir(dir);
    try {
      await assert.rejects(checkDataDir(dir, scratch), {
        code: "failed_precondition",
        message: `a node is running on ${dir}; stop it first`,
      });
    } finally {
      running.close();
    }
    await assert.rejects(checkDataDir(dir, join(scratch, "absent")), /cannot be copied to/);
  }));
