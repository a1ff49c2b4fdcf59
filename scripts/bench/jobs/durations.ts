/** A run lasts from its request to its stored end, and `once` from its start to its exit. */
import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { type BenchOptions, format, percentile, type Rows } from "../bench.ts";
import { writeLines } from "../pipelines/job.ts";
import { JobNode, runOrThrow, toMillis, writeJobs } from "./job_node.ts";

const SMALL_RECORDS = 100;
const LARGE_RECORDS = 500_000;

type Work = { readonly records: number; readonly continues: boolean };
type Pair = { readonly runMs: number; readonly onceMs: number };

export async function compareDurations({ scale, rounds }: BenchOptions): Promise<Rows> {
  const rows: string[][] = [];
  const sizes = { small: SMALL_RECORDS, large: Math.ceil(LARGE_RECORDS * scale) };
  for (const [size, records] of Object.entries(sizes)) {
    for (const continues of [false, true]) {
      const pairs = await runPairs({ records, continues }, rounds);
      const median = (of: (pair: Pair) => number): number => percentile(pairs.map(of), 0.5);
      rows.push([
        `${size} ${continues ? "continuing" : "whole"} run and once, ms`,
        format(median(({ runMs }) => runMs)),
        format(median(({ onceMs }) => onceMs)),
        `${format(median(({ runMs, onceMs }) => runMs / onceMs), 2)} x`,
      ]);
    }
  }
  return rows;
}

async function runPairs({ records, continues }: Work, rounds: number): Promise<Pair[]> {
  await using node = await JobNode.start();
  const at = (name: string): string => join(node.dir, name);
  const specOf = (target: string): object => ({
    source: { file: at("in/*.jsonl") },
    sink: { sqlite: { path: at(target), table: "sale", create: true, replace: !continues } },
  });
  const addInput = (round: number): Promise<unknown> =>
    writeLines(at(`in/${round}.jsonl`), records, (id) => lineOf(round * records + id));
  await Deno.mkdir(at("in"));
  await addInput(0);
  await node.apply({ load: specOf("run.db") });
  const manifest = await writeJobs(at("once.yaml"), { load: specOf("once.db") });
  const args = ["once", "-f", manifest, ...continues ? ["--data-dir", at("once")] : []];
  const pairs: Pair[] = [];
  // Round 0 creates the tables. The two take turns in running first.
  for (let round = 0; round <= rounds; round++) {
    if (continues && round > 0) await addInput(round);
    const earlyMs = round % 2 === 0 ? await timeOnce(args) : undefined;
    const requestedAt = Date.now();
    const runMs = toMillis((await node.run("load")).ended_at) - requestedAt;
    pairs.push({ runMs, onceMs: earlyMs ?? await timeOnce(args) });
  }
  const written = summarize(at("run.db"));
  assert.equal(written.count, records * (continues ? rounds + 1 : 1));
  assert.deepEqual(written, summarize(at("once.db")));
  return pairs.slice(1);
}

function lineOf(id: number): string {
  return JSON.stringify({ id, customer: `customer-${id % 997}`, amount: id % 1_009 });
}

async function timeOnce(args: string[]): Promise<number> {
  const startedAt = performance.now();
  await runOrThrow(args);
  return performance.now() - startedAt;
}

function summarize(path: string): Record<string, unknown> {
  using db = new DatabaseSync(path, { readOnly: true });
  const sums = "count(*) count, total(id * amount) amounts, total(id * length(customer)) names";
  return { ...db.prepare(`select ${sums} from sale`).get() };
}
