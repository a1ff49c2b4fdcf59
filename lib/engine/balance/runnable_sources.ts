import type { Logger } from "../../base/telemetry/mod.ts";
import { publicSourceOf } from "../../cluster/state/mod.ts";
import { findMissingReference, type ReferenceAccess } from "../catalog/mod.ts";
import type { RecordRouter } from "../record_router.ts";

export type RunnableOptions = {
  readonly records: RecordRouter;
  readonly stepAccess: ReferenceAccess;
  readonly logger: Logger;
};

/** The sources whose pipelines find their secrets on this node. A move of any other would block a pipeline that flows. */
export async function findRunnable(
  options: RunnableOptions,
  sourceIds: readonly string[],
): Promise<string[]> {
  const runnable: string[] = [];
  for (const id of sourceIds) if (await isRunnable(options, id)) runnable.push(id);
  return runnable;
}

async function isRunnable(
  { records: { pipelines, state }, stepAccess, logger }: RunnableOptions,
  sourceId: string,
): Promise<boolean> {
  for (const pipeline of pipelines.pipelinesOf(state, publicSourceOf(sourceId))) {
    const spec = pipelines.get(pipeline)?.spec;
    const reason = spec && await findMissingReference(spec, stepAccess);
    if (reason === undefined) continue;
    logger.warn("cannot take a partition for balance", { pipeline, reason });
    return false;
  }
  return true;
}
