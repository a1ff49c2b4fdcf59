import assert from "node:assert/strict";
import { systemClock } from "../../base/system.ts";
import { SourceRun, testContext, withFolder } from "../../steps/fixtures_test.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { FILE_SOURCE } from "./source.ts";
import { FILE_LIMITS } from "./limits.ts";
import { ON_NODE } from "../../steps/step.ts";

Deno.test("thousands of files are followed, and those beyond the limit are reported", () =>
  withFolder(async (folder) => {
    const { signal } = new AbortController();
    const { files } = FILE_LIMITS;
    for (let i = 0; i <= files; i++) await Deno.writeTextFile(`${folder}/${i}.jsonl`, `${i}\n`);
    const status = new StageNotices(systemClock);
    const options = { path: `${folder}/*.jsonl`, follow: true };
    const source = openSource(
      FILE_SOURCE,
      options,
      testContext({ folder, status, mode: ON_NODE }),
    );
    const partitions = await source.partitions(signal);
    assert.equal(partitions.length, files);
    // The names have a random folder, so two of them can get the same partition.
    assert.match(
      status.wait?.reason ?? "",
      /matches 10001 files; the limit is 10000|same partition/,
    );
    const runs = partitions.slice(0, 5_000).map((partition) =>
      new SourceRun(source, { partition })
    );
    try {
      for (const run of runs) await run.waitFor(1);
      assert.equal(new Set(runs.flatMap(({ payloads }) => payloads)).size, runs.length);
      for (const run of [runs[0]!, runs[2_500]!, runs.at(-1)!]) {
        await Deno.writeTextFile(run.records[0]!.metadata!.get("file")!, "-1\n", { append: true });
        assert.equal((await run.waitFor(2))[1], "-1");
      }
    } finally {
      await Promise.all(runs.map((run) => run.stop()));
    }
  }));
