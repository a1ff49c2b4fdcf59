import assert from "node:assert/strict";
import { join } from "@std/path";
import { systemClock } from "../../base/system.ts";
import { withTempDir } from "../../../tests/support/nodes.ts";
import { FilePattern } from "./file_pattern.ts";
import { encodeListed } from "./file_position.ts";
import { wasRemoved } from "./gone_files.ts";

function positionAt(changedMs: number): Uint8Array {
  return encodeListed({ inode: 1, size: 1, modifiedMs: changedMs, changedMs }, true);
}

Deno.test("a file counts as removed only if its folder has changed after it", () =>
  withTempDir(async (folder) => {
    const older = positionAt(Date.now() - 60_000);
    // As on a volume that was mounted on this folder.
    const newer = positionAt(Date.now() + 60_000);
    for (const path of [join(folder, "a.jsonl"), join(folder, "day", "a.jsonl"), undefined]) {
      assert.equal(await wasRemoved(older, path, Date.now()), true);
      assert.equal(await wasRemoved(newer, path, Date.now()), false);
    }
  }));

Deno.test("a link to a missing file does not count as removed", () =>
  withTempDir(async (folder) => {
    await Deno.symlink(join(folder, "volume", "a.jsonl"), join(folder, "a.jsonl"));
    assert.equal(await wasRemoved(positionAt(0), join(folder, "a.jsonl"), Date.now()), false);
  }));

Deno.test("a pattern whose folder is missing has no time of change", () =>
  withTempDir(async (folder) => {
    const pattern = new FilePattern(
      join(folder, "in", "*.jsonl"),
      systemClock,
      () => Promise.resolve(),
    );
    await pattern.match();
    assert.equal(pattern.changedMs, undefined);
    await Deno.mkdir(join(folder, "in"));
    await pattern.match();
    assert.equal(typeof pattern.changedMs, "number");
  }));
