/** Runs jobs with each of their programs in turn, and compares the medians. */
import { type Bench, format, percentile } from "./bench.ts";
import type { Job, Run } from "./pipelines/job.ts";
import { MissingTool } from "./support/tools.ts";

const COLUMNS = [
  "job",
  "program",
  "records/s",
  "our rate is",
  "CPU µs/record",
  "our CPU is",
  "peak MiB",
  "our peak is",
  "slowest /livez, ms",
] as const;

type Figure = (run: Run) => number | undefined;

const SECONDS: Figure = (run) => run.seconds;
const CPU_SECONDS: Figure = (run) => run.usage?.cpuSeconds;
const PEAK_BYTES: Figure = (run) => run.usage?.peakBytes;

export function benchOf(name: string, title: string, jobs: readonly Job[]): Bench {
  return {
    name,
    title: `${title}; medians of alternating runs, start included`,
    async run({ scale, rounds }) {
      const rows: (readonly string[])[] = [COLUMNS];
      for (const job of jobs) {
        const count = Math.ceil(job.records * scale);
        rows.push(...formatRuns(job, count, await runInTurns(job, count, rounds)));
      }
      return rows;
    },
  };
}

/** Returns the runs by program, those of the program under test first. */
async function runInTurns(job: Job, count: number, rounds: number): Promise<Map<string, Run[]>> {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-bench-" });
  const runs = new Map<string, Run[]>();
  try {
    await using programs = await job.prepare(dir, count);
    for (let round = 0; round < rounds; round++) {
      for (const [name, run] of programs.runs) {
        runs.set(name, [...runs.get(name) ?? [], await run()]);
      }
    }
  } catch (error) {
    if (!(error instanceof MissingTool)) throw error;
    console.log(`SKIPPED: ${job.name}: ${error.message}`);
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
  return runs;
}

function formatRuns(job: Job, count: number, runs: ReadonlyMap<string, Run[]>): string[][] {
  const [ours = []] = runs.values();
  return Array.from(runs, ([name, theirs]) => [
    job.name,
    name,
    format(count / median(theirs, SECONDS)),
    formatRatio(median(theirs, SECONDS) / median(ours, SECONDS)),
    format(median(theirs, CPU_SECONDS) / count * 1e6, 1),
    formatRatio(median(ours, CPU_SECONDS) / median(theirs, CPU_SECONDS)),
    format(median(theirs, PEAK_BYTES) / 2 ** 20),
    formatRatio(median(ours, PEAK_BYTES) / median(theirs, PEAK_BYTES)),
    format(median(theirs, (run) => run.livezMs)),
  ]);
}

function median(runs: readonly Run[], figure: Figure): number {
  return percentile(runs.map((run) => figure(run) ?? NaN), 0.5);
}

function formatRatio(ratio: number): string {
  return Number.isFinite(ratio) ? `${format(ratio, 2)} x` : "-";
}
