import assert from "node:assert/strict";
import { join } from "@std/path";
import { withGrpcServer } from "../../../../../tests/support/grpc_server.ts";
import { assertMode } from "../../../../../tests/support/file_modes.ts";
import { BackupFiles } from "../../../../cluster/storage/mod.ts";
import { run } from "../../fixtures_test.ts";

/** A server whose disk has room for `spaceBytes` of each write. */
async function withServer(
  spaceBytes: number,
  body: (server: string, dir: string) => Promise<void>,
): Promise<void> {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-backup-" });
  const backups = new BackupFiles(join(dir, "node"), (bytes) => bytes <= spaceBytes);
  try {
    await withGrpcServer(({ server }) => body(server.address, dir), { backups });
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
}

Deno.test("a saved backup can be verified, and leaves nothing on the node", () =>
  withServer(Infinity, async (server, dir) => {
    const file = join(dir, "x.backup");
    const saved = await run(["backup", "save", file, "--server", server]);
    assert.match(saved.out, new RegExp(`^saved revision 0 to ${RegExp.escape(file)}\n  Cluster: `));
    const verified = await run(["backup", "verify", file, "-o", "json"]);
    const { revision, services, waiting_records } = JSON.parse(verified.out);
    assert.deepEqual([revision, services, waiting_records], [0, 0, 0]);
    assert.deepEqual(await Array.fromAsync(Deno.readDir(join(dir, "node"))), []);
    const restored = await run(["restore", file, "--data-dir", join(dir, "data")]);
    assert.match(restored.out, /^restored revision 0 /);
    const again = await run(["restore", file, "--data-dir", join(dir, "data")]);
    assert.deepEqual([again.code, again.out], [1, ""]);
    assert.match(again.err, /is not empty; restore into a new directory/);
  }));

Deno.test("a failed backup keeps the older file", () =>
  withServer(10, async (server, dir) => {
    const file = join(dir, "x.backup");
    await Deno.writeTextFile(file, "older");
    const { code, err } = await run(["backup", "save", file, "--server", server]);
    assert.deepEqual([code, await Deno.readTextFile(file)], [1, "older"]);
    assert.match(err, /RESOURCE_EXHAUSTED: the disk of this node is nearly full/);
    assert.match((await run(["backup", "verify", file])).err, /x\.backup is not a backup/);
  }));

Deno.test("a backup touches no other file, and its errors name the given one", () =>
  withServer(Infinity, async (server, dir) => {
    const save = (file: string) => run(["backup", "save", file, "--server", server]);
    const file = join(dir, "x.backup");
    await Deno.writeTextFile(`${file}.part`, "mine", { mode: 0o644 });
    assert.equal((await save(file)).code, 0);
    assert.equal(await Deno.readTextFile(`${file}.part`), "mine");
    assert.match((await save(join(dir, "no/x"))).err, /^cannot write .+no.x: its directory/);
    assert.match((await save(join(dir, "node"))).err, /node: not a regular file/);
    const names = await Array.fromAsync(Deno.readDir(dir), ({ name }) => name);
    assert.deepEqual(names.sort(), ["node", "x.backup", "x.backup.part"]);
    await assertMode(file, 0o600);
  }));
