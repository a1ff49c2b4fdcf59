/** The start of a job. `BASELINE_BUNDLE` names the bundle of another version, which runs beside it. */
import { join } from "@std/path";
import type { Program } from "../program.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { orderOf, STEPS, writeLines } from "./pipelines/job.ts";
import { writeManifest } from "./support/manifest.ts";
import { isInstalled } from "./support/tools.ts";
import { findVersions } from "./support/versions.ts";

type Run = { readonly seconds: number; readonly peakMib: number };

/** GNU time: the process ends too early for samples of its memory. */
const TIME = "/usr/bin/time";

export const start: Bench = {
  name: "start",
  title: "once on three lines; medians of alternating runs",
  async run({ rounds }) {
    const dir = await Deno.makeTempDir({ prefix: "conveyor-bench-" });
    try {
      await writeJob(dir);
      const programs = findVersions();
      return [
        ["Deno's cache", "program", "seconds", "our time is", "peak MiB"],
        ...await compare(programs, dir, "filled", rounds),
        ...await compare(programs, dir, "empty", rounds),
      ];
    } finally {
      await Deno.remove(dir, { recursive: true });
    }
  },
};

async function writeJob(dir: string): Promise<void> {
  const input = join(dir, "in.jsonl");
  await writeLines(input, 3, (id) => JSON.stringify(orderOf(id)));
  const sink = { file: join(dir, "out.jsonl") };
  await writeManifest(dir, { source: { file: input }, steps: STEPS, sink });
}

async function compare(
  programs: ReadonlyMap<string, Program>,
  dir: string,
  cache: "filled" | "empty",
  rounds: number,
): Promise<string[][]> {
  const runs = new Map(Array.from(programs.keys(), (name) => [name, new Array<Run>()]));
  if (cache === "filled") {
    for (const program of programs.values()) await runJob(program, dir, {});
  }
  for (let round = 0; round < rounds; round++) {
    for (const [name, program] of programs) {
      const env = cache === "empty" ? { DENO_DIR: await Deno.makeTempDir({ dir }) } : {};
      runs.get(name)?.push(await runJob(program, dir, env));
    }
  }
  const median = (all: readonly Run[], key: keyof Run) =>
    percentile(all.map((run) => run[key]), 0.5);
  const [ours = []] = runs.values();
  return Array.from(runs, ([name, all]) => [
    cache,
    name,
    format(median(all, "seconds"), 2),
    `${format(median(ours, "seconds") / median(all, "seconds"), 2)} x`,
    format(median(all, "peakMib")),
  ]);
}

async function runJob(
  { command: program, cwd }: Program,
  dir: string,
  env: Record<string, string>,
): Promise<Run> {
  const timer = isInstalled(TIME) ? [TIME, "--format=peak %M"] : [];
  const [command = "", ...args] = [...timer, ...program, "once", "-f", join(dir, "job.yaml")];
  const startedAt = performance.now();
  const { success, stderr } = await new Deno.Command(command, { args, env, cwd })
    .output();
  const seconds = (performance.now() - startedAt) / 1_000;
  const errors = new TextDecoder().decode(stderr);
  if (!success) throw new Error(`the job has failed: ${errors}`);
  await Deno.remove(join(dir, "out.jsonl"));
  return { seconds, peakMib: Number(/^peak (\d+)$/m.exec(errors)?.[1]) / 1_024 };
}
