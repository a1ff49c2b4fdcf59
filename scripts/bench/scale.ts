/** What a second process gains, and what many pipelines cost. Each row has the medians of alternating runs. */
import { PROGRAM } from "../program.ts";
import { type Bench, type BenchOptions, format, percentile, type Rows } from "./bench.ts";
import { IDLE_PIPELINES, measureRate } from "./scale/busy_pipelines.ts";
import { type IdleCost, measureIdle } from "./scale/idle_pipelines.ts";
import { measurePushes } from "./scale/worker_pushes.ts";
import { findBaseline } from "./support/versions.ts";

const HEADER = ["measure", "base", "scaled", "ratio"];
const FEW_PIPELINES = 200;
const SIMULATED_WORKERS = 50;
const FEW_PARTITIONS_PER_WORKER = 10;
const GROWTH = 10;

export const scaling: Bench = {
  name: "scale",
  title: "The gain of a worker, and the cost of many pipelines",
  run: async (
    options,
  ) => [
    HEADER,
    ...await compareWorker(options),
    ...await comparePushes(options),
    ...await compareIdle(options),
    ...await compareSimulated(options),
  ],
};

/** The parts of `scale`. */
export const scaleParts: readonly Bench[] = [
  {
    name: "scale_worker",
    title: "Two busy pipelines among idle ones: on one node, and on a node and a worker",
    run: async (options) => [HEADER, ...await compareWorker(options)],
  },
  {
    name: "scale_pushes",
    title:
      "Pushes to a worker beside three voters, with the version in BASELINE_BUNDLE as the base",
    run: async (options) => [HEADER, ...await comparePushes(options)],
  },
  {
    name: "scale_idle",
    title: "Pipelines that wait or have ended, on three nodes",
    run: async (options) => [HEADER, ...await compareIdle(options)],
  },
  {
    name: "scale_simulated",
    title: "Many workers join three voters, in the simulator",
    run: async (options) => [HEADER, ...await compareSimulated(options)],
  },
];

/** The simulator is deterministic, so one round is enough. */
async function compareSimulated({ scale }: BenchOptions): Promise<Rows> {
  const { simulateScale } = await import("../../tests/simulation/balance/scale.ts");
  const workers = Math.ceil(SIMULATED_WORKERS * scale);
  const count = workers * FEW_PARTITIONS_PER_WORKER;
  const few = await simulateScale(workers, count);
  const many = await simulateScale(workers, GROWTH * count);
  const sizes = `${workers} workers, ${count} and ${GROWTH * count} partitions`;
  const growth = (name: string, of: (result: typeof few) => number): string[] =>
    rowOf(`${name}, ${sizes}`, [of(few)], [of(many)], 0);
  return [
    growth("seconds until even", (it) => it.evenAfterMs / 1_000),
    growth("moves", (it) => it.moveCount),
    growth("leader's messages until even", ({ untilEven: it }) => it.requests + it.raftMessages),
    growth("leader's messages per idle second", ({ idle: it }) => it.requests + it.raftMessages),
  ];
}

async function compareWorker({ scale, rounds }: BenchOptions): Promise<Rows> {
  const alone: number[] = [];
  const first: number[] = [];
  const last: number[] = [];
  for (let round = 0; round < rounds; round++) {
    alone.push(await measureRate({ hasWorker: false, order: "first", scale }));
    first.push(await measureRate({ hasWorker: true, order: "first", scale }));
    last.push(await measureRate({ hasWorker: true, order: "last", scale }));
  }
  const name = "records/s without and with a worker, 2 busy";
  return [
    rowOf(`${name} before ${IDLE_PIPELINES} idle`, alone, first, 0),
    rowOf(`${name} after ${IDLE_PIPELINES} idle`, alone, last, 0),
  ];
}

async function comparePushes({ scale, rounds }: BenchOptions): Promise<Rows> {
  const baseline = findBaseline();
  const base: number[] = [];
  const own: number[] = [];
  for (let round = 0; round < rounds; round++) {
    if (baseline !== undefined) base.push(await measurePushes(baseline, scale));
    own.push(await measurePushes(PROGRAM, scale));
  }
  const name = "records/s pushed to a worker, baseline and this version";
  return [baseline ? rowOf(name, base, own, 0) : [name, "-", format(percentile(own, 0.5), 0), "-"]];
}

async function compareIdle({ scale, rounds }: BenchOptions): Promise<Rows> {
  const count = Math.ceil(FEW_PIPELINES * scale);
  const none: IdleCost[] = [];
  const few: IdleCost[] = [];
  const many: IdleCost[] = [];
  for (let round = 0; round < rounds; round++) {
    none.push(await measureIdle(0, scale));
    few.push(await measureIdle(count, scale));
    many.push(await measureIdle(GROWTH * count, scale));
  }
  const cpuOf = (runs: readonly IdleCost[]): number[] => runs.map((it) => it.cpuPercent);
  const emptyBytes = percentile(none.map((it) => it.residentBytes), 0.5);
  const growth = (name: string, of: (cost: IdleCost) => number, digits: number): string[] =>
    rowOf(`${name}, ${count} and ${GROWTH * count} pipelines`, few.map(of), many.map(of), digits);
  return [
    rowOf(
      `idle CPU % of all nodes, 0 and ${GROWTH * count} pipelines`,
      cpuOf(none),
      cpuOf(many),
      1,
    ),
    growth("seconds until all run", (it) => it.applySeconds, 1),
    growth("CPU seconds until all run", (it) => it.applyCpuSeconds, 1),
    growth("seconds of get pipelines", (it) => it.listSeconds, 2),
    growth("added MB of all nodes", (it) => (it.residentBytes - emptyBytes) / 1e6, 0),
  ];
}

function rowOf(
  name: string,
  base: readonly number[],
  scaled: readonly number[],
  digits: number,
): string[] {
  const from = percentile(base, 0.5);
  const to = percentile(scaled, 0.5);
  return [name, format(from, digits), format(to, digits), format(to / from, 2)];
}
