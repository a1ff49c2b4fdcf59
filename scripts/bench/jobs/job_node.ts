import { setTimeout as sleep } from "node:timers/promises";
import { join } from "@std/path";
import type { Run__Output } from "../../../proto/gen/conveyor_etl/job/Run.ts";
import type { Timestamp__Output } from "../../../proto/gen/google/protobuf/Timestamp.ts";
import { PROTOS, runProgram, TestNode } from "../../../tests/support/nodes.ts";
import { usageOf } from "../support/usage.ts";

/** The times of a run are the node's own, so the interval does not count. */
const POLL_MS = 100;

/** A node whose data, and the files of whose jobs, are in a temporary folder. */
export class JobNode implements AsyncDisposable {
  private constructor(readonly node: TestNode, readonly dir: string) {}

  static async start(): Promise<JobNode> {
    const dir = await Deno.makeTempDir({ prefix: "conveyor-bench-" });
    const env = { CONVEYOR_STEPS__PATHS: dir };
    return new JobNode(await TestNode.start({ dataDir: join(dir, "data"), env }), dir);
  }

  get residentMib(): number {
    return usageOf(this.node.process.pid).residentBytes / 2 ** 20;
  }

  /** Applies jobs by name. */
  async apply(specs: Readonly<Record<string, object>>): Promise<void> {
    const path = await writeJobs(join(this.dir, "jobs.yaml"), specs);
    await runOrThrow(["apply", "-f", path, "--server", this.node.address]);
  }

  /** Resolves with the run when it has succeeded. */
  async run(jobId: string): Promise<Run__Output> {
    const { number } = await this.node.call(PROTOS.jobs.RunJob, { job_id: jobId });
    return await this.awaitRun(jobId, number);
  }

  async awaitRun(jobId: string, number: number): Promise<Run__Output> {
    for (;; await sleep(POLL_MS)) {
      const { runs } = await this.node.call(PROTOS.jobs.ListRuns, { job_id: jobId, limit: 3 });
      const run = runs.find((it) => it.number === number);
      if (run === undefined || !run.ended_at) continue;
      if (run.status === "succeeded") return run;
      throw new Error(`run ${number} of ${jobId} has ended as ${run.status}: ${run.error}`);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.node.stop();
    await Deno.remove(this.dir, { recursive: true });
  }
}

/** The smallest job. */
export const TINY_JOB = { source: { generate: { count: 1 } }, sink: { stdout: {} } } as const;

/** Returns `path`. */
export async function writeJobs(
  path: string,
  specs: Readonly<Record<string, object>>,
): Promise<string> {
  const manifests = Object.entries(specs).map(([name, spec]) =>
    JSON.stringify({ apiVersion: "conveyor.etl/v1", kind: "Job", metadata: { name }, spec })
  );
  await Deno.writeTextFile(path, manifests.join("\n---\n"));
  return path;
}

export async function runOrThrow(args: string[]): Promise<void> {
  const { code, stdout, stderr } = await runProgram(args);
  if (code !== 0) throw new Error(`${args[0]} has failed: ${stdout}${stderr}`);
}

export function toMillis(time: Timestamp__Output | null): number {
  return time === null ? NaN : Number(time.seconds) * 1_000 + time.nanos / 1e6;
}
