/** Finds the sources of a job that have a list of loads, and what the data directory has of each. */

import { FatalError } from "../../../base/mod.ts";
import { findStep } from "../../../engine/catalog/mod.ts";
import { isExactlyOnce, type PipelineSpec, type Stage } from "../../../model/pipeline/mod.ts";
import { adviceOf } from "../../../steps/mod.ts";
import { drainDeadLetters } from "../dead_letters.ts";
import { dropWaiting } from "../from_start.ts";
import type { JobNode } from "../job_node.ts";
import type { JobPlans } from "../job_plans.ts";
import type { JobOptions } from "../job_options.ts";
import { readEarlierRuns, readPoints } from "./stored_positions.ts";
import { FileLoads } from "./file_loads.ts";
import { KeptList } from "./kept_list.ts";
import { findListedSource, isDatabase, type ListedSource } from "./listed_source.ts";
import { checkRoute, findOtherSide, routeOf } from "./route.ts";
import { readState, statePathOf, withPosition } from "./state_file.ts";
import { TableLoads } from "./table_loads.ts";

export type Loads = FileLoads | TableLoads;

type Job = JobOptions & { readonly dataDir: string };

/** Call it before delivery starts. Throws FatalError. */
export async function openLoads(node: JobNode, job: Job, plans: JobPlans): Promise<Loads[]> {
  const all: Loads[] = [];
  for (const spec of node.specs) {
    for (const stage of sourcesOf(spec)) {
      const source = findListedSource(spec, stage);
      if (source === undefined) await refuseList(job, spec, stage);
      const kept = source && await openKept(node, job, plans, source);
      if (kept === undefined) continue;
      all.push(source?.reads === "files" ? new FileLoads(node, kept) : new TableLoads(node, kept));
    }
  }
  return all;
}

/** For a job without a data directory. A sync needs the sinks of `TableLoads`, and never opens its list. */
export function openSyncs(node: JobNode, job: JobOptions, plans: JobPlans): Loads[] {
  const sources = node.specs.flatMap((spec) =>
    sourcesOf(spec).flatMap((it) => findListedSource(spec, it) ?? [])
  );
  return sources.filter(({ rules }) => rules.syncs && job.input.kind !== "replay").map((source) => {
    const kept = new KeptList({
      source,
      job,
      plans,
      advice: adviceOf({ job }),
      dataDir: "",
      statePath: "",
      state: undefined,
      earlier: undefined,
      sink: source.sinks[0],
      route: routeOf(source, source.sinks[0]),
      isFromStart: false,
      needsStore: false,
    });
    return new TableLoads(node, kept);
  });
}

/** Undefined for a replay in a directory without a list, since only a run that reads its input can make one. */
async function openKept(
  node: JobNode,
  job: Job,
  plans: JobPlans,
  source: ListedSource,
): Promise<KeptList | undefined> {
  const { dataDir, input } = job;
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
    : await readEarlierRuns(node, source, points, found?.v === 1 ? found : undefined);
  if (earlier && input.kind === "replay" && !TableLoads.readsKeysAgain(node, source)) return;
  // The list does not have these records, so they are read again.
  if (input.kind === "dry_run" || (state !== undefined && state.storedUpTo === undefined)) {
    await dropWaiting(node.records, spec.id, sourceId);
    if (sourcesOf(spec).length === 1) await drainDeadLetters({ ...node, specs: [spec] }, () => {});
  }
  const hasWaiting = node.records.buffer.backlog(spec.id).ledger.waiting > 0 ||
    node.store.deadLetterCounts().some(({ pipelineId }) => pipelineId === spec.id);
  // Without the counts of a copy, only the audit of `exactlyOnce` notices a restored target.
  const needsAudit = earlier !== undefined && found?.v !== 1 && sinks.some(isExactlyOnce);
  return new KeptList({
    source,
    job,
    plans,
    advice: adviceOf({ job }),
    dataDir,
    statePath,
    state,
    earlier,
    sink,
    route,
    isFromStart,
    needsStore: hasWaiting || needsAudit,
  });
}

/** A log would find no position, and repeat all that the list has. */
async function refuseList(
  { dataDir, input }: Job,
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
