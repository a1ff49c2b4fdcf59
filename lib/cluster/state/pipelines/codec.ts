/** The stored form of pipelines, and of the commands that change them. */
import * as c from "../encoding/codec.ts";
import type { PipelineCommand } from "./commands.ts";
import { NO_PAUSES, type Pause, type Pauses, type Pipeline } from "./pipeline.ts";
import { SPEC } from "./spec_codec.ts";

export const PIPELINE_COMMANDS: c.CommandCodecs<PipelineCommand> = c.byType<PipelineCommand>({
  create_pipeline: { spec: SPEC },
  update_pipeline: { spec: SPEC, expectedVersion: c.uint64 },
  delete_pipeline: { pipelineId: c.string, force: c.boolean, expectedVersion: c.uint64 },
  set_pipeline_enabled: { pipelineId: c.string, enabled: c.boolean },
  pause_pipeline: { pipelineId: c.string, stageId: c.string, reason: c.string },
  resume_pipeline: { pipelineId: c.string, stageId: c.string },
});

export const STORED_PIPELINE: c.Codec<Pipeline> = c.inline({
  spec: SPEC,
  version: c.integer,
  createdAt: c.number,
  updatedAt: c.number,
  modifiedRevision: c.integer,
  // Version 0.1.0 had none.
  pauses: c.converted(
    c.tail(c.map(c.string, c.inline<Pause>({ reason: c.string, since: c.number }))),
    (it: Pauses) => it,
    (it) => it?.size ? it : NO_PAUSES,
  ),
  createdRevision: c.tail(c.integer),
});
