/**
 * Replaces the state with a snapshot that was staged like the data of a checkpoint.
 * Errors: `failed_precondition` (a source partition has an owner), `aborted` (parts are missing).
 */
export type RestoreState = {
  readonly type: "restore_state";
  readonly uploadId: string;
  readonly parts: number;
};
