/** What followed logs cost while they are quiet, and after their containers are gone. */
import { setTimeout as sleep } from "node:timers/promises";
import { addContainer, countOpenLogs, dockerEntries } from "../../tests/support/container_logs.ts";
import { writeManifest } from "../../tests/support/jobs.ts";
import { TestNode, withTempDir } from "../../tests/support/nodes.ts";
import { until } from "../../tests/support/until.ts";
import { type Bench, format } from "./bench.ts";
import { countLines } from "./pipelines/file_job.ts";
import { usageOf } from "./support/usage.ts";

const SETTLE_MS = 15_000;
const MEASURED_MS = 30_000;

export const logs: Bench = {
  name: "logs",
  title: "a node that follows the logs of containers, each in a folder of its own",
  run: ({ scale }) =>
    withTempDir(async (dir) => {
      const count = Math.ceil(1_000 * scale);
      const root = `${dir}/containers`;
      await Deno.mkdir(root);
      const file = { path: `${root}/*/*-json.log`, follow: true, format: "container" };
      await writeManifest(
        dir,
        `source: ${JSON.stringify({ file })}, sink: { file: ${dir}/out.jsonl }`,
      );
      const node = await TestNode.start({
        dataDir: `${dir}/data`,
        flags: ["--pipelines", dir],
        env: { CONVEYOR_STEPS__PATHS: dir },
      });
      try {
        const { pid } = node.process;
        const rows = [["logs", "CPU % of a core", "open logs", "resident MiB"]];
        rows.push(["none", ...await measure(pid, scale)]);
        const ids = Array.from({ length: count }, (_, i) => `${i}`.padStart(64, "0"));
        for (const id of ids) await addContainer(root, id, dockerEntries(`${id} has started`));
        await until("all lines have arrived", async () => {
          return await countLines(`${dir}/out.jsonl`).catch(() => 0) === count || undefined;
        });
        rows.push([`${count} quiet`, ...await measure(pid, scale)]);
        for (const id of ids) await Deno.remove(`${root}/${id}`, { recursive: true });
        await until("all logs are closed", () => countOpenLogs(pid) === 0 || undefined, {
          everyMs: 500,
        });
        return [...rows, ["all removed", ...await measure(pid, scale)]];
      } finally {
        await node.stop();
      }
    }),
};

async function measure(pid: number, scale: number): Promise<string[]> {
  await sleep(SETTLE_MS * scale);
  const before = usageOf(pid);
  await sleep(MEASURED_MS * scale);
  const { cpuSeconds, residentBytes } = usageOf(pid);
  const percent = 100 * (cpuSeconds - before.cpuSeconds) / (MEASURED_MS * scale / 1_000);
  return [format(percent, 2), format(countOpenLogs(pid)), format(residentBytes / 2 ** 20)];
}
