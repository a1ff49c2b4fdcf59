import { Buffer } from "node:buffer";
import { ConveyorError } from "../../base/mod.ts";
import {
  type CutoverAction,
  type CutoverOutcome,
  type CutoverRequest,
} from "../../engine/catalog/mod.ts";
import { runCutover } from "../../engine/catalog/cutover.ts";
import type { CutoverResult } from "../../../proto/gen/conveyor_etl/router/CutoverResult.ts";
import type { RouterAdminDefinition } from "../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import type { DeadRecordAccess } from "./records/dead_records.ts";
import type { TapAccess } from "./records/tap.ts";
import { encodeResponse } from "./rpc/encoding/codec.ts";
import type { HandlerContext } from "./rpc/handler_context.ts";
import type { MethodRegistrar } from "./rpc/method_registrar.ts";
import type { ResponseStream } from "./rpc/streams.ts";
import { requireId } from "./rpc/validation.ts";
import { mirrorsOf, toVerifiedTable } from "./pipelines/mirror_admin.ts";
import { storePipeline } from "./pipelines/pipeline_admin.ts";
import { parseSetPipelineEnabled } from "./pipelines/requests.ts";

type Dependencies = {
  readonly admin: RouterAdminDefinition;
  readonly context: HandlerContext;
  readonly deadRecords: DeadRecordAccess;
  readonly taps: TapAccess;
};

const LISTED_DEAD_LETTERS = 20;

/** Three methods, so that the audit log tells which has run. */
export function addCutover(methods: MethodRegistrar, dependencies: Dependencies): void {
  const { admin, context } = dependencies;
  const add = (method: typeof admin.PlanCutover, action: CutoverAction) =>
    methods.serverStream(method, (request, stream) => {
      const { pipeline_id, strict, accept, incremental, keep_schema } = request;
      const pipelineId = requireId("pipeline_id", pipeline_id);
      const ended = new AbortController();
      stream.onEnd(() => ended.abort(new ConveyorError("cancelled", "the call has ended")));
      const run = async () => {
        const outcome = await runCutover(await mirrorsOf(context, stream), {
          action,
          pipelineId,
          isStrict: strict,
          isIncremental: incremental,
          keepsSchema: keep_schema,
          accepted: accept,
          pipeline: pipelineOf(pipelineId, dependencies, stream),
          whyBlocked: () => whyBlocked(pipelineId, context),
          report: (progress) => stream.send(encodeResponse(method, { progress })),
          signal: ended.signal,
        });
        const result = { ...toResult(outcome), keeps_schema: keep_schema };
        stream.send(encodeResponse(method, { result }));
        // So that the audit log, and a client that ignores the result, see the refusal.
        const [problem] = outcome.problems;
        if (problem !== undefined) throw new ConveyorError("failed_precondition", problem);
      };
      run().then(() => stream.end(), (error) => stream.hasEnded || stream.end(error));
    });
  add(admin.PlanCutover, "plan");
  add(admin.PrepareCutover, "prepare");
  add(admin.FinishCutover, "finish");
}

function pipelineOf(
  pipelineId: string,
  { admin, context, deadRecords, taps }: Dependencies,
  stream: ResponseStream,
): CutoverRequest["pipeline"] {
  const filter = { pipelineId, stageId: "" };
  return {
    async deadLetters(): Promise<string | undefined> {
      const page = await deadRecords.listDeadLetters(filter, "", LISTED_DEAD_LETTERS, {
        signal: stream.signal,
        local: false,
      });
      const { records, unreachable_nodes } = admin.ListDeadRecords.responseDeserialize(
        page as Buffer,
      );
      refuseUnreachable(unreachable_nodes);
      const tables = new Set(records.map(({ record }) => tableOf(record?.metadata)));
      return records.length === 0
        ? undefined
        : `a dead letter of table ${[...tables].join(", ")} waits`;
    },
    async history(): Promise<string> {
      const { ledger } = await context.progress.report(pipelineId);
      return [context.mirrors?.versionOf(pipelineId), ledger?.dead, ledger?.filtered].join();
    },
    async nextChange(signal: AbortSignal): Promise<string> {
      for await (const event of taps.tapPipeline({ ...filter, recordsPerSecond: 1 }, signal)) {
        const { input } = admin.TapPipeline.responseDeserialize(Buffer.from(event));
        if (input !== null) return tableOf(input.metadata);
      }
      throw new ConveyorError("cancelled", "the sample has ended");
    },
    async disable(): Promise<void> {
      const command = parseSetPipelineEnabled({ pipeline_id: pipelineId }, false);
      await storePipeline(context, command, stream);
    },
  };
}

async function whyBlocked(
  pipelineId: string,
  { progress }: HandlerContext,
): Promise<string | undefined> {
  const { stages } = await progress.report(pipelineId);
  const [id, stage] = stages.entries().find(([, { blockedBy }]) => blockedBy) ?? [];
  return stage && `stage ${id} is blocked: ${stage.blockedBy}`;
}

function tableOf(metadata: Readonly<Record<string, string>> | undefined): string {
  return [metadata?.schema, metadata?.table].filter(Boolean).join(".");
}

function refuseUnreachable(nodeIds: readonly unknown[]): void {
  if (nodeIds.length === 0) return;
  throw new ConveyorError(
    "failed_precondition",
    `node ${
      nodeIds.join(", ")
    } does not answer, and can have changes of the pipeline; start or remove it`,
  );
}

function toResult(outcome: CutoverOutcome): CutoverResult {
  const { steps, leftOut, missing, differences, problems, verdicts, notes, advice } = outcome;
  const partial = new Set(outcome.partialTables);
  const whole = new Set(verdicts.map(({ table }) => table)).difference(partial);
  return {
    problems: [...problems],
    steps: steps.map(({ phase, subject, statements }) => ({
      phase,
      subject,
      statements: [...statements],
    })),
    left_out: leftOut.map(formatLeftOut),
    differences: differences.map(({ name, reason }) => `${name} ${reason}`),
    tables: verdicts.map(toVerifiedTable),
    advice,
    missing: missing.map(({ name, reason, isAccepted, topic }) => ({
      name,
      reason,
      accepted: isAccepted,
      topic,
    })),
    difference_topics: differences.map(({ topic }) => topic),
    schema_origin: outcome.schemaOrigin,
    notes: [...notes],
    compared: verdicts.length === 0 ? "" : partial.size > 0 ? "changes" : "all",
    whole_tables: partial.size > 0 ? [...whole] : [],
  };
}

function formatLeftOut({ name, reason }: CutoverOutcome["leftOut"][number]): string {
  return reason === "" ? name : `${name}: ${reason}`;
}
