/** The stored form of pipelines, and of the commands that change them. */
import * as c from "../encoding/codec.ts";
import type { PipelineCommand } from "./commands.ts";
import {
  type NamedPartition,
  NO_PAUSES,
  type PartitionPause,
  type Pause,
  type Pauses,
  type Pipeline,
} from "./pipeline.ts";
import { SPEC } from "./spec_codec.ts";

const PARTITION: c.Codecs<NamedPartition> = {
  sourceId: c.string,
  partition: c.integer,
  name: c.string,
};

const PARTITION_PAUSE: c.Codec<PartitionPause> = c.record({
  ...PARTITION,
  stageId: c.string,
  reason: c.string,
  since: c.number,
});

export const PIPELINE_COMMANDS: c.CommandCodecs<PipelineCommand> = c.byType<PipelineCommand>({
  create_pipeline: { spec: SPEC },
  update_pipeline: { spec: SPEC, expectedVersion: c.uint64 },
  delete_pipeline: { pipelineId: c.string, force: c.boolean, expectedVersion: c.uint64 },
  set_pipeline_enabled: { pipelineId: c.string, enabled: c.boolean },
  pause_pipeline: {
    pipelineId: c.string,
    stageId: c.string,
    reason: c.string,
    only: c.tail(c.record<NamedPartition>(PARTITION)),
  },
  resume_pipeline: { pipelineId: c.string, stageId: c.string },
});

const PIPELINE_FIELDS: c.Codec<Pipeline> = c.inline({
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
  partitionPauses: c.tail(c.list(PARTITION_PAUSE)),
});

/** Only the last fields can be left out, so 0 stands for a missing `createdRevision` before `partitionPauses`. */
export const STORED_PIPELINE: c.Codec<Pipeline> = c.converted(
  PIPELINE_FIELDS,
  (it: Pipeline) => it.partitionPauses ? { ...it, createdRevision: it.createdRevision ?? 0 } : it,
  ({ createdRevision, ...rest }) => createdRevision ? { ...rest, createdRevision } : rest,
);
