// A pipeline of nine stages reads a file with a bad record, which is then mended. Then input vanishes.

import assert from "node:assert/strict";
import { PROTOS, runProgram, withNode, withTempDir } from "../support/nodes.ts";
import { until } from "../support/until.ts";
import { checkAccessibility, openPage, testInBrowser } from "./browser.ts";

const manifest = (dir: string, divisor: string) => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: long }
spec:
  source: { file: { path: ${dir}/in.jsonl } }
  steps: [{ filter: "1 / ${divisor} >= 0" }${', { filter: "true" }'.repeat(6)}]
  sink: { stdout: {} }
  maxBufferedRecords: 10
`;

testInBrowser(
  "a mended error is past, and a wide graph says that it scrolls",
  (browser) =>
    withTempDir(async (dir) => {
      await Deno.writeTextFile(`${dir}/in.jsonl`, '{"n":1}\n{"n":0}\n');
      await withNode(async (node) => {
        const url = `http://${(await node.process.event("serving")).http}`;
        const run = async (...args: string[]) =>
          (await runProgram([...args, "--server", node.address])).stdout;
        const apply = async (divisor: string) => {
          await Deno.writeTextFile(`${dir}/long.yaml`, manifest(dir, divisor));
          assert.match(await run("apply", "-f", `${dir}/long.yaml`), /created|updated/);
        };
        await apply("int(record.json.n)");
        const viewport = { width: 1_366, height: 768 };
        const { page, errors } = await openPage(browser, `${url}/`, { viewport });
        await page.getByRole("cell", { name: /^filter: / }).waitFor();
        assert.match(
          await run("get", "pipelines"),
          /finished, 1 dead +\S+Z +dead_letters: stage filter/,
        );

        await apply("1");
        assert.equal(await run("dead", "replay", "long"), "1 record replayed\n");
        await page.getByRole("cell", { name: /^Past: filter: / }).waitFor();
        await page.getByRole("cell", { name: "Finished" }).waitFor();
        assert.match(await run("get", "pipelines"), /finished +\S+Z +past: filter failed at/);
        assert.match(await run("describe", "long"), /^State: +finished$/m);

        await page.goto(`${url}/pipelines/long`);
        await page.getByText("Scroll to see all 9 stages").waitFor();
        await checkAccessibility(page);
        await page.setViewportSize({ width: 800, height: 768 });
        await page.getByText("Scroll to see all 9 stages").waitFor({ state: "hidden" });

        await page.setViewportSize(viewport);
        const long = { pipeline_id: "long" };
        await node.call(PROTOS.admin.PausePipeline, long);
        const line = `{"n":1,"text":"${"x".repeat(20_000)}"}\n`;
        await Deno.writeTextFile(`${dir}/next`, line.repeat(100));
        await Deno.rename(`${dir}/next`, `${dir}/in.jsonl`);
        await until("records wait", async () => {
          const { status } = await node.call(PROTOS.admin.GetPipeline, long);
          return Number(status?.ledger?.waiting) > 0 || undefined;
        });
        await Deno.truncate(`${dir}/in.jsonl`);
        await node.call(PROTOS.admin.ResumePipeline, long);
        const notice = page.getByText("in.jsonl was replaced before its end was read");
        await notice.waitFor();
        await page.getByRole("button", { name: "Dismiss…" }).click();
        await page.getByRole("button", { name: "Dismiss the notices of long" }).click();
        await notice.waitFor({ state: "hidden" });

        await page.goto(`${url}/cluster`);
        await page.getByText("cluster add 2 HOST").waitFor();
        assert.deepEqual(errors, []);
      }, { env: { CONVEYOR_STEPS__PATHS: dir } });
    }),
);
