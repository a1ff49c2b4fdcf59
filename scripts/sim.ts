// Runs the deterministic simulator of tests/simulation/.
//
//   deno task sim --seed=7 --steps=20000     one run; a failure prints the end of its trace
//   deno task sim --seeds=1..200             many runs; also fails if required events are missing
//   --trace=500                              number of trace lines that a failure prints
//   --records                                the record path: random pipelines against an oracle
//   --edits                                  edits of a manifest while records wait
//   --exactly-once                           the same, with a SQL sink that may repeat no row
//   --sources                                built-in sources whose input changes while records wait
//   --routing                                pushes right after changes; addresses that are reused
//   --balance                                nodes that join, stop, return and pause: the work evens out
//   --jobs                                   scheduled jobs, while machines crash, freeze and lose their network
//   --stops                                  stops of a webhook's owner, while the holder of its copies is paused
//   --placement                              uneven load, bursts, and nodes that crash or have wrong secrets
//   --logs                                   the file source alone, on rotating logs; --disk: in a real folder
//   --orderly                                with --records to --sources: stops only, and no repeat

import { parseArgs } from "@std/cli";
import {
  drawScenario,
  drawSettings,
  explain,
  ORDERLY_RUNS,
  type RunResult,
  simulate,
  simulateBalance,
  simulateEdits,
  simulateExactlyOnce,
  simulateJobs,
  simulatePlacement,
  simulateRecords,
  simulateRouting,
  simulateSources,
  simulateStops,
  sweep,
  sweepBalance,
  sweepEdits,
  sweepExactlyOnce,
  sweepJobs,
  sweepOrderly,
  sweepPlacement,
  sweepRecords,
  type SweepResult,
  sweepRouting,
  sweepSources,
  sweepStops,
} from "../tests/simulation/mod.ts";
import { explainLogs, type Place, sweepLogs } from "../tests/simulation/logs/sweep.ts";
import { runProgram, UsageError } from "./usage_error.ts";

const DEFAULT_STEPS = 15_000;
const DEFAULT_TRACE_LINES = 60;
const USAGE =
  "usage: deno task sim (--seed=N | --seeds=FROM..TO) [--steps=N | --records | --edits | --exactly-once | --sources | --routing | --balance | --stops | --jobs | --placement | --logs [--disk]] [--orderly] [--trace=N]";

type Simulator = {
  readonly run: (seed: number, traceLines: number) => Promise<RunResult>;
  readonly sweep: (
    seeds: { from: number; to: number },
    onRun: (result: RunResult) => void,
  ) => Promise<SweepResult>;
};

function parseNumber(name: string, flag: unknown, fallback: number): number {
  const value = flag === undefined ? fallback : Number(flag);
  if (Number.isSafeInteger(value) && value >= 0) return value;
  throw new UsageError(`--${name}=${flag}: must be an integer\n${USAGE}`);
}

function summary({ settings, events, duration, coverage, digest, violation }: RunResult): string {
  const result = violation === undefined ? "ok" : `FAILED: ${violation.invariant}`;
  const counts = [
    `${settings.nodes} nodes`,
    `${events} events`,
    `${(duration / 1_000).toFixed(0)} s`,
    settings.workload === "records"
      ? `${coverage.of("records accepted")} records`
      : `${coverage.of("writes acknowledged")} writes`,
    `${coverage.of("faults")} faults`,
    `${coverage.of("elections won")} elections`,
  ];
  return `seed ${settings.seed}: ${counts.join(", ")}, ${digest}: ${result}`;
}

async function runOne(simulator: Simulator, seed: number, traceLines: number): Promise<boolean> {
  const result = await simulator.run(seed, traceLines);
  for (const [name, count] of result.coverage.entries()) console.log(`${count}\t${name}`);
  console.log(summary(result));
  if (result.violation !== undefined) console.log(explain(result));
  return result.violation === undefined;
}

function parseRange(range: string): { from: number; to: number } {
  const [, from, to] = /^(\d+)\.\.(\d+)$/.exec(range) ?? [];
  if (from === undefined || to === undefined) {
    throw new UsageError(`--seeds=${range}: must be FROM..TO\n${USAGE}`);
  }
  return { from: Number(from), to: Number(to) };
}

async function runLogs(range: string, place: Place, traceLines: number): Promise<boolean> {
  const { from, to } = parseRange(range);
  const { failures, counts } = await sweepLogs(from, to, place);
  for (const [name, count] of counts) console.log(`${count}\t${name}`);
  for (const failure of failures) console.log(explainLogs(failure, from === to ? traceLines : 0));
  console.log(`${to - from + 1} runs, ${failures.length} failed`);
  return failures.length === 0;
}

async function runMany(simulator: Simulator, range: string): Promise<boolean> {
  const startedAt = performance.now();
  const { runs, events, coverage, failures, missing } = await simulator.sweep(
    parseRange(range),
    (result) => console.log(summary(result)),
  );
  for (const [name, count] of coverage.entries()) console.log(`${count}\t${name}`);
  for (const failure of failures) console.log(`\n${explain(failure)}`);
  for (const name of missing) console.log(`never occurred: ${name}`);
  const seconds = (performance.now() - startedAt) / 1_000;
  console.log(
    `${runs} runs, ${events} events in ${seconds.toFixed(0)} s ` +
      `(${(events / seconds).toFixed(0)}/s), ${failures.length} failed`,
  );
  return failures.length === 0 && missing.length === 0;
}

function findOrderly(flags: Readonly<Record<string, unknown>>): Simulator {
  const name = (Object.keys(ORDERLY_RUNS) as (keyof typeof ORDERLY_RUNS)[]).find((it) => flags[it]);
  if (name === undefined) throw new UsageError(`--orderly: needs a record simulator\n${USAGE}`);
  return { run: ORDERLY_RUNS[name], sweep: (seeds, onRun) => sweepOrderly(name, seeds, onRun) };
}

await runProgram(async (args) => {
  const flags = parseArgs([...args], {
    string: ["seed", "seeds", "steps", "trace"],
    boolean: [
      "records",
      "edits",
      "exactly-once",
      "sources",
      "routing",
      "balance",
      "stops",
      "jobs",
      "placement",
      "orderly",
      "logs",
      "disk",
    ],
  });
  const { seed, seeds, steps, trace, records, edits, sources, "exactly-once": once } = flags;
  if ((seed === undefined) === (seeds === undefined)) throw new UsageError(USAGE);
  const traceLines = parseNumber("trace", trace, DEFAULT_TRACE_LINES);
  if (flags.logs) {
    const range = String(seeds ?? `${seed}..${seed}`);
    return await runLogs(range, flags.disk ? "disk" : "memory", traceLines) ? 0 : 1;
  }
  const stepCount = parseNumber("steps", steps, DEFAULT_STEPS);
  const simulator: Simulator = flags.orderly
    ? findOrderly(flags)
    : flags.balance
    ? { run: simulateBalance, sweep: sweepBalance }
    : flags.jobs
    ? { run: simulateJobs, sweep: sweepJobs }
    : flags.stops
    ? { run: simulateStops, sweep: sweepStops }
    : flags.placement
    ? { run: simulatePlacement, sweep: sweepPlacement }
    : flags.routing
    ? { run: simulateRouting, sweep: sweepRouting }
    : once
    ? { run: simulateExactlyOnce, sweep: sweepExactlyOnce }
    : sources
    ? { run: simulateSources, sweep: sweepSources }
    : edits
    ? { run: simulateEdits, sweep: sweepEdits }
    : records
    ? {
      run: (seed, traceLines) => simulateRecords(drawScenario(seed), traceLines),
      sweep: sweepRecords,
    }
    : {
      run: (seed, traceLines) => simulate(drawSettings(seed, stepCount), traceLines),
      sweep: (seeds, onRun) => sweep(seeds, stepCount, {}, onRun),
    };
  const isOk = seeds === undefined
    ? await runOne(
      simulator,
      parseNumber("seed", seed, 1),
      traceLines,
    )
    : await runMany(simulator, String(seeds));
  return isOk ? 0 : 1;
});
