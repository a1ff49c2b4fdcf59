/** Runs `copy --data-dir`. Its jobs are in memory, since the list of loads says where the next run continues. */
import { FatalError } from "../../base/mod.ts";
import { lockDirectory } from "../../cluster/storage/mod.ts";
import { StepRecord } from "../../model/record/mod.ts";
import type { KeptText } from "../../steps/mod.ts";
import {
  type JobGuard,
  type JobOptions,
  type JobResult,
  type Ledger,
  markDirectory,
  runJob,
} from "../jobs/mod.ts";
import { readEarlierRuns, typesLoadOf, type Unlocked } from "./earlier_runs.ts";
import { IncrementalFileRun } from "./file_night.ts";
import { LoadingJob } from "./loading_job.ts";
import { IncrementalRun, type IncrementalRunOptions } from "./night.ts";
import { readNightState } from "./night_state.ts";
import { type Convert, openList } from "./open_list.ts";
import { IncrementalTableRun } from "./table_night.ts";
import { Targets } from "./targets.ts";

type Open = (convert: Convert) => Promise<void>;

/** Throws FatalError if the data directory cannot be used. */
export async function runNight(
  job: JobOptions,
  options: IncrementalRunOptions,
): Promise<JobResult> {
  const { dataDir, isFromStart, readsFiles, rules } = options;
  using lock = await lockUnlessDry(dataDir, job.input.kind === "dry_run");
  const state = await readNightState(dataDir).catch((error: unknown) =>
    isFromStart ? undefined : Promise.reject(error)
  );
  if (state !== undefined && !isFromStart) options.checkRoute(state);
  if (state?.v === 2 && state.isTakenOver && !isFromStart) {
    throw new FatalError(
      `once has taken over ${dataDir}, so the list of loads is outdated; run once, or add --from-start`,
    );
  }
  const replaysLetters = job.input.kind === "replay" && (readsFiles || !rules.isDatabase);
  // Only a run that lists its input can convert the directory.
  if (state?.v === 1 && replaysLetters) {
    const pipelines = await options.compilePrinted();
    return await lock.unlocked(() => runJob({ ...job, pipelines }));
  }
  const earlier = state?.v === 1 && !isFromStart
    ? await readEarlierRuns(state, job, options, lock.unlocked)
    : undefined;
  const night = new IncrementalRun(options, job, state);
  let opened: Promise<void> | undefined;
  const open: Open = (convert) => opened ??= openList(night, earlier, convert);
  const first =
    await (readsFiles || replaysLetters ? runFiles(night, open) : runTables(night, open));
  const waiting = job.input.kind === "continue" ? await options.rejects?.readStamps() : undefined;
  if (waiting?.length) {
    job.listener.onNote(`dead letters of earlier runs wait for --replay: ${waiting.length}`);
  }
  return combine(night, first, await Promise.all(night.jobs));
}

async function runFiles(night: IncrementalRun, open: Open): Promise<JobResult> {
  const targets = new Targets(night);
  const job = new LoadingJob(night, targets, {
    kind: night.job.input.kind === "replay" ? "replay" : "files",
  });
  const files = new IncrementalFileRun(night, open, job.addPart);
  const result = await job.run({}, {
    ...asFirstJob(night),
    increment: { kind: "files", night: files, writes: job.writes },
    keptTypes: keptTypesOf(night),
    listTargets: () => open(() => []).then(() => targets.list()),
  });
  await job.end(result).catch((error: unknown) => night.reportUnsaved(error));
  if (result.kind === "finished" && night.list.isSaved) await files.removeOldLetters();
  return result;
}

async function runTables(night: IncrementalRun, open: Open): Promise<JobResult> {
  const { input } = night.job;
  const targets = new Targets(night);
  const letters = input.kind === "replay"
    ? await Array.fromAsync(input.read(), (it) => new StepRecord(it.record))
    : undefined;
  const tables = new IncrementalTableRun(night, targets, open, letters);
  const result = await new LoadingJob(night, targets, { kind: "files" }).run(
    { input: { kind: night.isDryRun ? "dry_run" : "continue" } },
    { ...asFirstJob(night), increment: { kind: "tables", night: tables } },
  );
  await Promise.all(night.jobs);
  if (letters !== undefined) await tables.removeReplayed();
  return result;
}

function asFirstJob(night: IncrementalRun): Pick<JobGuard, "onStarted"> {
  return { onStarted: (useSink) => night.useSink = useSink };
}

function keptTypesOf(night: IncrementalRun): KeptText {
  return {
    get earlier() {
      return night.list.ofKind("types")[0]?.text;
    },
    save: (text) => Promise.resolve(night.list.put(typesLoadOf(text))),
  };
}

function combine(night: IncrementalRun, first: JobResult, others: readonly JobResult[]): JobResult {
  const all = [first, ...others];
  const errors = [...night.errors.values(), ...first.errors];
  const totalOf = (id: string): Ledger => {
    const sum = (name: keyof Ledger): number =>
      all.reduce((total, it) => total + (it.ledgers.get(id)?.[name] ?? 0), 0);
    return {
      accepted: sum("accepted"),
      delivered: sum("delivered"),
      filtered: sum("filtered"),
      dead: sum("dead"),
      waiting: sum("waiting"),
    };
  };
  const discardedOf = (id: string): number =>
    all.reduce((total, it) => total + (it.discarded.get(id) ?? 0), 0);
  // A file is listed before it is read.
  const isKnown = !night.options.readsFiles || first.kind === "finished";
  return {
    ...first,
    kind: first.kind === "finished" && errors.length > 0 ? "failed" : first.kind,
    errors,
    ledgers: new Map(first.ledgers.keys().map((id) => [id, totalOf(id)])),
    discarded: new Map(first.ledgers.keys().map((id) => [id, discardedOf(id)])),
    plans: all.flatMap(({ plans }) => plans),
    loads: isKnown
      ? [...night.results.values()].sort((a, b) => a.name < b.name ? -1 : 1)
      : undefined,
  };
}

async function lockUnlessDry(
  dataDir: string,
  isDryRun: boolean,
): Promise<Disposable & { readonly unlocked: Unlocked }> {
  if (!isDryRun) await markDirectory(dataDir);
  let lock = isDryRun ? undefined : lockDirectory(dataDir);
  const release = (): void => lock = void lock?.close();
  return {
    async unlocked(task) {
      release();
      const result = await task();
      lock = lockDirectory(dataDir);
      return result;
    },
    [Symbol.dispose]: release,
  };
}
