/** `GetClusterStatusResponse.warnings`. Scripts wait until it is empty, so it has only the codes that it has always had. */
import { type NodeId, type Problem, type ProblemCode, textWithDetail } from "../../../base/mod.ts";

const MAX_PIPELINE_WARNINGS = 10;

const OF_CALLED_NODE: readonly string[] = [
  "open_access",
  "certificate_invalid",
  "certificate_expiring",
  "clocks_differ",
  "state_nearly_full",
] satisfies ProblemCode[];

type Format = (problem: Problem, isAlone: boolean) => string;

const plain: Format = ({ text }) => text;
const pause: Format = ({ stageId }) =>
  stageId === undefined ? "paused" : `paused stages: ${stageId}`;

/** Blocked stages come last: one outage blocks many pipelines, and must not hide that a restart is unsafe. */
const OF_PIPELINES: Readonly<Partial<Record<ProblemCode, Format>>> = {
  pipeline_without_node: plain,
  records_held: plain,
  records_lost: plain,
  records_on_one_disk: plain,
  input_vanished: ({ text }) => `input has vanished: ${text}`,
  stage_blocked: (it, isAlone) =>
    `stage ${it.stageId} is blocked: ${textWithDetail(it)}${
      isAlone ? "" : ` (on node ${it.nodeId})`
    }`,
  stage_halted: pause,
  pipeline_paused: pause,
};

export function toStatusWarnings(
  problems: readonly Problem[],
  calledNode: NodeId,
  isAlone: boolean,
): string[] {
  const own = problems.filter((it) => it.nodeId === calledNode && OF_CALLED_NODE.includes(it.code));
  const ofPipelines = Object.entries(OF_PIPELINES).flatMap(([code, format]) => {
    const byPipeline = Map.groupBy(
      problems.filter((it) => it.code === code),
      (it) => it.pipelineId,
    );
    return Array.from(byPipeline, ([id, same]) => {
      const others = same.length > 1 ? ` (and ${same.length - 1} more)` : "";
      return `pipeline ${id}: ${format(same.at(-1) as Problem, isAlone)}${others}`;
    });
  });
  const omittedCount = ofPipelines.splice(MAX_PIPELINE_WARNINGS).length;
  const rest = omittedCount > 0 ? [`${omittedCount} more; see "get pipelines"`] : [];
  return [...own.map(({ text }) => text), ...ofPipelines, ...rest];
}
