/**
 * table: declares the operations of a node. One row has the gRPC method, its permission, the HTTP
 * route and the command. The servers, the command line and the manual are derived from the rows.
 *
 * Owns: the rows, and the permissions of the methods that have none.
 * Never: loads gRPC or a server, since every command reads this table at its start.
 */
export { checkpointNotFound, isUnderName, requireOffset } from "./checkpoints.ts";
export * as fields from "./fields.ts";
export { formatCount, formatTime, required } from "./format.ts";
export { JOB_ACTIONS } from "./job_actions.ts";
export {
  formatNextSlot,
  formatRunDuration,
  formatRunStatus,
  formatSchedule,
} from "./job_columns.ts";
export {
  type JobData,
  type PeriodData,
  type RunData,
  toJobData,
  toRunData,
} from "./job_schemas.ts";
export type { ActionCommand, ActionFlag, AnyOperation, ListCommand } from "./operation.ts";
export { type DeclaredOperation, OPERATIONS } from "./operations.ts";
export {
  HTTP_PERMISSIONS,
  type HttpPath,
  METHOD_PERMISSIONS,
  type MethodPermission,
  permissionOf,
  PERMISSIONS,
  PUSH_PERMISSION,
} from "./permissions.ts";
export { DISABLE_PIPELINE } from "./pipelines.ts";
export type { Services } from "./services.ts";
export { type GroupOffset, toGroupOffsets } from "./group_offsets.ts";
