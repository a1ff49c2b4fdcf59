// A node starts its own program for each run, which every distribution finds in another way.

import assert from "node:assert/strict";
import { join } from "@std/path";
import type { NodeProcess } from "../../scripts/node_process.ts";
import { jobManifest } from "../support/job_manifests.ts";

/** The message of the log event that has the `ending` of a run. */
export const RUN_ENDED = "run ended";

/** Writes a job that runs each second into a folder for `--pipelines`. */
export async function writeScheduledJob(folder: string): Promise<void> {
  await Deno.mkdir(folder, { recursive: true });
  const manifest = jobManifest("tick", 'schedule: { cron: "* * * * * *" }');
  await Deno.writeTextFile(join(folder, "tick.yaml"), manifest);
}

export async function assertRunsJob(node: NodeProcess): Promise<void> {
  assert.equal((await node.event(RUN_ENDED)).ending, "succeeded", node.describe());
}
