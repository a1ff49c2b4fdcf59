/** Runs a tier of tests. tests/README.md explains the tiers, and `deno task test --help` the flags. */
import allowedSkips from "../tests/allowed_skips.json" with { type: "json" };
import { freshSeed } from "../tests/support/fresh_seeds.ts";
import { startSharedServers } from "../tests/support/shared_servers.ts";
import { formatHelp, parseCommandLine, type TestOptions } from "./test/command_line.ts";
import { limitSecondsOf, readDurations, recordDurations } from "./test/durations.ts";
import { type Lanes, measureIdleCores, runInLanes } from "./test/lanes.ts";
import type { Priority } from "./test/priority.ts";
import { killAll } from "./test/process.ts";
import { buildProgram } from "./test/programs.ts";
import {
  countOf,
  formatCounts,
  formatFailure,
  formatSummary,
  judge,
  type Verdict,
} from "./test/report.ts";
import { runFiles } from "./test/run_files.ts";
import { type Job, planJobs } from "./test/schedule.ts";
import type { Suite } from "./test/suites.ts";
import { runProgram, UsageError } from "./usage_error.ts";

type Run = TestOptions & {
  /** Names the shared servers. */
  readonly env: Readonly<Record<string, string>>;
  /** The first seed of the sweeps. Only the release tier has one. */
  readonly seed: number | undefined;
  /** Present if the tests leave the cores to others at first. That time extends their limit. */
  readonly background?: { getPriority(): Priority; getWaitSeconds(): number };
};

const DURATIONS = readDurations();
const ALLOWED_SKIPS = Deno.env.get("FAIL_ON_SKIP") ? allowedSkips : "all";
/** One more than there are cores, since tests of processes often wait. */
const PARALLEL_JOBS = navigator.hardwareConcurrency + 1;

/** The clusters of CI mostly wait for timeouts. Those of the release tier need all cores. */
const PARALLEL_CLUSTERS = Math.min(2, navigator.hardwareConcurrency);

function elapsedSeconds(): number {
  return Math.round(performance.now() / 1_000);
}

async function runJob({ suite, files }: Job, run: Run): Promise<Verdict[]> {
  const results = await runFiles({
    files,
    only: run.only,
    env: { ...run.env, ...await buildProgram(suite.program) },
    getPriority: run.background?.getPriority,
    limitSecondsOf: ({ file }) =>
      limitSecondsOf(DURATIONS, file) + (run.background?.getWaitSeconds() ?? 0),
  });
  if (run.isRecording && !run.background) recordDurations(results);
  const verdicts = judge(results, run.tier, suite.name, ALLOWED_SKIPS, run.seed);
  const more = files.length > 1 ? ` and ${files.length - 1} more` : "";
  console.log(
    `${`${elapsedSeconds()}`.padStart(4)} s  ${files[0]}${more}: ${formatCounts(verdicts)}`,
  );
  for (const verdict of verdicts) {
    if (verdict.kind === "failed") console.log(formatFailure(verdict));
  }
  return verdicts;
}

async function runSuites(
  suites: readonly Suite[],
  lanes: Lanes,
  run: Run,
): Promise<Verdict[]> {
  if (suites.length === 0) return [];
  console.log(`== ${suites.map(({ name }) => name).join(", ")}`);
  const verdicts: Verdict[] = [];
  await runInLanes(planJobs(suites, DURATIONS), lanes, async (job) => {
    verdicts.push(...await runJob(job, run));
  });
  return verdicts;
}

async function runTier(run: Run): Promise<Verdict[]> {
  const isFull = run.tier === "test:full";
  const alone = run.suites.filter(({ runsAlone }) => runsAlone);
  // Simulators use the time in which the clusters wait.
  const simulated = run.suites.filter((it) => isFull && alone.length > 0 && it.isSimulated);
  const together = run.suites.filter((it) => !alone.includes(it) && !simulated.includes(it));
  const lanes: Lanes = {
    count: PARALLEL_JOBS,
    measureIdleCores: run.tier === "test:release" ? undefined : measureIdleCores,
  };
  const first = await runSuites(together, lanes, run);

  const startedAt = elapsedSeconds();
  let endedAt: number | undefined;
  const background = {
    getPriority: (): Priority => endedAt === undefined ? "low" : "normal",
    getWaitSeconds: (): number => (endedAt ?? elapsedSeconds()) - startedAt,
  };
  const last = await Promise.all([
    runSuites(alone, { ...lanes, count: isFull ? PARALLEL_CLUSTERS : 1 }, run).finally(() =>
      endedAt = elapsedSeconds()
    ),
    runSuites(simulated, { count: PARALLEL_JOBS }, { ...run, background }),
  ]);
  return [first, ...last].flat();
}

/** Threads end with this process, however it ends. */
function startBusyLoops(): void {
  for (let core = 0; core < navigator.hardwareConcurrency; core++) {
    new Worker("data:text/javascript,for(;;);", { type: "module" });
  }
}

async function main(args: readonly string[]): Promise<number> {
  if (args.includes("--help")) {
    console.log(formatHelp());
    return 0;
  }
  const options = parseCommandLine(args);
  await using servers = new AsyncDisposableStack();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    Deno.addSignalListener(signal, () =>
      servers.disposeAsync().finally(() => {
        killAll();
        Deno.exit(130);
      }));
  }
  if (options.isBusy) startBusyLoops();
  const sharesServers = options.tier === "test:full" && !options.hasPaths;
  if (sharesServers && options.suites.some(({ program }) => program === "bundle")) {
    // The build runs while the servers start. The first job that needs it reports its error.
    buildProgram("bundle").catch(() => {});
  }
  const verdicts: Verdict[] = [];
  try {
    const seed = options.tier === "test:release" ? freshSeed() : undefined;
    const run = { ...options, seed, env: sharesServers ? await startSharedServers(servers) : {} };
    for (let round = 0; round < options.repeatCount; round++) {
      verdicts.push(...await runTier(run));
    }
  } finally {
    killAll();
  }
  if (verdicts.length === 0) throw new UsageError("no test matches; check the paths and --only");
  console.log(`== summary after ${elapsedSeconds()} s\n${formatSummary(verdicts)}`);
  return countOf(verdicts, "failed") > 0 ? 1 : 0;
}

if (import.meta.main) await runProgram(main);
