import * as z from "zod";
import { operate, operatePipeline } from "../../base/auth/mod.ts";
import { count } from "./fields.ts";
import { formatCount } from "./format.ts";
import { operation } from "./operation.ts";

const permission = operatePipeline<{ readonly pipeline_id: string }>();

const pipeline = () => z.object({ id: z.string() });
const stage = () =>
  pipeline().extend({ stage_id: z.string().optional().describe("Without it, the whole pipeline") });
const changed = () => z.object({ pipeline_id: z.string() });

export const PIPELINE_OPERATIONS = [
  operation("admin", "EnablePipeline", {
    summary: "Enable a pipeline",
    permission,
    route: "POST /api/pipelines/{id}/enable",
    input: pipeline,
    output: changed,
    run: ({ id: pipeline_id }, call) => call({ pipeline_id }).then(() => ({ pipeline_id })),
    command: {
      kind: "action",
      words: ["enable", "pipeline"],
      arguments: { id: "ID" },
      examples: [["Accept records for a pipeline", "enable pipeline orders"]],
      text: ({ pipeline_id }) => `pipeline ${pipeline_id} enabled`,
      json: (output) => ({ ...output, action: "enabled" }),
    },
  }),
  operation("admin", "PausePipeline", {
    summary: "Pause the delivery of a pipeline or of one stage",
    permission,
    route: "POST /api/pipelines/{id}/pause",
    input: stage,
    output: changed,
    run: ({ id: pipeline_id, stage_id = "" }, call) =>
      call({ pipeline_id, stage_id }).then(() => ({ pipeline_id })),
    command: {
      kind: "action",
      words: ["pause", "pipeline"],
      arguments: { id: "ID" },
      flags: { stage_id: "stage" },
      description:
        "Records are still accepted until the queue is full. Only resume ends a pause: it " +
        "survives restarts and updates of the pipeline.",
      examples: [
        ["Deliver nothing while a database is migrated", "pause pipeline orders"],
        ["Pause one stage", "pause pipeline orders --stage warehouse"],
      ],
      text: (_output, { id, stage_id }) => `${describeTarget(id, stage_id)} paused`,
      json: (output, { stage_id = "" }) => ({ ...output, stage_id, action: "paused" }),
    },
  }),
  operation("admin", "ResumePipeline", {
    summary: "Resume a paused pipeline or stage",
    permission,
    route: "POST /api/pipelines/{id}/resume",
    input: stage,
    output: changed,
    run: ({ id: pipeline_id, stage_id = "" }, call) =>
      call({ pipeline_id, stage_id }).then(() => ({ pipeline_id })),
    command: {
      kind: "action",
      words: ["resume", "pipeline"],
      arguments: { id: "ID" },
      flags: { stage_id: "stage" },
      examples: [
        ["End all pauses of a pipeline", "resume pipeline orders"],
        ["Resume one stage", "resume pipeline orders --stage warehouse"],
      ],
      text: (_output, { id, stage_id }) => `${describeTarget(id, stage_id)} resumed`,
      json: (output, { stage_id = "" }) => ({ ...output, stage_id, action: "resumed" }),
    },
  }),
  operation("admin", "DismissNotices", {
    summary: "Dismiss the notices of vanished input, losses and repeats",
    permission,
    route: "POST /api/pipelines/{id}/dismiss",
    input: () =>
      pipeline().extend({
        up_to: count.optional().describe("A `last_number`; newer notices stay"),
      }),
    output: () => changed().extend({ notices: count, lost_partitions: count }),
    run: async ({ id: pipeline_id, up_to }, call) => {
      const request = up_to === undefined ? { pipeline_id } : { pipeline_id, up_to };
      const { notices, lost_partitions } = await call(request);
      return { pipeline_id, notices: Number(notices), lost_partitions };
    },
    command: {
      kind: "action",
      words: ["dismiss"],
      arguments: { id: "PIPELINE" },
      description:
        "Accepts the losses of a pipeline that `get problems` lists, such as input that vanished before it was read, " +
        "and records of built-in sources that were lost with a node. Nothing is read again. " +
        "With the name of a job, it accepts a run with the status incorrect.",
      examples: [["Accept the losses of the pipeline orders", "dismiss orders"]],
      text: ({ notices, lost_partitions: lost }) => {
        const partitions = lost > 0 ? ` and ${formatCount(lost, "lost partition")}` : "";
        return `${formatCount(notices, "notice")}${partitions} dismissed`;
      },
    },
  }),
  operation("admin", "RereadTable", {
    summary: "Read one table of a mirror again",
    permission: operate(({ pipeline_id }) => [pipeline_id]),
    route: "POST /api/pipelines/{id}/reread",
    input: () => pipeline().extend({ table: z.string().min(1) }),
    output: () => changed().extend({ table: z.string() }),
    run: ({ id: pipeline_id, table }, call) =>
      call({ pipeline_id, table }).then((response) => ({ pipeline_id, table: response.table })),
    command: {
      kind: "action",
      words: ["reread"],
      arguments: { id: "PIPELINE", table: "TABLE" },
      description:
        "Rows of the sink that the source does not have are deleted. The other tables flow meanwhile.",
      examples: [["Make the sink's table orders equal to the source's", "reread mirror orders"]],
      text: ({ pipeline_id, table }) =>
        `table ${table} will be read again; "describe pipeline ${pipeline_id}" shows the progress`,
    },
  }),
] as const;

function describeTarget(pipelineId: string, stageId: string | undefined): string {
  return stageId ? `stage ${stageId} of pipeline ${pipelineId}` : `pipeline ${pipelineId}`;
}
