import { findReplayHazard } from "../../engine/catalog/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { findListedSource, readsKeysAgain } from "./loaded_source.ts";

export type ReplayVerdict = {
  /** Whether the source reads the keys of the dead letters again, so that their payloads are ignored. */
  readonly readsSource: boolean;
  /** Why the replay needs `--force`. */
  readonly hazard: string | undefined;
};

/** Decides how the dead letters of `spec`, one of the job's `specs`, are replayed. */
export function judgeReplay(
  specs: readonly PipelineSpec[],
  spec: PipelineSpec,
  hasDataDir: boolean,
): ReplayVerdict {
  const sources = hasDataDir ? spec.stages.flatMap((it) => findListedSource(spec, it) ?? []) : [];
  if (sources.some((it) => readsKeysAgain(specs, it))) {
    return { readsSource: true, hazard: undefined };
  }
  const hazard = findReplayHazard(spec, sources.some(({ lendsKeys }) => lendsKeys));
  return { readsSource: false, hazard };
}
