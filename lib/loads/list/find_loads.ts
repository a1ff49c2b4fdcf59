/** Finds the sources of a job that offer their input, and what the data directory has of each. */

import { FatalError } from "../../base/mod.ts";
import { findStep } from "../../engine/catalog/mod.ts";
import { isExactlyOnce, type PipelineSpec, type Stage } from "../../model/pipeline/mod.ts";
import { baseNumber, LoadJournal } from "../../steps/mod.ts";
import { drainDeadLetters } from "../job/dead_letters.ts";
import type { Job } from "../job/job.ts";
import {
  findLoadedSource,
  isDatabase,
  type LoadedSource,
  readsKeysAgain,
  readsTables,
} from "../job/loaded_source.ts";
import { dropWaiting } from "../job/waiting.ts";
import type { ListFacts } from "./kept_list.ts";
import { readEarlierRuns, readPoints } from "./stored_positions.ts";
import { checkRoute, findOtherSide, routeOf } from "./route.ts";
import { readState, statePathOf, withPosition } from "./state_file.ts";

export type FoundLoad = {
  readonly source: LoadedSource;
  readonly journal: LoadJournal;
  readonly list: ListFacts | undefined;
};

/** Call it before delivery starts. Throws FatalError. */
export async function findLoads(job: Job): Promise<FoundLoad[]> {
  const { node, dataDir } = job;
  const found: FoundLoad[] = [];
  for (const spec of node.specs) {
    for (const stage of sourcesOf(spec)) {
      const source = findLoadedSource(spec, stage);
      const isListed = source !== undefined && source.reads !== "spooled";
      if (dataDir !== undefined && !isListed) await refuseList(job, dataDir, spec, stage);
      if (source === undefined) continue;
      if (job.input.kind === "dry_run") await dropEarlier(job, source);
      const list = dataDir !== undefined && isListed
        ? await findList(job, dataDir, source)
        : undefined;
      found.push({ source, list, journal: openJournal(job, source) });
    }
  }
  return found;
}

/** Returns the journals that sinks need, by pipeline. */
export function listJournals(found: readonly FoundLoad[], job: Job): Map<string, LoadJournal> {
  const shared = found.filter(({ source: { spec, rules }, list }) =>
    sourcesOf(spec).length === 1 && (list !== undefined || (rules.syncs && !job.replaysLetters))
  );
  return new Map(shared.map(({ source, journal }) => [source.spec.id, journal]));
}

function openJournal(
  { node, clock, replaysLetters: isReplay }: Job,
  source: LoadedSource,
): LoadJournal {
  const sourceId = source.stage.selector.serviceName;
  const sequence = node.plane.localState.offsets.get(sourceId)?.get(0)?.offset ?? 0n;
  const usedUpTo = node.records.buffer.findPartition(sourceId, 0)?.nextNumber ?? 0n;
  const unit = source.reads === "spooled" ? "bytes" : "records";
  const base = baseNumber(unit, clock.wall(), { sequence }, { usedUpTo });
  return new LoadJournal({ readsTables: readsTables(source), rules: source.rules, isReplay, base });
}

async function dropEarlier({ node }: Job, { spec, stage }: LoadedSource): Promise<void> {
  await dropWaiting(node.records, spec.id, stage.selector.serviceName);
  if (sourcesOf(spec).length === 1) await drainDeadLetters({ ...node, specs: [spec] }, () => {});
}

/** Undefined for a replay in a directory without a list, since only a run that reads its input can make one. */
async function findList(
  job: Job,
  dataDir: string,
  source: LoadedSource,
): Promise<ListFacts | undefined> {
  const { node, input } = job;
  const { spec, stage, sinks, rules } = source;
  const sourceId = stage.selector.serviceName;
  const statePath = statePathOf(dataDir, spec.id, stage.id);
  const found = await readState(statePath).catch((error: unknown) =>
    job.isFromStart ? undefined : Promise.reject(error)
  );
  const isFromStart = job.isFromStart || found?.isRestarting === true;
  const sink = sinks.find((it) => found && !findOtherSide(found, routeOf(source, it))) ??
    sinks.find(isDatabase) ?? sinks[0];
  const route = routeOf(source, sink);
  if (found && rules.isCopy && !isFromStart) checkRoute(found, route, dataDir);
  const points = await readPoints(node, sourceId);
  const listed = found?.v === 1 || found?.isTakenOver ? undefined : found;
  const state = listed && withPosition(listed, points.get(0));
  const earlier = state || isFromStart
    ? undefined
    : await readEarlierRuns(node, dataDir, source, points, found?.v === 1 ? found : undefined);
  if (earlier && input.kind === "replay" && !readsKeysAgain(node.specs, source)) return;
  // The list does not have these records, so they are read again.
  if (state !== undefined && state.storedUpTo === undefined) await dropEarlier(job, source);
  const hasWaiting = node.records.buffer.backlog(spec.id).ledger.waiting > 0 ||
    node.records.hasDeadLetters(spec.id);
  // Without the counts of a copy, only the audit of `exactlyOnce` notices a restored target.
  const needsAudit = earlier !== undefined && found?.v !== 1 && sinks.some(isExactlyOnce);
  const needsStore = hasWaiting || needsAudit;
  return { dataDir, statePath, state, earlier, sink, route, isFromStart, needsStore };
}

/** A log would find no position, and repeat all that the list has. */
async function refuseList(
  { input }: Job,
  dataDir: string,
  spec: PipelineSpec,
  stage: Stage,
): Promise<void> {
  if (input.kind === "replay" || findStep("source", stage.builtin)?.loads === undefined) return;
  const state = await readState(statePathOf(dataDir, spec.id, stage.id));
  if (state === undefined || state.v === 1 || state.isTakenOver) return;
  throw new FatalError(
    `${spec.id}/${stage.id} has loaded whole files, and cannot continue them as a log or stream; ` +
      "undo the edit, or move the loaded files away and add --from-start",
  );
}

function sourcesOf({ stages }: PipelineSpec): Stage[] {
  return stages.filter(({ stageType }) => stageType === "source");
}
