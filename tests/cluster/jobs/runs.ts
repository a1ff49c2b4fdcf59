// The runs of jobs on real nodes, and their processes.

import assert from "node:assert/strict";
import type { RunData } from "../../../lib/api/table/job_schemas.ts";
import type { ClusterNode } from "../../support/cluster.ts";
import { until } from "../../support/until.ts";
import { request } from "../webhooks.ts";

type Node = Pick<ClusterNode, "process">;

export function manifestOf(name: string, spec: string): string {
  return `---\napiVersion: conveyor.etl/v1\nkind: Job\nmetadata: { name: ${name} }\nspec:${spec}\n`;
}

/** Returns the runs of a job, the oldest first. Waits while the cluster has no leader. */
export function listRuns(node: Node, job: string): Promise<RunData[]> {
  return until(`the runs of ${job}`, async () => {
    const { status, text } = await request(node, `/api/runs?name=${job}&limit=200`);
    assert.ok(status === 200 || status >= 500, text);
    return status === 200 ? JSON.parse(text).runs.toReversed() : undefined;
  });
}

/** Waits for a run of a job that `isWanted` accepts. */
export function runWhen(
  node: Node,
  job: string,
  isWanted: (run: RunData) => boolean,
): Promise<RunData> {
  let runs: RunData[] = [];
  return until(
    `a run of ${job} with ${isWanted}`,
    async () => (runs = await listRuns(node, job)).findLast(isWanted),
    {
      everyMs: 100,
      progress: () => runs.filter(({ status }) => status === "succeeded").length,
      state: () => JSON.stringify(runs.slice(-3)),
    },
  );
}

export function childrenOf({ process: { pid } }: Node): number[] {
  const lists = Array.from(
    Deno.readDirSync(`/proc/${pid}/task`),
    ({ name }) => readProc(`${pid}/task/${name}/children`),
  );
  return lists.join(" ").split(" ").filter(Boolean).map(Number);
}

/** A container can lack a parent that collects ended processes. */
export function hasEnded(pid: number): boolean {
  return !/\) [^Z]/.test(readProc(`${pid}/stat`));
}

/** Returns "" once the process or thread is gone. */
function readProc(path: string): string {
  try {
    return Deno.readTextFileSync(`/proc/${path}`);
  } catch {
    return "";
  }
}

export function signalAll(pids: readonly number[], signal: Deno.Signal): void {
  for (const pid of pids) if (!hasEnded(pid)) Deno.kill(pid, signal);
}
