/** Input that has vanished fails one run of a job: the first that gets to report it. */
import { createProblem, type Problem } from "../../base/mod.ts";
import { getNotices, type PipelineNotices } from "../../cluster/state/mod.ts";
import { type JobNode, type JobNodeOptions, openJobNode } from "./job_node.ts";

/** Also what an earlier run has found, if that was killed or interrupted. */
export function findVanished({ specs, plane }: JobNode): PipelineNotices[] {
  return specs.map(({ id }) => getNotices(plane.localState, id)).filter(({ count }) => count > 0);
}

export function describeVanished({ pipelineId, listed, count }: PipelineNotices): Problem[] {
  const errors = listed.map(({ stageId, message, at }) =>
    createProblem("input_vanished", { pipelineId, stageId, since: at, text: message })
  );
  if (count === listed.length) return errors;
  const text = `and ${count - listed.length} more of its inputs vanished`;
  return [...errors, createProblem("input_vanished", { pipelineId, text })];
}

/** Call after they are printed, so that no crash can hide them. */
export async function dismissVanished(
  options: JobNodeOptions,
  vanished: readonly PipelineNotices[],
): Promise<void> {
  if (vanished.length === 0) return;
  const node = await openJobNode(options);
  try {
    for (const { pipelineId, lastNumber } of vanished) {
      await node.plane.propose({ type: "dismiss_notices", pipelineId, upTo: lastNumber });
    }
  } finally {
    await node.close();
  }
}
