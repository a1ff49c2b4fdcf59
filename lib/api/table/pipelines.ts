import * as z from "zod";
import { operate, operatePipeline } from "../../base/auth/mod.ts";
import { ConveyorError } from "../../base/mod.ts";
import { count, message, queryCount } from "./fields.ts";
import { formatCount } from "./format.ts";
import { operation } from "./operation.ts";

const permission = operatePipeline<{ readonly pipeline_id: string }>();

const REVISION_RULE = "Fail if the pipeline has another `revision` by now";

const pipeline = () => z.object({ id: z.string() });
const seenPipeline = () =>
  pipeline().extend({ revision: count.optional().describe(REVISION_RULE) });
const stage = () =>
  seenPipeline().extend({
    stage_id: z.string().optional().describe("Without it, the whole pipeline"),
  });
const changed = () => z.object({ pipeline_id: z.string(), message });
const withWarning = () =>
  changed().extend({
    warning: z.string().optional().describe("What remains to be done or checked"),
  });

const text = ({ message }: { readonly message: string }): string => message;

export const DISABLE_PIPELINE = operation("admin", "DisablePipeline", {
  summary: "Accept no more records for a pipeline; accepted ones are still delivered",
  permission,
  route: "POST /api/pipelines/{id}/disable",
  input: seenPipeline,
  output: () => withWarning().extend({ backlog: count }),
  run: async ({ id: pipeline_id, revision = 0 }, call) => {
    const response = await call({ pipeline_id, expected_revision: revision });
    const backlog = Number(response.pending_records);
    const pause = response.paused ? `, held by a pause until "resume pipeline ${pipeline_id}"` : "";
    const pending = backlog === 0 ? "" : `; ${formatCount(backlog, "record")} pending${pause}`;
    const message = `pipeline ${pipeline_id} disabled${pending}`;
    return { pipeline_id, message, backlog, ...toWarning(response) };
  },
});

export const PIPELINE_OPERATIONS = [
  operation("admin", "DeletePipeline", {
    summary: "Delete a pipeline",
    permission,
    route: "DELETE /api/pipelines/{id}",
    input: () =>
      pipeline().extend({
        force: z.stringbool().optional().describe("Also if it is enabled or has a backlog"),
        revision: queryCount.describe(REVISION_RULE),
        backlog: queryCount.describe("Fail if more records wait by now"),
      }),
    output: withWarning,
    run: async ({ id: pipeline_id, force = false, revision = 0, backlog }, call) => {
      const seen = backlog !== undefined && { expected_pending: backlog };
      const response = await call({ pipeline_id, force, expected_revision: revision, ...seen });
      const pending = Number(response.pending_records);
      const letters = pending === 0
        ? ""
        : `; ${formatCount(pending, "waiting record")} kept as dead letters`;
      const message = `pipeline ${pipeline_id} deleted${letters}`;
      return { pipeline_id, message, ...toWarning(response) };
    },
    command: {
      kind: "action",
      words: ["delete", "pipeline"],
      arguments: { id: "ID" },
      flags: { force: "force", revision: "if-revision", backlog: "if-backlog" },
      examples: [
        ["Delete a disabled pipeline", "delete pipeline orders"],
        [
          "Delete an enabled pipeline; its waiting records become dead letters",
          "delete pipeline orders --force",
        ],
      ],
      text,
      warning: ({ warning }) => warning,
      json: ({ pipeline_id }) => ({ pipeline_id, action: "deleted" }),
    },
  }),
  operation("admin", "EnablePipeline", {
    summary: "Enable a pipeline",
    permission,
    route: "POST /api/pipelines/{id}/enable",
    input: seenPipeline,
    output: changed,
    run: async ({ id: pipeline_id, revision = 0 }, call) => {
      await call({ pipeline_id, expected_revision: revision });
      return { pipeline_id, message: `pipeline ${pipeline_id} enabled` };
    },
    command: {
      kind: "action",
      words: ["enable", "pipeline"],
      arguments: { id: "ID" },
      flags: { revision: "if-revision" },
      examples: [["Accept records for a pipeline", "enable pipeline orders"]],
      text,
      json: ({ pipeline_id }) => ({ pipeline_id, action: "enabled" }),
    },
  }),
  DISABLE_PIPELINE,
  operation("admin", "PausePipeline", {
    summary: "Pause the delivery of a pipeline or of one stage",
    permission,
    route: "POST /api/pipelines/{id}/pause",
    input: stage,
    output: changed,
    run: async ({ id: pipeline_id, stage_id = "", revision = 0 }, call) => {
      const { unchanged } = await call({ pipeline_id, stage_id, expected_revision: revision });
      const result = unchanged ? "is paused already" : "paused";
      return { pipeline_id, message: `${describeTarget(pipeline_id, stage_id)} ${result}` };
    },
    command: {
      kind: "action",
      words: ["pause", "pipeline"],
      arguments: { id: "ID" },
      flags: { stage_id: "stage", revision: "if-revision" },
      description:
        "Records are still accepted until the queue is full; those of a paused source enter no " +
        "stage. Only resume ends a pause: it survives restarts and updates of the pipeline.",
      examples: [
        ["Deliver nothing while a database is migrated", "pause pipeline orders"],
        ["Pause one stage", "pause pipeline orders --stage warehouse"],
      ],
      text,
      json: ({ pipeline_id }, { stage_id = "" }) => ({ pipeline_id, stage_id, action: "paused" }),
    },
  }),
  operation("admin", "ResumePipeline", {
    summary: "Resume a paused pipeline or stage",
    permission,
    route: "POST /api/pipelines/{id}/resume",
    input: stage,
    output: changed,
    run: async ({ id: pipeline_id, stage_id = "", revision = 0 }, call) => {
      const { unchanged } = await call({ pipeline_id, stage_id, expected_revision: revision });
      const result = unchanged ? "is not paused" : "resumed";
      return { pipeline_id, message: `${describeTarget(pipeline_id, stage_id)} ${result}` };
    },
    command: {
      kind: "action",
      words: ["resume", "pipeline"],
      arguments: { id: "ID" },
      flags: { stage_id: "stage", revision: "if-revision" },
      examples: [
        ["End all pauses of a pipeline", "resume pipeline orders"],
        ["Resume one stage", "resume pipeline orders --stage warehouse"],
      ],
      text,
      json: ({ pipeline_id }, { stage_id = "" }) => ({ pipeline_id, stage_id, action: "resumed" }),
    },
  }),
  operation("admin", "DismissNotices", {
    summary: "Dismiss the notices of vanished input, losses and repeats",
    permission,
    route: "POST /api/pipelines/{id}/dismiss",
    input: () =>
      pipeline().extend({
        up_to: count.optional().describe("A `last_number`; newer notices stay"),
        losses: z.uint32().optional().describe("Fail if it has more problems of the effect `loss`"),
      }),
    output: () => changed().extend({ notices: count, lost_partitions: count }),
    run: async ({ id: pipeline_id, up_to, losses }, call) => {
      const request = {
        pipeline_id,
        ...up_to !== undefined && { up_to },
        ...losses !== undefined && { expected_losses: losses },
      };
      const { notices, lost_partitions: lost } = await call(request);
      const partitions = lost > 0 ? ` and ${formatCount(lost, "lost partition")}` : "";
      const message = `${formatCount(notices, "notice")}${partitions} dismissed`;
      return { pipeline_id, message, notices: Number(notices), lost_partitions: lost };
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
      text,
    },
  }),
  operation("admin", "RereadTable", {
    summary: "Read one table of a mirror again",
    permission: operate(({ pipeline_id }) => [pipeline_id]),
    route: "POST /api/pipelines/{id}/reread",
    input: () => pipeline().extend({ table: z.string().min(1) }),
    output: () => changed().extend({ table: z.string() }),
    run: async ({ id: pipeline_id, table: given }, call) => {
      const { table } = await call({ pipeline_id, table: given });
      const progress = `"describe pipeline ${pipeline_id}" shows the progress`;
      return { pipeline_id, message: `table ${table} will be read again; ${progress}`, table };
    },
    command: {
      kind: "action",
      words: ["reread"],
      arguments: { id: "PIPELINE", table: "TABLE" },
      description:
        "Rows of the sink that the source does not have are deleted. The other tables flow meanwhile.",
      examples: [["Make the sink's table orders equal to the source's", "reread mirror orders"]],
      text,
    },
  }),
] as const;

/** The family's clients expect a refusal in the response. After a success, `error` is a warning. */
function toWarning({ success, error }: { success: boolean; error: string }): { warning?: string } {
  if (!success) throw new ConveyorError("failed_precondition", error);
  return error === "" ? {} : { warning: error };
}

function describeTarget(pipelineId: string, stageId: string): string {
  return stageId ? `stage ${stageId} of pipeline ${pipelineId}` : `pipeline ${pipelineId}`;
}
