import assert from "node:assert/strict";
import { MIB } from "../../lib/base/mod.ts";
import { JOBS } from "../../scripts/bench/pipelines.ts";
import { PROGRAM } from "../../scripts/program.ts";
import { MemoryCgroup } from "../support/memory_cgroup.ts";
import { needs } from "../support/needs/mod.ts";
import { withTempDir } from "../support/nodes.ts";

const LIMIT_BYTES = 512 * MIB;

for (const job of JOBS) {
  Deno.test(`the job ${job.name} of the benchmark finishes with 512 MiB`, async () => {
    await needs("cgroups");
    await using stack = new AsyncDisposableStack();
    const group = stack.adopt(await MemoryCgroup.make(LIMIT_BYTES), (it) => it.remove());
    const { command } = PROGRAM;
    Object.assign(PROGRAM, { command: [...group.under, ...command] });
    stack.defer(() => void Object.assign(PROGRAM, { command }));
    await withTempDir(async (dir) => {
      await using programs = await job.prepare(dir, job.records);
      const [[, runOurs] = assert.fail("no program")] = programs.runs;
      const { peakBytes = NaN } = (await runOurs()).usage ?? {};
      console.log(`peak: ${Math.round(peakBytes / MIB)} MiB`);
      assert.ok(peakBytes < LIMIT_BYTES);
    });
  });
}
