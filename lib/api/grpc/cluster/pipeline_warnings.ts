import { mayCall } from "../../../base/auth/mod.ts";
import type { NodeId } from "../../../base/mod.ts";
import {
  getNotices,
  type Pipeline,
  type PipelineNotices,
  WHOLE_PIPELINE,
} from "../../../cluster/state/mod.ts";
import type { CallAccess } from "../rpc/call_access.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import { permissionOf } from "../../table/mod.ts";

const MAX_WARNINGS = 10;

/** A _halt_ is a blocked or paused stage. Its records are safe. */
export type Warning = { readonly text: string; readonly isHalt: boolean };

export function maySeeProblems({ identity }: CallAccess): boolean {
  return mayCall(identity, permissionOf("conveyor_etl.router.RouterAdmin/ListPipelineSummaries"));
}

/** What keeps the records of pipelines from flowing on these nodes, as far as the client may see it. */
export async function findPipelineWarnings(
  { plane, progress }: HandlerContext,
  access: CallAccess,
  nodeIds: Iterable<NodeId>,
): Promise<string[]> {
  const { pipelines } = plane.localState;
  if (pipelines.size === 0 || !maySeeProblems(access)) return [];
  const report = await progress.summaries?.(undefined, nodeIds);
  const warnings = [...pipelines.values()].flatMap(({ spec: { id, nodeId }, pauses }) => {
    if (!access.mayUse(id)) return [];
    const { blocked, onOneDisk = 0 } = report?.summaries.get(id) ?? {};
    const { heldBy = [], lostPartitions = 0, awaitedNode } = report?.missing.get(id) ?? {};
    const hasNoNode = [...plane.localState.removedNodes.ids].some((it) => it === nodeId);
    const halts = [
      ...(blocked ? [`stage ${blocked.stageId} is blocked: ${blocked.message}`] : []),
      ...(pauses.size > 0 ? [describePauses(pauses)] : []),
    ];
    return [
      ...(hasNoNode
        ? [`belongs to node ${nodeId}, which was removed; set "node" to another one`]
        : []),
      ...(awaitedNode && !hasNoNode ? [`held: its node ${awaitedNode} does not respond`] : []),
      ...describeNotices(getNotices(plane.localState, id)),
      ...halts,
      ...[...heldBy].map((nodeId) => `records may wait on node ${nodeId}`),
      ...(lostPartitions > 0 ? ["records may have been lost with a removed node"] : []),
      ...(onOneDisk > 0 ? [`waiting records on one disk only: ${onOneDisk}`] : []),
    ].map((problem) => ({ text: `pipeline ${id}: ${problem}`, isHalt: halts.includes(problem) }));
  });
  return limitWarnings(warnings);
}

/** Omits halts first: one outage blocks many pipelines, and must not hide that a restart is unsafe. */
export function limitWarnings(warnings: readonly Warning[]): string[] {
  const byUrgency = warnings.toSorted((a, b) => Number(a.isHalt) - Number(b.isHalt));
  const omitted = new Set(byUrgency.slice(MAX_WARNINGS));
  const texts = warnings.filter((it) => !omitted.has(it)).map(({ text }) => text);
  return omitted.size === 0 ? texts : [...texts, `${omitted.size} more; see "get pipelines"`];
}

function describeNotices({ listed, count }: PipelineNotices): string[] {
  if (count === 0) return [];
  const others = count > 1 ? ` (and ${count - 1} more)` : "";
  return [`input has vanished: ${listed.at(-1)?.message}${others}`];
}

function describePauses(pauses: Pipeline["pauses"]): string {
  return pauses.has(WHOLE_PIPELINE) ? "paused" : `paused stages: ${[...pauses.keys()].join(", ")}`;
}
