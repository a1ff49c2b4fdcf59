import assert from "node:assert/strict";
import { sourceProgram } from "../../../scripts/program.ts";
import { addContainer, countOpenLogs, dockerEntries } from "../../support/container_logs.ts";
import { freeAddress } from "../../../scripts/ports.ts";
import { findInHeap, type Retained } from "../../support/heap_snapshot.ts";
import { read, writeManifest } from "../../support/jobs.ts";
import { ROOT, TestNode, withTempDir } from "../../support/nodes.ts";
import { until } from "../../support/until.ts";

const WAVES = 5;
const PER_WAVE = 100;
const ID = /doomed\d{3}/;
/** Caches of one entry, and V8's last match, can have an id. */
const MAX_KEPT = 10;

Deno.test("500 containers that come and go leave no descriptor and no memory behind", () =>
  withTempDir(async (dir) => {
    const root = `${dir}/containers`;
    await Deno.mkdir(root);
    const file = { path: `${root}/*/*-json.log`, follow: true, format: "container" };
    await writeManifest(dir, `source: ${JSON.stringify({ file })}, sink: { file: ${dir}/out }`);
    const inspector = freeAddress();
    const { command: [deno = "", run = "", ...rest], cwd } = sourceProgram(ROOT);
    const node = await TestNode.start({
      program: { command: [deno, run, `--inspect=${inspector}`, ...rest], cwd },
      dataDir: `${dir}/data`,
      flags: ["--pipelines", dir],
      env: { CONVEYOR_STEPS__PATHS: dir },
    });
    const waitForLines = (count: number) =>
      until(`${count} lines`, async () => {
        const lines = (await read(dir, "out").catch(() => "")).split("\n").slice(0, -1);
        return lines.length >= count ? lines : undefined;
      }, { everyMs: 200 });
    try {
      for (let wave = 0; wave < WAVES; wave++) {
        const ids = Array.from(
          { length: PER_WAVE },
          (_, i) => `doomed${100 + wave * PER_WAVE + i}`,
        );
        for (const id of ids) await addContainer(root, id, dockerEntries("hello"));
        await waitForLines((2 * wave + 1) * PER_WAVE);
        assert.ok(countOpenLogs(node.process.pid) >= PER_WAVE);
        for (const id of ids) {
          await Deno.writeTextFile(`${root}/${id}/${id}-json.log`, dockerEntries("bye")[0]!, {
            append: true,
          });
          await Deno.remove(`${root}/${id}`, { recursive: true });
        }
      }
      await until("all logs are closed", () => countOpenLogs(node.process.pid) === 0 || undefined, {
        everyMs: 500,
      });
      const count = 2 * WAVES * PER_WAVE;
      const lines = await waitForLines(count);
      assert.deepEqual([lines.length, new Set(lines).size], [count, count]);
      assert.ok(lines.every((it) => JSON.parse(it).container.name === "shop"));
      assert.deepEqual(node.process.log.filter(({ message }) => ID.test(message)), []);
      let traces: Retained[] = [];
      await until("the ids are gone", async () => {
        traces = await findInHeap(inspector, ID, []);
        return new Set(traces.map(({ text }) => ID.exec(text)?.[0])).size <= MAX_KEPT || undefined;
      }, {
        state: () =>
          traces.slice(-20).map(({ text, path }) => [text, ...path].join(" < ")).join("\n"),
      });
    } finally {
      await node.stop();
    }
  }));
