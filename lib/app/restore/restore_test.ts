import assert from "node:assert/strict";
import { join } from "@std/path";
import { fillDir, openDir } from "../../../tests/support/storage/data_dirs.ts";
import { forbidReadingLocks } from "../../../tests/support/storage/mandatory_locks.ts";
import { encodeBackup } from "../../cluster/backup/mod.ts";
import { FEATURE_VERSION, ReplicatedState } from "../../cluster/state/mod.ts";
import { saveFile } from "../../cluster/storage/mod.ts";
import { findRestoredBackup, restoreBackup, restoreDataDir } from "./mod.ts";

const CLOCK = { wall: () => 1_700_000_000_000 };

async function withDir(body: (dir: string) => Promise<void>): Promise<void> {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-restore-" });
  try {
    await body(dir);
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
}

async function saveBackup(path: string): Promise<void> {
  const info = {
    version: "1.2.3",
    featureVersion: FEATURE_VERSION,
    clusterId: "c0ffee",
    revision: 7,
    term: 1,
    createdAt: 0,
    services: 0,
    pipelines: 0,
    waitingRecords: 0,
    absentNodes: [],
  };
  await saveFile(path, encodeBackup(info, new ReplicatedState().freeze()));
}

const namesIn = (dir: string) => [...Deno.readDirSync(dir)].map(({ name }) => name).sort();

Deno.test("a node takes its first state from the restored backup", () =>
  withDir(async (dir) => {
    const [file, target] = [join(dir, "x.backup"), join(dir, "data")];
    await saveBackup(file);
    assert.equal(await findRestoredBackup(target), undefined);
    assert.equal((await restoreBackup(file, target)).revision, 7);
    const backup = await findRestoredBackup(target);
    assert.equal((await backup?.read())?.revision, 7);
    await backup?.remove();
    assert.equal(await findRestoredBackup(target), undefined);
  }));

Deno.test("only an empty directory can be restored into, and a failure leaves it empty", () =>
  withDir(async (dir) => {
    const [file, target] = [join(dir, "x.backup"), join(dir, "data")];
    await assert.rejects(restoreBackup(file, target), { code: "not_found" });
    await saveBackup(file);
    await fillDir(target);
    const names = namesIn(target);
    await assert.rejects(restoreBackup(file, target), {
      code: "failed_precondition",
      message: `${target} is not empty; restore into a new directory`,
    });
    assert.deepEqual(namesIn(target), names);
    const empty = join(dir, "empty");
    await Deno.mkdir(empty);
    await assert.rejects(restoreDataDir(empty, join(dir, "new"), "1.2.3", CLOCK), {
      code: "data_loss",
      message: `${empty} is not the data directory of a node`,
    });
    assert.deepEqual(namesIn(join(dir, "new")), []);
  }));

Deno.test("lost+found is ignored and kept", () =>
  withDir(async (dir) => {
    const [file, target] = [join(dir, "x.backup"), join(dir, "volume")];
    await saveBackup(file);
    await Deno.mkdir(join(target, "lost+found"), { recursive: true });
    await Deno.mkdir(join(dir, "empty"));
    await assert.rejects(restoreDataDir(join(dir, "empty"), target, "1.2.3", CLOCK), {
      code: "data_loss",
    });
    assert.deepEqual(namesIn(target), ["lost+found"]);
    await restoreBackup(file, target);
    assert.deepEqual(namesIn(target).toSorted(), ["lost+found", "restore.backup"]);
  }));

Deno.test("no node starts on a directory whose restore was interrupted", () =>
  withDir(async (dir) => {
    await Deno.writeTextFile(join(dir, "restore.backup.part"), "");
    await assert.rejects(findRestoredBackup(dir), /was not restored completely/);
  }));

Deno.test("a directory is restored on a system that cannot copy a locked file", () =>
  withDir(async (dir) => {
    const source = join(dir, "source");
    const target = join(dir, "target");
    await fillDir(source);
    using _locks = forbidReadingLocks();
    assert.equal((await restoreDataDir(source, target, "1.2.3", CLOCK)).revision, 200);
  }));

Deno.test("a directory in place of a backup is named as such", () =>
  withDir(async (dir) => {
    const message = `${dir} is a directory, not a backup`;
    await assert.rejects(restoreBackup(dir, join(dir, "target")), { message });
  }));

Deno.test("a stopped node is restored with entries that only it may have", () =>
  withDir(async (dir) => {
    const [source, target] = [join(dir, "source"), join(dir, "target")];
    await fillDir(source);
    const running = await openDir(source);
    await assert.rejects(restoreDataDir(source, target, "1.2.3", CLOCK), /a node is running/);
    running.close();
    const info = await restoreDataDir(source, target, "1.2.3", CLOCK);
    assert.deepEqual([info.revision, info.clusterId, info.recordsOf], [200, "c0ffee", 1]);
    assert.deepEqual(namesIn(target), ["records.kv", "records.mark", "restore.backup"]);
    const restored = await (await findRestoredBackup(target))?.read();
    assert.deepEqual([restored?.state.revision, restored?.recordsOf], [200, 1]);
    await Deno.remove(join(source, "log.mark"));
    await assert.rejects(restoreDataDir(source, join(dir, "other"), "1.2.3", CLOCK), {
      code: "data_loss",
      message: new RegExp(`^data directory ${RegExp.escape(source)} of node 1 has lost log.mark`),
    });
  }));
