import { CHECKPOINT_OPERATIONS } from "./checkpoints.ts";
import { GROUP_OFFSET_OPERATIONS } from "./group_offsets.ts";
import { JOB_ACTIONS } from "./job_actions.ts";
import { JOB_QUERIES } from "./job_queries.ts";
import type { AnyOperation } from "./operation.ts";
import { PIPELINE_OPERATIONS } from "./pipelines.ts";

const ROWS = [
  ...PIPELINE_OPERATIONS,
  ...JOB_QUERIES,
  ...JOB_ACTIONS,
  ...CHECKPOINT_OPERATIONS,
  ...GROUP_OFFSET_OPERATIONS,
] as const;

export type DeclaredOperation = typeof ROWS[number];

export const OPERATIONS: readonly AnyOperation[] = ROWS;
