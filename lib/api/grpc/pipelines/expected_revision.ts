import { ConveyorError } from "../../../base/mod.ts";
import { getStagePauses, type Pipeline, WHOLE_PIPELINE } from "../../../cluster/state/mod.ts";
import type { Call } from "../rpc/call.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";

type Request = { readonly pipeline_id: string; readonly expected_revision: string };

/**
 * Throws `aborted` if the pipeline has changed since the client saw it. Returns the pipeline that it has checked,
 * or undefined if the client expects no revision or there is no such pipeline.
 */
export async function checkRevision(
  { plane }: Pick<HandlerContext, "plane">,
  { pipeline_id: id, expected_revision: expected }: Request,
  { signal }: Call,
): Promise<Pipeline | undefined> {
  if (expected === "0") return undefined;
  const pipeline = await plane.read(
    ({ pipelines }) => pipelines.get(id),
    { consistency: "linearizable", signal },
  );
  if (pipeline === undefined || String(pipeline.modifiedRevision) === expected) return pipeline;
  const change = (pipeline.createdRevision ?? 0) > Number(expected) ? "was created" : "has changed";
  throw new ConveyorError(
    "aborted",
    `pipeline ${JSON.stringify(id)} ${change} after revision ${expected}: ` +
      `it is now ${describe(pipeline)}; check it first`,
  );
}

function describe(pipeline: Pipeline): string {
  const { version, spec: { enabled } } = pipeline;
  return `at version ${version}, ${enabled ? "enabled" : "disabled"} and ${
    describePauses(pipeline)
  }`;
}

function describePauses(pipeline: Pipeline): string {
  const stageIds = [...getStagePauses(pipeline).keys()];
  if (stageIds.length === 0) return "not paused";
  return stageIds.includes(WHOLE_PIPELINE) ? "paused" : `paused at ${stageIds.join(", ")}`;
}
