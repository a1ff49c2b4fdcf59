import { ConveyorError, messageOf, STEP_LIMITS } from "../../../base/mod.ts";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import type { Mirrors, TableVerdict } from "../../../engine/catalog/mod.ts";
import type { RouterAdminDefinition } from "../../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import type { VerifiedTable } from "../../../../proto/gen/conveyor_etl/router/VerifiedTable.ts";
import type { Call } from "../rpc/call.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { requireId } from "../rpc/validation.ts";

/** The methods of RouterAdmin for pipelines that mirror a database. */
export function addMirrorAdmin(
  methods: MethodRegistrar,
  { RereadTable, VerifyPipeline }: RouterAdminDefinition,
  context: HandlerContext,
): void {
  methods.unary(RereadTable, async ({ pipeline_id, table }, call) => {
    const [id, name] = [requireId("pipeline_id", pipeline_id), requireId("table", table)];
    return { table: await (await mirrorsOf(context, call)).reread(id, name, call.signal) };
  });

  methods.unary(VerifyPipeline, async ({ pipeline_id, table, repair }, call) => {
    const id = requireId("pipeline_id", pipeline_id);
    const verdicts = await (await mirrorsOf(context, call)).verify(id, table, repair, call.signal);
    const isEqual = verdicts.every((it) => it.problem === "" && it.differing === it.repaired);
    return { equal: isEqual, tables: verdicts.map(toVerifiedTable) };
  });
}

/** A database that cannot be read is an obstacle too: the pipeline is valid all the same. */
export async function listObstacles(
  { mirrors, timers }: HandlerContext,
  request: { readonly validate_only: boolean; readonly list_obstacles: boolean },
  spec: PipelineSpec,
  call: Call,
): Promise<string[]> {
  if (!request.validate_only || !request.list_obstacles || mirrors === undefined) return [];
  const limit = new AbortController();
  const cancel = timers.after(STEP_LIMITS.dryRunMs, () => limit.abort());
  try {
    return await mirrors.listObstacles(spec, AbortSignal.any([call.signal, limit.signal]));
  } catch (error) {
    const reason = limit.signal.aborted
      ? `a dry run ends after ${
        STEP_LIMITS.dryRunMs / 1_000
      } s; apply the pipeline, and see \`describe pipeline ${spec.id}\``
      : messageOf(error);
    return [`the tables were not compared: ${reason}`];
  } finally {
    cancel();
  }
}

/** Waits until this node has the current version of the pipeline. */
export async function mirrorsOf({ plane, mirrors }: HandlerContext, call: Call): Promise<Mirrors> {
  await plane.read(() => undefined, call.readOptions());
  if (mirrors !== undefined) return mirrors;
  throw new ConveyorError("unimplemented", "this node runs no built-in steps");
}

export function toVerifiedTable(verdict: TableVerdict): VerifiedTable {
  const { table, stageId, rows, differing, repaired, unsettled, problem } = verdict;
  return {
    ...{ table, stage_id: stageId, rows, differing, repaired, unsettled, problem },
    differences: verdict.differences,
    differing_columns: verdict.differingColumns,
    ignored_columns: [...verdict.ignoredColumns],
  };
}
