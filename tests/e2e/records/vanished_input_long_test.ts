import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { once, read, rows, writeManifest } from "../../support/jobs.ts";
import { PROTOS, runProgram, TestNode, withTempDir } from "../../support/nodes.ts";
import { until } from "../../support/until.ts";

/** Returns the path of an input that exceeds the buffer. The sink fails until the file `out` is removed. */
async function prepare(folder: string): Promise<string> {
  await Deno.writeFile(`${folder}/a.gz`, gzipSync(rows(1, 200)));
  await Deno.writeTextFile(`${folder}/out`, "");
  await writeManifest(
    folder,
    `source: { file: { path: "${folder}/*.gz", loadChecks: none } }, sink: { file: ${folder}/out/rows }, maxBufferedRecords: 100`,
  );
  return `${folder}/a.gz`;
}

Deno.test("the notice of a removed file outlives restarts until it is dismissed", () =>
  withTempDir(async (folder) => {
    const input = await prepare(folder);
    const options = { dataDir: `${folder}/data`, env: { CONVEYOR_STEPS__PATHS: folder } };
    let node = await TestNode.start(options);
    const run = async (...args: string[]) =>
      (await runProgram([...args, "--server", node.address])).stdout;
    const waitFor = (pattern: RegExp) =>
      until(`the status matches ${pattern}`, async () => {
        const { status } = await node.call(PROTOS.admin.GetPipeline, { pipeline_id: "job" });
        return status && pattern.test(JSON.stringify(status)) ? status : undefined;
      });
    try {
      await run("apply", "-f", `${folder}/job.yaml`);
      await waitFor(/"waiting":"[1-9]/);
      await node.stop();
      await Deno.rename(input, `${input}.gone`);
      node = await TestNode.start(options);
      await waitFor(/"warnings":\["[^"]*a.gz was removed before its end was read/);

      await node.crash();
      node = await TestNode.start(options);
      assert.match(await run("describe", "job"), /VANISHED INPUT\nsource .*a.gz was removed/);
      assert.match(await run("status"), /pipeline job: .*a.gz.*loss: input_vanished/);
      assert.match(await run("status", "-o", "json"), /; then run \\"dismiss (job|PIPELINE)\\"/);
      assert.equal(await run("dismiss", "job"), "1 notice dismissed\n");

      await node.crash();
      await Deno.remove(`${folder}/out`);
      node = await TestNode.start(options);
      await waitFor(/"delivered":"100"/);
      await Deno.rename(`${input}.gone`, input);
      assert.equal((await waitFor(/"delivered":"200"/)).vanished_input, null);
    } finally {
      await node.crash();
    }
  }));

Deno.test("a job delivers the rest, and fails once for input that has vanished", () =>
  withTempDir(async (folder) => {
    const input = await prepare(folder);
    const run = () => once(folder, ["--data-dir", "data"]);
    assert.equal((await run()).code, 1);
    await Deno.remove(`${folder}/out`);
    await Deno.writeFile(input, gzipSync(rows(0, 0)));
    const { code, err } = await run();
    assert.match(err, /^job\/source: .*a.gz was replaced before its end was read/m);
    assert.equal(code, 1);
    assert.ok((await read(folder, "out/rows")).endsWith(rows(0, 0)));
    assert.equal((await run()).code, 0);
  }));
