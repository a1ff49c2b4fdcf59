/** How commands change pipelines. */
import { PIPELINE_LIMITS } from "../../../base/mod.ts";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import {
  type ApplyContext,
  type Command,
  type CommandRefusal,
  type Outcome,
  quote,
  refuse,
} from "../command.ts";
import type { VersionRules } from "../version_rules.ts";
import type {
  CreatePipeline,
  DeletePipeline,
  PausePipeline,
  PipelineCommand,
  ResumePipeline,
  SetPipelineEnabled,
  UpdatePipeline,
} from "./commands.ts";
import {
  NO_PAUSES,
  type Pause,
  type Pauses,
  type Pipeline,
  type PipelineChange,
  WHOLE_PIPELINE,
} from "./pipeline.ts";
import { addPartitionPause, keepPartitionPauses } from "./partition_pauses.ts";
import type { PipelineTable, ReadonlyPipelineTable } from "./pipeline_table.ts";
import { changedFields } from "./spec_changes.ts";

/** The outcome of a command, and the change if it made one. */
type PipelineEffect<C extends Command> = {
  readonly outcome: Outcome<C>;
  readonly pipelineChange: PipelineChange | undefined;
};

/** The commands that store a pipeline. */
export type StoreCommand = CreatePipeline | UpdatePipeline | SetPipelineEnabled;

type StoreEffect = PipelineEffect<StoreCommand>;

/** Returns the refusal that applying `command` would have as its outcome, if any. */
export function checkPipelineCommand(
  table: ReadonlyPipelineTable,
  command: PipelineCommand,
): CommandRefusal | undefined {
  switch (command.type) {
    case "create_pipeline":
      return checkNewPipeline(table, command.spec);
    case "update_pipeline":
      return checkVersion(table, command.spec.id, command.expectedVersion);
    case "delete_pipeline": {
      const { pipelineId, force, expectedVersion } = command;
      const refusal = checkVersion(table, pipelineId, expectedVersion);
      if (refusal !== undefined || force || !table.get(pipelineId)?.spec.enabled) return refusal;
      return refuse(
        "failed_precondition",
        `pipeline ${quote(pipelineId)} is enabled; disable it first, or use force`,
      );
    }
    case "set_pipeline_enabled":
      return checkVersion(table, command.pipelineId, 0n);
    case "pause_pipeline":
      return checkStage(table, command);
    case "resume_pipeline":
      return checkStage(table, command) ?? checkResume(table, command);
  }
}

/** Returns the pipeline if `command` is allowed but would change nothing. */
export function findUnchanged(
  table: ReadonlyPipelineTable,
  command: StoreCommand,
): Pipeline | undefined {
  const id = command.type === "set_pipeline_enabled" ? command.pipelineId : command.spec.id;
  const pipeline = table.get(id);
  if (pipeline === undefined || checkPipelineCommand(table, command) !== undefined) {
    return undefined;
  }
  switch (command.type) {
    case "create_pipeline":
      return pipeline;
    case "update_pipeline":
      return changedFields(pipeline.spec, command.spec).length === 0 ? pipeline : undefined;
    case "set_pipeline_enabled":
      return pipeline.spec.enabled === command.enabled ? pipeline : undefined;
  }
}

export function createPipeline(
  table: PipelineTable,
  command: CreatePipeline,
  { revision, time }: ApplyContext,
  { hasCreationRevisions }: VersionRules,
): StoreEffect {
  const refusal = checkPipelineCommand(table, command);
  if (refusal !== undefined) return refused(refusal);
  const { spec } = command;
  const existing = table.get(spec.id);
  if (existing !== undefined) return keep(existing);
  const times = { createdAt: time, updatedAt: time, modifiedRevision: revision };
  const creation = hasCreationRevisions && { createdRevision: revision };
  return store(table, { spec, version: 1, ...times, pauses: NO_PAUSES, ...creation }, undefined);
}

export function updatePipeline(
  table: PipelineTable,
  command: UpdatePipeline,
  context: ApplyContext,
): StoreEffect {
  const { spec } = command;
  const previous = table.get(spec.id);
  const refusal = checkPipelineCommand(table, command);
  if (refusal !== undefined) return refused(refusal);
  if (previous === undefined) return refused(noSuchPipeline(spec.id));
  return replaceSpec(table, previous, spec, context);
}

export function deletePipeline(
  table: PipelineTable,
  command: DeletePipeline,
): PipelineEffect<DeletePipeline> {
  const refusal = checkPipelineCommand(table, command);
  if (refusal !== undefined) return refused(refusal);
  const previous = table.get(command.pipelineId);
  table.remove(command.pipelineId);
  return {
    outcome: { ok: true, result: { changed: true } },
    pipelineChange: { pipeline: undefined, previous },
  };
}

export function setPipelineEnabled(
  table: PipelineTable,
  { pipelineId, enabled }: SetPipelineEnabled,
  context: ApplyContext,
): StoreEffect {
  const previous = table.get(pipelineId);
  if (previous === undefined) return refused(noSuchPipeline(pipelineId));
  return replaceSpec(table, previous, { ...previous.spec, enabled }, context);
}

function replaceSpec(
  table: PipelineTable,
  previous: Pipeline,
  spec: PipelineSpec,
  { revision, time }: ApplyContext,
): StoreEffect {
  if (changedFields(previous.spec, spec).length === 0) return keep(previous);
  const version = previous.version + 1;
  const times = { updatedAt: time, modifiedRevision: revision };
  const pauses = keepPauses(previous.pauses, spec);
  const kept = keepPartitionPauses(
    previous,
    (it) => spec.stages.some(({ id }) => id === it.stageId),
  );
  return store(table, { ...kept, spec, version, ...times, pauses }, previous);
}

/** A stage that was removed loses its pause. */
function keepPauses(pauses: Pauses, { stages }: PipelineSpec): Pauses {
  if (pauses.size === 0) return NO_PAUSES;
  const stageIds = new Set([WHOLE_PIPELINE, ...stages.map(({ id }) => id)]);
  return new Map([...pauses].filter(([stageId]) => stageIds.has(stageId)));
}

/** Not a `PipelineChange`: assignments of sidecars do not depend on pauses. */
export function pausePipeline(
  table: PipelineTable,
  command: PausePipeline,
  { revision, time }: ApplyContext,
): Outcome<PausePipeline> {
  const { pipelineId, stageId, reason, only } = command;
  const pipeline = table.get(pipelineId);
  const refusal = checkPipelineCommand(table, command);
  if (refusal !== undefined) return refusal;
  if (pipeline === undefined) return noSuchPipeline(pipelineId);
  const pause = { reason, since: time };
  const withPartition = only && addPartitionPause(pipeline, { ...only, ...pause, stageId });
  const next = withPartition ?? addStagePause(pipeline, stageId, pause);
  if (next !== pipeline) table.put({ ...next, modifiedRevision: revision });
  return { ok: true, result: { changed: next !== pipeline } };
}

function addStagePause(pipeline: Pipeline, stageId: string, pause: Pause): Pipeline {
  if (pipeline.pauses.has(stageId)) return pipeline;
  return { ...pipeline, pauses: new Map([...pipeline.pauses, [stageId, pause]]) };
}

export function resumePipeline(
  table: PipelineTable,
  command: ResumePipeline,
  { revision }: ApplyContext,
): Outcome<ResumePipeline> {
  const { pipelineId, stageId } = command;
  const pipeline = table.get(pipelineId);
  const refusal = checkPipelineCommand(table, command);
  if (refusal !== undefined) return refusal;
  if (pipeline === undefined) return noSuchPipeline(pipelineId);
  const stays = (paused: string): boolean => stageId !== WHOLE_PIPELINE && paused !== stageId;
  const pauses = new Map([...pipeline.pauses].filter(([paused]) => stays(paused)));
  const kept = keepPartitionPauses(pipeline, (it) => stays(it.stageId));
  const changed = kept !== pipeline || pauses.size < pipeline.pauses.size;
  if (changed) table.put({ ...kept, pauses, modifiedRevision: revision });
  return { ok: true, result: { changed } };
}

function keep({ version }: Pipeline): StoreEffect {
  return { outcome: { ok: true, result: { pipelineVersion: version } }, pipelineChange: undefined };
}

function store(
  table: PipelineTable,
  pipeline: Pipeline,
  previous: Pipeline | undefined,
): StoreEffect {
  table.put(pipeline);
  return {
    outcome: { ok: true, result: { pipelineVersion: pipeline.version } },
    pipelineChange: { pipeline, previous },
  };
}

/** An existing pipeline is accepted if it differs at most in its metadata. */
function checkNewPipeline(
  table: ReadonlyPipelineTable,
  spec: PipelineSpec,
): CommandRefusal | undefined {
  const existing = table.get(spec.id);
  if (existing !== undefined) {
    const changed = changedFields(existing.spec, spec).filter((field) => field !== "metadata");
    if (changed.length === 0) return undefined;
    const name = `pipeline ${quote(spec.id)}`;
    return refuse(
      "already_exists",
      `${name} already exists with different values of ${changed.join(", ")}; update it instead`,
    );
  }
  const limit = PIPELINE_LIMITS.pipelines;
  if (table.size < limit) return undefined;
  return refuse("resource_exhausted", `limit of ${limit} pipelines reached`);
}

function checkVersion(
  table: ReadonlyPipelineTable,
  id: string,
  expected: bigint,
): CommandRefusal | undefined {
  const pipeline = table.get(id);
  if (pipeline === undefined) return noSuchPipeline(id);
  if (expected === 0n || expected === BigInt(pipeline.version)) return undefined;
  return refuse(
    "aborted",
    `pipeline ${quote(id)} has version ${pipeline.version}, not ${expected}`,
  );
}

function checkStage(
  table: ReadonlyPipelineTable,
  { pipelineId, stageId }: PausePipeline | ResumePipeline,
): CommandRefusal | undefined {
  const pipeline = table.get(pipelineId);
  if (pipeline === undefined) return noSuchPipeline(pipelineId);
  const stageIds = pipeline.spec.stages.map(({ id }) => id);
  if (stageId === WHOLE_PIPELINE || stageIds.includes(stageId)) return undefined;
  return refuse("not_found", `pipeline ${quote(pipelineId)} has no stage ${quote(stageId)}`);
}

function checkResume(
  table: ReadonlyPipelineTable,
  { pipelineId, stageId }: ResumePipeline,
): CommandRefusal | undefined {
  const isPausedAsWhole = table.get(pipelineId)?.pauses.has(WHOLE_PIPELINE);
  if (stageId === WHOLE_PIPELINE || !isPausedAsWhole) return undefined;
  return refuse(
    "failed_precondition",
    `pipeline ${quote(pipelineId)} is paused as a whole; resume it without a stage`,
  );
}

function refused(outcome: CommandRefusal) {
  return { outcome, pipelineChange: undefined };
}

function noSuchPipeline(id: string): CommandRefusal {
  return refuse("not_found", `pipeline ${quote(id)} not found`);
}
