/** How a node starts after crashes for lack of memory, and what it says about that. */
import { createProblem, type Problem } from "../base/mod.ts";
import { CarefulStart, killCount, memoryUse, openRunNotes } from "../base/memory/mod.ts";
import { join } from "../base/paths/mod.ts";
import { systemTimers } from "../base/system.ts";
import type { Logger } from "../base/telemetry/mod.ts";
import type { ControlPlane } from "../cluster/node/mod.ts";
import { FILE_NAMES } from "../cluster/storage/mod.ts";

export function startCarefully(dataDir: string, plane: ControlPlane, logger: Logger): CarefulStart {
  const start = new CarefulStart({
    timers: systemTimers,
    notes: openRunNotes(join(dataDir, FILE_NAMES.run)),
    readUse: memoryUse,
    killCount: killCount(),
    revisionOf: (id) => plane.localState.pipelines.get(id)?.modifiedRevision,
    onTrial: (pipeline) => logger.info("starting a pipeline", { pipeline }),
  });
  if (start.crashCount > 0) {
    logger.warn("this node keeps running out of memory, and starts its pipelines one at a time", {
      crashes: start.crashCount,
    });
  }
  for (const { pipelineId: pipeline, text } of findOversized(start)) {
    logger.error(`${text}, and is blocked`, { pipeline });
  }
  return start;
}

export function findOversized(start: CarefulStart): Problem[] {
  return start.blocked.map(({ id }) =>
    createProblem("pipeline_too_large", { pipelineId: id, text: start.whyBlocked(id) ?? "" })
  );
}
