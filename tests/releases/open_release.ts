// This version reads the data directories and backups of all releases. Never replace their data.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "@std/path";
import { decodeBackup } from "../../lib/cluster/backup/mod.ts";
import { checkDataDir } from "../../lib/app/doctor/mod.ts";
import { readBackupFile } from "../../lib/app/restore/mod.ts";
import { PROTOS, TestNode, withTempDir } from "../support/nodes.ts";
import { DIR, includes, programIn, RELEASES, runIn, unpack } from "./release.ts";
import { checkJobs, JOBS_ARCHIVE } from "./released_jobs.ts";
import { readNode } from "./released_node.ts";
import { checkBuiltInSourceContinues, checkRecordsAreDelivered } from "./released_records.ts";
import { checkTypedRecords, TYPED_ARCHIVE } from "./released_types.ts";

/** CI opens the oldest release and the two newest. The release tier opens the others. */
export const RELEASES_IN_CI: readonly string[] = [...RELEASES.slice(0, 1), ...RELEASES.slice(-2)];

/** A restore leaves out records, and ends what belongs to running processes: owners, groups and assignments. */
function restoredPartOf(content: unknown): object {
  const { services, offsets, watermarks, groupOffsets, checkpoint, pipelines, sidecars } =
    content as Record<string, Record<string, unknown[]>>;
  return {
    services: services?.services?.length,
    sidecars: sidecars?.sidecars?.length,
    offsets: offsets?.offsets,
    watermarks,
    groupOffsets,
    checkpoint,
    pipelines,
  };
}

export function testRelease(release: string): void {
  Deno.test(`a data directory of ${release} opens whole, and its records are delivered`, () =>
    withTempDir(async (dir) => {
      const expected = JSON.parse(await Deno.readTextFile(join(DIR, release, "content.json")));
      await unpack(release, dir);
      const diagnosis = await checkDataDir(join(dir, "data"), dir);
      assert.ok(diagnosis.kind === "sound", JSON.stringify(diagnosis));
      assert.notEqual(diagnosis.findings.snapshot, null);
      assert.deepEqual([diagnosis.findings.records.dead, diagnosis.findings.records.damaged], [
        3,
        0,
      ]);
      const node = await TestNode.start({ dataDir: "data", program: programIn(dir) });
      try {
        const actual = await readNode(node);
        if (!includes(actual, expected)) assert.deepEqual(actual, expected);
        await checkRecordsAreDelivered(node);
        if (existsSync(join(dir, "numbers.yaml"))) {
          await checkBuiltInSourceContinues(node, programIn(dir));
        }
      } finally {
        await node.crash();
      }
    }));

  if (existsSync(join(DIR, release, TYPED_ARCHIVE))) {
    Deno.test(`records that ${release} has stored keep their types, without their input`, () =>
      withTempDir(async (dir) => {
        await unpack(release, dir, TYPED_ARCHIVE);
        const node = await TestNode.start({ dataDir: "data", program: programIn(dir) });
        try {
          await checkTypedRecords(node, programIn(dir));
        } finally {
          await node.crash();
        }
      }));
  }

  if (existsSync(join(DIR, release, JOBS_ARCHIVE))) {
    Deno.test(`the jobs of ${release} continue, and repeat no row`, async () => {
      // The first run after 0.5.0 has to save the types, also without a new file.
      for (const startsIdle of release === "0.5.0" ? [false, true] : [false]) {
        await withTempDir(async (dir) => {
          await unpack(release, dir, JOBS_ARCHIVE);
          await checkJobs(programIn(dir), startsIdle);
        });
      }
    });
  }

  const backup = join(DIR, release, "cluster.backup");
  if (!existsSync(backup)) return;
  Deno.test(`a backup of ${release} can be read`, async () => {
    const { info, state } = await decodeBackup(readBackupFile(backup), backup);
    assert.ok(release.startsWith(info.version));
    assert.deepEqual([state.services.size, [...state.pipelines.values()].length], [
      info.services,
      9,
    ]);
  });

  Deno.test(`a backup of ${release} restores its whole state, and accepts changes`, () =>
    withTempDir(async (dir) => {
      const content = JSON.parse(await Deno.readTextFile(join(DIR, release, "content.json")));
      const program = programIn(dir);
      const { code, stderr } = await runIn(program, "restore", backup, "--data-dir", "data");
      assert.equal(code, 0, stderr);
      const node = await TestNode.start({ dataDir: "data", program });
      try {
        const actual = restoredPartOf(await readNode(node));
        const expected = restoredPartOf(content);
        if (!includes(actual, expected)) assert.deepEqual(actual, expected);
        const offset = { source_id: "clicks", partition: 3, offset: 5 };
        await node.call(PROTOS.checkpoint.CommitOffset, offset);
      } finally {
        await node.crash();
      }
    }));
}
