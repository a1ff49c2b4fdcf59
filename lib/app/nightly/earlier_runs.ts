/** Makes a list of loads of a data directory of 0.6.0. */
import { hash } from "node:crypto";
import { cp } from "node:fs/promises";
import { FatalError } from "../../base/mod.ts";
import { type EarlierProgress, type Load, PermanentError } from "../../steps/mod.ts";
import {
  formatProblem,
  type JobOptions,
  readStoredJob,
  runJob,
  type StoredJob,
} from "../jobs/mod.ts";
import type { IncrementalRun, IncrementalRunOptions } from "./night.ts";
import type { EarlierState } from "./night_state.ts";
import { newTarget } from "./targets.ts";

export type EarlierRuns = StoredJob & {
  readonly state: EarlierState;
  /** Delivers the records and dead letters that wait in the directory. */
  readonly drain: () => ReturnType<typeof runJob>;
};

/** Runs a task that takes the lock of the directory itself. */
export type Unlocked = <T>(task: () => Promise<T>) => Promise<T>;

/** Throws FatalError. */
export async function readEarlierRuns(
  state: EarlierState,
  job: JobOptions,
  { dataDir, compilePrinted }: IncrementalRunOptions,
  unlocked: Unlocked,
): Promise<EarlierRuns> {
  if (state.isRestarting) {
    throw new FatalError(
      `the last run in ${dataDir} has not begun to copy; add --from-start again`,
    );
  }
  const options = { ...job, pipelines: await compilePrinted(), storage: dataDir };
  const drain = () => unlocked(() => runJob({ ...options, input: { kind: "waiting" } }));
  if (job.input.kind !== "dry_run") {
    return { ...await unlocked(() => readStoredJob(options)), state, drain };
  }
  // Opening the stores changes them.
  const storage = await Deno.makeTempDir();
  try {
    await cp(dataDir, storage, { recursive: true });
    return { ...await readStoredJob({ ...options, storage }), state, drain };
  } finally {
    await Deno.remove(storage, { recursive: true });
  }
}

/** Throws PermanentError or FatalError. */
export async function convertEarlierRuns(
  night: IncrementalRun,
  earlier: EarlierRuns,
  convert: (earlier: EarlierProgress) => readonly Load[],
): Promise<Load[]> {
  const { from, contents: files = [], targets } = earlier.state;
  const hasCounts = targets.some(({ runs }) => runs !== undefined);
  const progress = (hasCounts && await night.withTable((table) => table.readProgress())) ||
    new Map();
  const points = withWritten(earlier, progress);
  const hasHeads = points.values().some(({ written }) => written !== undefined);
  // The heads of S3 count the bytes of all objects, so they name no place in one.
  const standing = checkCounts(
    night,
    earlier.state,
    progress,
    hasHeads && !from.startsWith("s3://"),
  );
  if (standing === "void") return [];
  const isRestored = standing === "restored";
  const isDrained = earlier.hasWaiting && !isRestored && !night.isDryRun &&
    !await isEmptied(night, earlier.state);
  if (isDrained) {
    const job = earlier.drain();
    night.jobs.push(job);
    const { kind, errors } = await job;
    if (kind !== "finished") {
      throw new PermanentError(errors.map(formatProblem).join("; ") || "the run was interrupted");
    }
  }
  if (
    points.values().some(({ written, sequence }) => written !== undefined && written > sequence)
  ) {
    night.warn(
      "input_missed",
      "the last run was killed; rows that it has refused in its last batch can lack a dead letter",
    );
  }
  return [
    ...targets.map(({ name, isFilled, size, isRunning }) => {
      const isExact = night.options.rules.isDatabase;
      return {
        ...newTarget(name),
        isFilled,
        size: isDrained || isRestored ? undefined : size,
        isRunning: isExact ? undefined : isRunning,
      };
    }),
    ...earlier.types === undefined ? [] : [typesLoadOf(earlier.types)],
    ...convert({ from, points, isRestored, files }).map((it) =>
      it.kind === "table" ? { ...it, target: targets[0]?.name } : it
    ),
  ];
}

export function typesLoadOf(text: string): Extract<Load, { kind: "types" }> {
  return { id: "types", name: "", rows: 0, kind: "types", text };
}

/** Whether the positions hold, only the heads in a restored target do, or neither. */
type Standing = "current" | "restored" | "void";

/** Compares the counts of runs. Throws PermanentError if the copy cannot continue after a restore. */
function checkCounts(
  night: IncrementalRun,
  { targets }: EarlierState,
  progress: ReadonlyMap<string, string>,
  canRewind: boolean,
): Standing {
  const { dataDir, readsFiles, rules: { key, hasAppend } } = night.options;
  let standing: Standing = "current";
  for (const { name, runs, isRunning } of targets) {
    if (runs === undefined) continue;
    const count = Number(
      progress.get(hash("sha256", `${runs.id} ${name}`, "hex").slice(0, 32)) ?? 0,
    );
    if (count < runs.written) {
      const problem =
        `table ${name} is in a database that lacks the last run, such as an older backup`;
      if (canRewind && count > 0 && key.length === 0) {
        night.warn(
          "target_lost_rows",
          `${problem}; the rows that it lacks are loaded again, but replayed dead letters can be missing`,
        );
        standing = "restored";
      } else if (hasAppend) night.warn("target_lost_rows", `${problem}, so rows can be missing`);
      else if (!readsFiles) return "void";
      else {
        throw new PermanentError(
          `${problem}; add --from-start to copy everything again, or --append to write only what is new`,
        );
      }
    }
    if (count <= runs.count || key.length > 0 || isRunning) continue;
    throw new PermanentError(
      `table ${name} has had later runs, so the data directory is an older copy, and rows could ` +
        `arrive twice; restore the newest ${dataDir}, or empty the table and add --from-start`,
    );
  }
  return standing;
}

/** The waiting records would hide that. */
async function isEmptied(night: IncrementalRun, { targets }: EarlierState): Promise<boolean> {
  for (
    const { name } of targets.filter(({ isFilled }) => isFilled && !night.options.rules.hasAppend)
  ) {
    if (await night.useSink((sink, signal) => sink.measure(name, signal)) === 0) return true;
  }
  return false;
}

/** After `kill -9`, the heads of `exactlyOnce` can be ahead of the positions. After a restore, they are behind. */
function withWritten(
  { points, clusterId }: StoredJob,
  progress: ReadonlyMap<string, string>,
): EarlierProgress["points"] {
  const highest = new Map<string, bigint>();
  for (const head of progress.values().map((content) => JSON.parse(content))) {
    if (head.cluster === clusterId) {
      // `finished` also covers the dead letters after the last row.
      const numbers = [head.highest, head.finished ?? 0].map(BigInt);
      highest.set(`${head.partition} ${head.generation}`, numbers.reduce((a, b) => a > b ? a : b));
    }
  }
  return new Map(
    points.entries().map(([partition, point]) => {
      return [partition, { ...point, written: highest.get(`${partition} ${point.generation}`) }];
    }),
  );
}
