// The migration of data of 0.1.0 under faults, and the format of data directories.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { checkDataDir } from "../../lib/app/doctor/mod.ts";
import { hasOldRecords } from "../../lib/app/migration/old_records.ts";
import { NodeProcess } from "../../scripts/node_process.ts";
import { run } from "../support/commands.ts";
import { TestNode, withTempDir } from "../support/nodes.ts";
import { fillDisk, withSmallDisk } from "../support/storage/small_disk.ts";
import { programIn, runIn, unpack } from "./release.ts";
import { checkRecordsAreDelivered } from "./released_records.ts";

const RECORDS = { waiting: 17, dead: 3, damaged: 0 };

async function checkDelivery(dir: string, dataDir = "data"): Promise<void> {
  const node = await TestNode.start({ dataDir, program: programIn(dir) });
  try {
    await checkRecordsAreDelivered(node);
  } finally {
    await node.crash();
  }
}

/** Opens the data directory of the first argument, and kills itself after as many steps as the second says. */
const CRASHING = `
let steps = Number(Deno.args[1]);
const step = () => steps-- === 0 && Deno.kill(Deno.pid, "SIGKILL");
for (const [owner, name] of [[Deno.AtomicOperation.prototype, "commit"], [Deno.Kv.prototype, "close"], [Deno.FsFile.prototype, "syncSync"], [Deno, "rename"]]) {
  const original = owner[name];
  owner[name] = function (...args) { step(); return original.apply(this, args); };
}
const { openMigratedDataDir } = await import("./lib/app/migration/mod.ts");
(await openMigratedDataDir(Deno.args[0], 1)).close();
`;

Deno.test("a migration that is killed before any of its writes is repeated", async () => {
  const seen = new Set<boolean>();
  for (let [steps, isKilled] = [0, true]; isKilled; steps++) {
    await withTempDir(async (dir) => {
      await unpack("0.1.0", dir);
      const data = join(dir, "data");
      const args = ["eval", CRASHING, data, String(steps)];
      const { signal, code, stderr } = await new Deno.Command(Deno.execPath(), { args }).output();
      isKilled = signal === "SIGKILL";
      assert.ok(isKilled || code === 0, new TextDecoder().decode(stderr));
      const diagnosis = await checkDataDir(data, dir);
      assert.deepEqual(
        diagnosis.kind === "sound" ? diagnosis.findings.records : diagnosis,
        RECORDS,
      );
      const isOld = await hasOldRecords(join(data, "records.kv"));
      if (!isKilled || seen.has(isOld)) return;
      seen.add(isOld);
      await checkDelivery(dir);
    });
  }
  assert.deepEqual(seen, new Set([true, false]), "crashes before and after the switch");
});

Deno.test("a migration on a full disk says so, changes nothing, and works once there is space", async () => {
  await withSmallDisk(64 * 2 ** 20, async (dir) => {
    await unpack("0.1.0", dir);
    // Checkpoints the write-ahead log, which would free space.
    assert.ok(await hasOldRecords(join(dir, "data", "records.kv")));
    const filler = await fillDisk(dir, 400_000);
    const node = NodeProcess.start({ dataDir: "data", program: programIn(dir) });
    assert.equal((await node.exited).code, 1);
    assert.match(
      node.describe(),
      /cannot convert the records of version 0\.1\.0.*unchanged.*free disk space/,
    );
    assert.equal(await run("find", dir, "-name", "migration*"), "");
    await Deno.remove(filler);
    assert.ok(await hasOldRecords(join(dir, "data", "records.kv")));
    await checkDelivery(dir);
  });
});

Deno.test("restore converts the records of a data directory of 0.1.0", () =>
  withTempDir(async (dir) => {
    await unpack("0.1.0", dir);
    const { code, stderr } = await runIn(
      programIn(dir),
      "restore",
      "data",
      "--data-dir",
      "restored",
    );
    assert.equal(code, 0, stderr);
    await checkDelivery(dir, "restored");
  }));

Deno.test("doctor and the node refuse records that they cannot read with the same message", () =>
  withTempDir(async (dir) => {
    await unpack("0.2.0", dir);
    {
      using kv = await Deno.openKv(join(dir, "data", "records.kv"));
      for await (const { key } of kv.list({ prefix: ["note"] })) await kv.delete(key);
    }
    const diagnosis = await checkDataDir(join(dir, "data"), dir);
    const { code, log } = await NodeProcess.start({ dataDir: "data", program: programIn(dir) })
      .exited;
    assert.equal(code, 1);
    assert.deepEqual(diagnosis, { kind: "damaged", problem: log.at(-1)?.message });
  }));
