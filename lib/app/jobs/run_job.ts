/** Runs a job: opens its node, takes over what earlier runs have left, and ends a replay. */

import { cp } from "node:fs/promises";
import { createProblem, FatalError } from "../../base/mod.ts";
import { basename } from "../../base/paths/mod.ts";
import { FILE_NAMES } from "../../cluster/storage/mod.ts";
import { migrateJobReceipts } from "../migration/mod.ts";
import { findChangeWarnings } from "./change_warnings.ts";
import { JobKeys } from "../../engine/mod.ts";
import {
  drainDeadLetters,
  Faults,
  findLoadedWarnings,
  type JobInput,
  judgeReplay,
  readState,
  statePathOf,
  type Warn,
} from "../../loads/mod.ts";
import { resetPipelines } from "./from_start.ts";
import { JobRun } from "./job.ts";
import {
  createJobMemory,
  hasStores,
  type JobNode,
  type JobNodeOptions,
  openJobNode,
} from "./job_node.ts";
import type { JobOptions, JobResult } from "./job_options.ts";
import { countReplayed, dropReplayed, giveUpReplayed, Replay } from "./replay.ts";
import { isStream } from "./streams.ts";

/** Throws FatalError if the data directory cannot be used, and the errors of the listener. */
export async function runJob(given: JobOptions): Promise<JobResult> {
  const hasStreams = given.pipelines.some(({ spec }) => spec.stages.some(isStream));
  if (given.isFromStart && given.guardsRestart && hasStreams) {
    // The check comes before the reset, so that a refusal keeps the position.
    const trial = await runJob({
      ...given,
      dataDir: undefined,
      isFromStart: false,
      input: { kind: "dry_run" },
    });
    if (trial.kind !== "finished") return trial;
  }
  await using cleanUp = new AsyncDisposableStack();
  const faults = new Faults(given.listener);
  const options = {
    ...given,
    listener: { ...faults.listener, onProgress: given.listener.onProgress.bind(given.listener) },
    storage: await findStorage(given, cleanUp),
  };
  const { input, listener, isFromStart } = options;
  const warn: Warn = (problem) => listener.onWarning(problem);
  const { result, replay, waitingReplays } = await withNode(options, async (node) => {
    const { dataDir } = node;
    if (dataDir !== undefined) await takeOverEarlierRuns({ ...node, dataDir }, options, warn);
    if (!isFromStart) findChangeWarnings(node).forEach(warn);
    if (!isFromStart && input.kind !== "replay") findLoadedWarnings(node).forEach(warn);
    const replay = input.kind === "replay" ? await openReplay(node, input, warn) : undefined;
    const keys = dataDir === undefined ? undefined : await JobKeys.open(dataDir, node.specs, warn);
    const result = await JobRun.run(node, { ...options, faults, keys, replay })
      .finally(() => replay?.close());
    const waitingReplays = countReplayed(node);
    if (input.kind === "replay" && replay && waitingReplays === 0) await input.remove(replay.count);
    return { result, replay, waitingReplays };
  });
  if (input.kind !== "replay" || waitingReplays === 0) return result;
  // Only a new start frees the batches that were in delivery.
  await withNode(options, async (node) => {
    // Otherwise another run has had the directory in between.
    if (countReplayed(node) < waitingReplays) return;
    await giveUpReplayed(node);
    await drainDeadLetters(node, (letters) => listener.onDeadLetters(letters));
    await input.remove(replay?.count ?? 0);
  });
  return result;
}

/** Opening the stores changes them, so a dry run that needs their positions gets a copy. */
async function findStorage(
  { dataDir, input }: JobOptions,
  cleanUp: AsyncDisposableStack,
): Promise<JobNodeOptions["storage"]> {
  if (dataDir === undefined) return await createJobMemory();
  if (input.kind !== "dry_run") return dataDir;
  const state = await readState(statePathOf(dataDir, "copy", "from")).catch(() => undefined);
  const hasList = state !== undefined && state.v !== 1 && !state.isTakenOver;
  if (hasList || !await hasStores(dataDir)) return await createJobMemory();
  const copy = await Deno.makeTempDir();
  cleanUp.defer(() => Deno.remove(copy, { recursive: true }));
  // Windows refuses to read a lock that another job holds.
  await cp(dataDir, copy, { recursive: true, filter: (it) => basename(it) !== FILE_NAMES.lock });
  return copy;
}

/** Undefined if the source reads the keys of the dead letters again. */
async function openReplay(
  node: JobNode,
  { read, isForced }: Extract<JobInput, { kind: "replay" }>,
  warn: Warn,
): Promise<Replay | undefined> {
  for (const spec of node.specs) {
    const { readsSource, hazard } = judgeReplay(node.specs, spec, node.dataDir !== undefined);
    if (readsSource) return undefined;
    if (hazard === undefined || isForced) continue;
    throw new FatalError(
      `${hazard}; remove the dead letters whose key has had a later record, then add --force`,
    );
  }
  return await Replay.open(node, read, warn);
}

async function withNode<T>(
  options: JobNodeOptions,
  use: (node: JobNode) => Promise<T>,
): Promise<T> {
  const node = await openJobNode(options);
  try {
    return await use(node);
  } finally {
    await node.close();
  }
}

async function takeOverEarlierRuns(
  node: JobNode & { readonly dataDir: string },
  { isFromStart, timers }: JobOptions,
  warn: Warn,
): Promise<void> {
  for (const spec of node.earlierSpecs.values()) {
    await migrateJobReceipts(
      node.dataDir,
      spec,
      node.records.buffer,
      (text) => warn(createProblem("records_sent_again", { text })),
    );
  }
  await dropReplayed(node);
  const ids = isFromStart ? node.specs.map(({ id }) => id) : [];
  for (const [id, count] of await resetPipelines(node, ids, timers)) {
    if (count === 0) continue;
    const text = `the waiting records of an earlier run (${count}) are dropped; they are read ` +
      "again only if their input is still there";
    warn(createProblem("earlier_state", { pipelineId: id, text }));
  }
}
