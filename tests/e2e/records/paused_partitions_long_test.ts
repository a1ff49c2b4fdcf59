import assert from "node:assert/strict";
import { FILE_LIMITS } from "../../../lib/connectors/file/limits.ts";
import { LOG_TIME } from "../../support/container_logs.ts";
import { HttpApiClient } from "../../support/http_api.ts";
import { read, writeManifest } from "../../support/jobs.ts";
import { PROTOS, runProgram, TestNode, withTempDir } from "../../support/nodes.ts";
import { until } from "../../support/until.ts";

/** More than a source reads at the same time. */
const BAD_COUNT = FILE_LIMITS.filesAtOnce + 1;
/** Three times the buffer of the node. */
const TRACE_LINES = 300;

async function print(folder: string, pod: string, lines: readonly string[]): Promise<void> {
  const container = `${folder}/pods/shop_${pod}_1/app`;
  await Deno.mkdir(container, { recursive: true });
  const text = lines.map((line) => `${LOG_TIME} stdout F ${line}\n`).join("");
  await Deno.writeTextFile(`${container}/0.log`, text, { append: true });
}

Deno.test("logs whose lines fail are paused, and the others keep arriving", () =>
  withTempDir(async (folder) => {
    const env = {
      CONVEYOR_STEPS__PATHS: folder,
      CONVEYOR_BUFFER__MAX_TOTAL_RECORDS: "100",
      CONVEYOR_BUFFER__MAX_PER_STAGE: "100",
      CONVEYOR_RECORDS__MAX_DEAD_LETTERS_IN_A_ROW: "10",
    };
    const options = { dataDir: `${folder}/data`, env };
    let node = await TestNode.start(options);
    const run = async (...args: string[]): Promise<string> =>
      (await runProgram([...args, "--server", node.address])).stdout;
    const apply = async (step: string): Promise<void> => {
      const source = `{ path: "${folder}/pods/*/*/*.log", format: container, follow: true }`;
      await writeManifest(
        folder,
        `source: { file: ${source} }, steps: [{ id: read, batch: { maxRecords: 10 }, ${step} }], sink: { file: ${folder}/out }`,
      );
      assert.match(await run("apply", "-f", `${folder}/job.yaml`), /job/);
    };
    const waitFor = (pattern: RegExp) =>
      until(`the status matches ${pattern}`, async () => {
        const { status } = await node.call(PROTOS.admin.GetPipeline, { pipeline_id: "job" });
        return status && pattern.test(JSON.stringify(status)) ? status : undefined;
      });
    const expectArrival = async (word: string): Promise<void> => {
      await print(folder, "good", [JSON.stringify({ word })]);
      await until(
        `${word} arrives`,
        async () => (await read(folder, "out")).includes(word) || undefined,
      );
    };
    try {
      const trace = Array.from({ length: TRACE_LINES }, (_, i) => `at Main.run(Main.java:${i})`);
      for (let i = 0; i < BAD_COUNT; i++) await print(folder, `bad${i}`, trace);
      await apply("parse: { message: json }");
      await waitFor(/"paused_stages":\["read"\]/);
      await expectArrival("first");
      await waitFor(new RegExp(`paused: 10 records in a row failed.* and ${BAD_COUNT - 1} more`));
      await expectArrival("second");

      await node.stop();
      node = await TestNode.start(options);
      await expectArrival("third");
      assert.match(
        await run("describe", "job"),
        /for \S+shop_bad\d_1\/app\/0.log.*resume pipeline/,
      );
      const api = await HttpApiClient.connect(
        `http://${(await node.process.event("serving")).http}`,
      );
      const { state, problems } = await api.call("GET /api/pipelines/{id}", { id: "job" });
      assert.equal(state, "paused");
      assert.equal(problems.filter(({ code }) => code === "stage_halted").length, BAD_COUNT);

      await apply('set: { seen: "true" }');
      await node.call(PROTOS.admin.ResumePipeline, { pipeline_id: "job" });
      const total = BAD_COUNT * TRACE_LINES + 3;
      const { ledger } = await waitFor(new RegExp(`"accepted":"${total}"[^}]*"waiting":"0"`));
      const lines = (await read(folder, "out")).trimEnd().split("\n");
      assert.equal(new Set(lines).size, lines.length);
      assert.equal(lines.length + Number(ledger?.dead), total);
    } finally {
      await node.crash();
    }
  }));
