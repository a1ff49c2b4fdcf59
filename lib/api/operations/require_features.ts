/** A node of 0.7.0 takes a list in `path` for one pattern, so the client has to refuse what is newer. */
import { ConveyorError, type Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { findNewerFeature } from "../../engine/catalog/mod.ts";
import { SPELLINGS_SINCE } from "../../model/aliases/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import type { GrpcCaller } from "../grpc/mod.ts";
import { loadProtos } from "../grpc/rpc/protos.ts";

/** A new cluster raises its feature version a moment after its first election. */
const WAIT_MS = 2_500;
const POLL_MS = 250;

/** Throws if the pipeline is newer than 0.7.0, and the cluster cannot run it. */
export async function requireFeatures(
  caller: GrpcCaller,
  spec: PipelineSpec,
  timers: Timers,
): Promise<void> {
  if (findNewerFeature(spec, SPELLINGS_SINCE - 1) === undefined) return;
  for (let waitedMs = 0;; waitedMs += POLL_MS) {
    const status = await caller.call(loadProtos().admin.GetClusterStatus, {});
    const newer = findNewerFeature(spec, status.feature_version);
    if (newer === undefined) return;
    if (waitedMs >= WAIT_MS) throw new ConveyorError("failed_precondition", newer);
    await sleep(timers, POLL_MS);
  }
}
