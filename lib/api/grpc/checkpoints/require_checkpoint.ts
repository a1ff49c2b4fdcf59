import { ConveyorError } from "../../../base/mod.ts";
import type { Checkpoint } from "../../../cluster/state/mod.ts";
import type { DeleteCheckpointRequest__Output } from "../../../../proto/gen/conveyor_etl/checkpoint/DeleteCheckpointRequest.ts";

/** A service can give all its checkpoints the same id, so the time identifies one. */
export function requireCheckpoint(
  { expected_created_at: expected }: DeleteCheckpointRequest__Output,
  stored: Checkpoint | undefined,
): void {
  if (expected === null || stored === undefined) return;
  const expectedMs = Number(expected.seconds) * 1_000 + Math.floor(expected.nanos / 1e6);
  if (expectedMs === Math.floor(stored.createdAt)) return;
  throw new ConveyorError(
    "aborted",
    `the service has saved another checkpoint: ${JSON.stringify(stored.checkpointId)}, at ` +
      new Date(stored.createdAt).toISOString(),
  );
}
