import assert from "node:assert/strict";
import { join } from "@std/path";
import { needs } from "../../../tests/support/needs/mod.ts";
import { systemClock } from "../../base/system.ts";
import { SourceRun, testContext, withFolder } from "../../steps/fixtures_test.ts";
import { FilePattern } from "./file_pattern.ts";
import { encodeListed, lastChangeOf } from "./file_position.ts";
import { wasRemoved } from "./gone_files.ts";
import { FILE_SOURCE } from "./source.ts";
import { ON_NODE } from "../../steps/step.ts";

function positionAt(changedMs: number): Uint8Array {
  return encodeListed({ inode: 1, size: 1, modifiedMs: changedMs, changedMs }, "a");
}

Deno.test("a file counts as removed only if its folder has changed after it", () =>
  withFolder(async (folder) => {
    const older = positionAt(Date.now() - 60_000);
    // The position is newer than the folder, like that of a file on a volume that was mounted here.
    const newer = positionAt(Date.now() + 60_000);
    for (const path of [join(folder, "a.jsonl"), join(folder, "day", "a.jsonl"), undefined]) {
      assert.equal(await wasRemoved(lastChangeOf(older), path, Date.now()), true);
      assert.equal(await wasRemoved(lastChangeOf(newer), path, Date.now()), false);
    }
  }));

Deno.test("a link to a missing file does not count as removed", () =>
  withFolder(async (folder) => {
    await needs("symlinks");
    await Deno.symlink(join(folder, "volume", "a.jsonl"), join(folder, "a.jsonl"), {
      type: "file",
    });
    assert.equal(
      await wasRemoved(lastChangeOf(positionAt(0)), join(folder, "a.jsonl"), Date.now()),
      false,
    );
  }));

Deno.test("a pattern whose folder is missing has no time of change", () =>
  withFolder(async (folder) => {
    const pattern = new FilePattern(
      { path: join(folder, "in", "*.jsonl") },
      testContext({ folder }),
    );
    await pattern.match();
    assert.equal(pattern.changedMs, undefined);
    await Deno.mkdir(join(folder, "in"));
    await pattern.match();
    assert.equal(typeof pattern.changedMs, "number");
  }));

Deno.test("a removed file leaves the partitions, also if the source was opened again after an error", () =>
  withFolder(async (folder) => {
    const { signal } = new AbortController();
    // The folder then counts as settled, and is not listed again.
    const clock = { ...systemClock, wall: () => Date.now() + 60_000 };
    const context = testContext({ folder, clock, mode: ON_NODE });
    const options = FILE_SOURCE.options.parse({ path: join(folder, "*.jsonl") });
    await Deno.writeTextFile(join(folder, "a.jsonl"), "1\n");
    const first = await FILE_SOURCE.create(options, context);
    const [partition = 0] = await first.partitions?.(signal) ?? [];
    const run = new SourceRun(first, { partition });
    await run.waitFor(1);
    await Deno.remove(join(folder, "a.jsonl"));
    const second = await FILE_SOURCE.create(options, context);
    await second.partitions?.(signal);
    // The stop meets the reader in a pause or in a read.
    await assert.rejects(
      run.stop(),
      ({ code, name }) => code === "cancelled" || name === "AbortError",
    );
    assert.deepEqual(await second.partitions?.(signal), []);
  }));
