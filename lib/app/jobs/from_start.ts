/** Makes pipelines forget their earlier runs. */
import { standardInputOf } from "../../engine/catalog/mod.ts";
import { join } from "../../base/paths/mod.ts";
import { ConveyorError, type Millis, type Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { JobKeys } from "../../engine/mod.ts";
import { getOwnedPartitions } from "../../cluster/state/mod.ts";
import { saveFile, syncDirectory } from "../../cluster/storage/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import type { JobNode } from "./job_node.ts";
import {
  dropWaiting,
  findListedSource,
  readState,
  removeKeptTypes,
  statePathOf,
  writeState,
} from "../../loads/mod.ts";

/**
 * Has the ids of the pipelines until they are reset. Dropping a record moves the offset past it, so the
 * next run has to complete a reset that was interrupted.
 */
const MARK = "from-start";
const RETRY_MS: Millis = 10;

/** Deletes offsets, waiting records, types and the keys of `dedupe`. Returns the dropped records by pipeline. */
export async function resetPipelines(
  node: JobNode & { readonly dataDir: string },
  requested: readonly string[],
  timers: Timers,
): Promise<ReadonlyMap<string, number>> {
  const mark = join(node.dataDir, MARK);
  const interrupted = await Deno.readTextFile(mark).catch((error: unknown) => {
    if (error instanceof Deno.errors.NotFound) return "[]";
    throw error;
  });
  const ids = new Set([...JSON.parse(interrupted) as string[], ...requested]);
  const dropped = new Map<string, number>();
  if (ids.size === 0) return dropped;
  await saveFile(mark, [new TextEncoder().encode(JSON.stringify([...ids]))]);
  for (const id of ids) {
    const { ledger } = node.records.buffer.backlog(id);
    const before = ledger.waiting;
    const spec = node.plane.localState.pipelines.get(id)?.spec;
    if (spec !== undefined) await markRestart(node.dataDir, spec);
    await JobKeys.remove(node.dataDir, id);
    await removeKeptTypes(node.dataDir, id);
    for (const sourceId of sourcesOf(node, id)) await resetSource(node, id, sourceId, timers);
    dropped.set(id, before - ledger.waiting);
  }
  await Deno.remove(mark);
  syncDirectory(node.dataDir);
  return dropped;
}

/**
 * Call it before `--from-start` drops the positions and records of a pipeline. The next run then starts again too,
 * even if this one fails. A copy loses nothing by that reset, so it keeps its list if the run is refused.
 */
async function markRestart(dataDir: string, spec: PipelineSpec): Promise<void> {
  for (const stage of spec.stages) {
    const path = statePathOf(dataDir, spec.id, stage.id);
    const source = findListedSource(spec, stage);
    const state = await readState(path).catch(() => undefined);
    if (state === undefined) continue;
    if (source === undefined) await Deno.remove(path);
    else if (state.v === 1) await writeState(path, { ...state, isRestarting: true });
    else if (!source.rules.isCopy || state.storedUpTo !== undefined || state.isTakenOver) {
      await writeState(path, { ...state, v: 3, isRestarting: true });
    }
  }
}

/** Also those that it had before. Not standard input, which cannot be read again. */
function sourcesOf({ plane: { localState } }: JobNode, pipelineId: string): string[] {
  const spec = localState.pipelines.get(pipelineId)?.spec;
  const input = spec && standardInputOf(spec)?.selector.serviceName;
  // The id of a pipeline in a namespace has a slash too.
  const isOwn = (id: string) =>
    id.slice(0, id.lastIndexOf("/")) === pipelineId ||
    spec?.stages.some(({ builtin, selector }) => builtin !== "" && selector.serviceName === id);
  return Array.from(localState.offsets.values(), ({ sourceId }) => sourceId)
    .filter((id) => isOwn(id) && id !== input);
}

async function resetSource(
  { plane, records }: JobNode,
  pipelineId: string,
  sourceId: string,
  timers: Timers,
): Promise<void> {
  const owned = getOwnedPartitions(plane.localState, records.nodeId)
    .filter((it) => it.sourceId === sourceId);
  for (let isReleased = owned.length === 0; !isReleased;) {
    await dropWaiting(records, pipelineId, sourceId);
    // Fails until the offsets have passed the dropped records.
    isReleased = await records.partitions.release(owned, {}).then(() => true, async (error) => {
      const isEarly = error instanceof ConveyorError &&
        ["failed_precondition", "unavailable"].includes(error.code);
      if (!isEarly) throw error;
      await sleep(timers, RETRY_MS);
      return false;
    });
  }
  await plane.propose({ type: "delete_offsets", sourceId, partition: undefined });
}
