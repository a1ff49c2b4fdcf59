import { concatBytes, ConveyorError, type Revision } from "../../../base/mod.ts";
import type { ClusterOffsets } from "../../../engine/mod.ts";
import type { Call } from "../rpc/call.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import { retryUntilReleased } from "../rpc/retry_until_released.ts";

export type PartitionRelease = Pick<ClusterOffsets, "releaseAll">;

/** Replaces the state of the running cluster with a verified snapshot. Returns the new revision. */
export async function restoreSnapshot(
  context: HandlerContext,
  partitions: PartitionRelease,
  snapshot: readonly Uint8Array[],
  call: Call,
): Promise<Revision> {
  const { plane } = context;
  const options = { signal: call.signal };
  try {
    return await plane.upload(concatBytes(snapshot), (staged) =>
      // An idle source can claim its partition again between the two steps.
      retryUntilReleased(context, async () => {
        await partitions.releaseAll(options);
        return (await plane.propose({ type: "restore_state", ...staged }, call)).revision;
      }), options);
  } catch (error) {
    if (!(error instanceof ConveyorError) || error.code !== "failed_precondition") throw error;
    throw new ConveyorError(
      "failed_precondition",
      "cannot restore while records are in progress: disable the pipelines with drain first " +
        `(${error.message})`,
    );
  }
}
