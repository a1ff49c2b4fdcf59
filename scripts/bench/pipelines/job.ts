/** What the jobs of the benchmark `pipelines` share: their records, steps and programs. */
import { setTimeout as sleep } from "node:timers/promises";
import { join } from "@std/path";
import type { Program } from "../../program.ts";
import { startPipelineNode } from "../support/pipeline_node.ts";
import { isInstalled } from "../support/tools.ts";
import { type Usage, usageOf } from "../support/usage.ts";

export type Run = {
  readonly seconds: number;
  readonly usage?: Usage;
  /** The slowest answer of `/livez` since the first record was finished. */
  readonly livezMs?: number;
};

export type Job = {
  readonly name: string;
  readonly title: string;
  readonly records: number;
  /** `runs`: by program, this one first. Throws MissingTool. */
  prepare(
    dir: string,
    count: number,
  ): Promise<AsyncDisposable & { readonly runs: ReadonlyMap<string, () => Promise<Run>> }>;
};

/** About 200 bytes as JSON. One in five is cancelled. */
export function orderOf(id: number): Readonly<Record<string, string | number>> {
  return {
    id,
    status: id % 5 === 0 ? "cancelled" : "new",
    net: id * 7 % 100_000 / 100,
    customer: `customer-${id % 9_973}`,
    email: `user${id}@example.com`,
    country: "DE",
    at: "2026-12-17T10:00:00Z",
    note: "please leave the parcel at the back door",
  };
}

export function keptOf(count: number): number {
  return count - Math.floor(count / 5);
}

export const STEPS = [
  { filter: 'record.json.status != "cancelled"' },
  { set: { gross: "record.json.net * 1.19" } },
] as const;

export const BENTO_MAPPING = `root = this
root.gross = this.net * 1.19
root = if this.status == "cancelled" { deleted() }`;

export async function writeLines(
  path: string,
  count: number,
  lineOf: (id: number) => string,
): Promise<void> {
  for (let id = 1; id <= count; id += 10_000) {
    const lines = Array.from(
      { length: Math.min(10_000, count - id + 1) },
      (_, i) => lineOf(id + i),
    );
    await Deno.writeTextFile(path, `${lines.join("\n")}\n`, { append: true });
  }
}

/** Runs a new node until its ledger has `count` finished records. */
export async function runNode(
  dir: string,
  spec: object,
  count: number,
  program?: Program,
): Promise<Run> {
  const start = performance.now();
  const node = await startPipelineNode(dir, spec, program);
  try {
    const { http } = await node.event("serving");
    let [livezMs, countAt] = [0, 0];
    let first: { readonly at: number; readonly finished: number } | undefined;
    for (;; await sleep(50)) {
      const askedAt = performance.now();
      await (await fetch(`http://${http}/livez`)).text();
      if (first !== undefined) livezMs = Math.max(livezMs, performance.now() - askedAt);
      if (askedAt < countAt) continue;
      const metrics = await (await fetch(`http://${http}/metrics`)).text();
      const of = (state: string) =>
        Number(new RegExp(`^conveyor_ledger_records.*"${state}"} (.+)`, "m").exec(metrics)?.[1]);
      const [at, finished] = [performance.now(), of("delivered") + of("filtered")];
      if (finished === count) break;
      // Metrics every 50 ms would take a twentieth of the node's time, so they are read that often only near the end.
      const restMs = first && finished > first.finished
        ? (at - first.at) * (count - finished) / (finished - first.finished)
        : 0;
      countAt = at + Math.min(500, restMs / 4);
      if (finished > 0) first ??= { at, finished };
      const hasFailed = node.log.some(({ level }) => level === "error") || of("dead") > 0;
      if (hasFailed) throw new Error(`the job has failed:\n${node.describe()}`);
    }
    return { seconds: (performance.now() - start) / 1_000, usage: usageOf(node.pid), livezMs };
  } finally {
    await node.stop();
    await Deno.remove(join(dir, "data"), { recursive: true });
  }
}

/** Runs a program until it exits, or until `isDone`. */
export async function runCommand(
  [command = "", ...args]: readonly string[],
  isDone?: () => Promise<boolean>,
  stdout: "null" | "inherit" = "null",
): Promise<Run> {
  const start = performance.now();
  const child = new Deno.Command(command, { args, stdout }).spawn();
  if (isDone === undefined) {
    if (!(await child.status).success) throw new Error(`${command} has failed`);
    return { seconds: (performance.now() - start) / 1_000 };
  }
  while (!await isDone()) await sleep(50);
  const run = { seconds: (performance.now() - start) / 1_000, usage: usageOf(child.pid) };
  child.kill("SIGKILL");
  await child.status;
  return run;
}

/** An entry of `runs` if Bento is on PATH. */
export function ifBento(run: () => Promise<Run>): [string, () => Promise<Run>][] {
  return isInstalled("bento") ? [["bento", run]] : [];
}

/** Returns Bento's input for the lines of a file, in batches. */
export function readLinesInBento(path: string): object {
  const lines = { file: { paths: [path], scanner: { lines: { max_buffer_size: 2 ** 20 } } } };
  return { broker: { inputs: [lines], batching: { count: 1_000, period: "100ms" } } };
}

/** Writes Bento's configuration into `dir`, and returns the command that runs it. */
export async function writeBentoCommand(dir: string, config: object): Promise<string[]> {
  const path = join(dir, "bento.yaml");
  const quiet = { http: { enabled: false }, logger: { level: "ERROR" } };
  await Deno.writeTextFile(path, JSON.stringify({ ...quiet, ...config }));
  return ["bento", "-c", path];
}

export async function runBento(
  dir: string,
  config: object,
  isDone?: () => Promise<boolean>,
): Promise<Run> {
  // Bento retries forever, and logs the cause to standard output.
  return await runCommand(await writeBentoCommand(dir, config), isDone, "inherit");
}

export function expectCount(program: string, found: number, expected: number): void {
  if (found !== expected) throw new Error(`${program} has written ${found} of ${expected} records`);
}
