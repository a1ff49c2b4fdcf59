/** Runs pipelines as a job, for `once` and `copy`. */
import { join } from "../../../base/paths/mod.ts";
import { createProblem, FatalError, type Problem, toProblemJson } from "../../../base/mod.ts";
import { openNodeCredentials } from "../../../base/credentials/mod.ts";
import {
  dismissVanished,
  findChainConflict,
  findRejectsConflict,
  isStream,
  type JobOptions,
  type JobResult,
  type PipelineResult,
  runJob,
} from "../../jobs/mod.ts";
import { formatProblem, type JobInput, type Rejects } from "../../../loads/mod.ts";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import { silentLogger } from "../../../base/telemetry/mod.ts";
import { fromStageConfig, STAMP_KEY } from "../../../steps/mod.ts";
import type { Invocation } from "../command.ts";
import { CommandError, EXIT, UsageError } from "../errors.ts";
import { escapeControlCharacters, formatCount } from "../output/format.ts";
import type { Io } from "../io.ts";
import { checkStdinReaders, isStdout, withoutStdout } from "../standard_streams.ts";
import { formatLoads } from "./format_loads.ts";
import { formatPlan, plannedTables } from "./format_plan.ts";
import { checkHidingSteps, hidesData, temporaryRejects } from "./hidden_data.ts";
import { readConfig } from "./job_config.ts";
import { JobReport } from "./job_report.ts";
import type { ProblemReport } from "./problem_report.ts";
import type { NodeParts } from "./on_node.ts";
import { checkRewritable, RejectsFile, type RejectStore } from "./rejects_file.ts";
import { RepeatedReasons } from "./repeated_reasons.ts";
import { printResult } from "../output/output.ts";
import { parseTimeFlag } from "../parse_time_flag.ts";
import {
  findReplaceConflict,
  findStep,
  readsQueue,
  sinksOf,
  standardInputOf,
} from "../../../engine/catalog/mod.ts";

const DEFAULT_TIMEOUT = "1m";
const DEFAULT_REJECTS = "rejects.jsonl";
/** As a shell reports a program that the signal has ended. */
const SIGNAL_EXITS = { SIGINT: 130, SIGTERM: 143 } as const;
/** Ctrl-C can arrive twice: from the terminal, and from `deno task` or the launcher. */
const DUPLICATE_SIGNAL_MS = 150;

export type RunOptions = Pick<JobOptions, "batchLimits" | "advice"> & {
  readonly problems: ProblemReport;
  /** What to do after dead letters are corrected. */
  readonly replayRemedy?: string;
  /** Whether the job could be run with `--data-dir`. */
  readonly canContinue: boolean;
  /** Set for the run of a scheduled job. */
  readonly node?: NodeParts;
};

/** Returns the exit code. */
export async function runPipelines(
  pipelines: JobOptions["pipelines"],
  invocation: Invocation,
  io: Io,
  runOptions: RunOptions,
): Promise<number> {
  const { problems, batchLimits, advice, replayRemedy, node } = runOptions;
  const lastValue = (name: "timeout" | "rejects") => invocation.flagValues.get(name)?.at(-1);
  const timeoutMs = parseTimeFlag("timeout", lastValue("timeout") ?? DEFAULT_TIMEOUT);
  const config = node?.config ?? readConfig(invocation, io);
  const specs = pipelines.map(({ spec }) => spec);
  await checkHidingSteps(specs, io, node?.files);
  const { clock, timers } = io;
  const files = { tls: config.tls, adminToken: undefined, hasPeers: false };
  const credentials = openNodeCredentials(files, { clock, timers, logger: silentLogger() });
  const isDryRun = invocation.flagValues.has("dry-run");
  if (isDryRun) checkDryRun(specs, invocation);
  const { flagValues } = invocation;
  const chosenPath = isDryRun ? undefined : lastValue("rejects");
  // The next run does not read the records of dead letters again.
  const rejectsPath = chosenPath ??
    (invocation.dataDir === undefined ? undefined : join(invocation.dataDir, DEFAULT_REJECTS));
  problems.isStdoutTaken = isStdout(rejectsPath) || specs.some(printsRecords);
  checkStdinReaders(flagValues, specs.some(standardInputOf) ? ["the source"] : []);
  const readsAll = !flagValues.has("replay") &&
    (invocation.dataDir === undefined || flagValues.has("from-start"));
  const conflict = findReplaceConflict(specs, readsAll) ??
    (flagValues.has("replay") ? undefined : findChainConflict(specs));
  if (conflict !== undefined) throw new UsageError(conflict);
  using rejects = node?.rejects ??
    await openRejects(specs, invocation, io, chosenPath, rejectsPath);
  const isOnlyCopy = rejects === undefined && specs.some(hasTransientInput);
  const report = new JobReport(
    io,
    specs,
    rejects,
    chosenPath === undefined ? new RepeatedReasons(isOnlyCopy) : undefined,
    problems,
    replayRemedy,
    node?.onProgress,
  );
  const input = inputOf(invocation, specs, rejects, report);
  const failure = Promise.withResolvers<never>();
  using signals = listenForSignals(io, () => failure.reject(new FatalError("stopped at once")));
  try {
    const options: JobOptions = {
      pipelines,
      input,
      dataDir: invocation.dataDir,
      isFromStart: flagValues.has("from-start"),
      rejects: rejects &&
        { ...oldLettersOf(rejects, input, report), areReplicated: node !== undefined },
      files: node?.files,
      guardsRestart: node !== undefined,
      beforeWrite: node?.beforeWrite,
      config,
      batchLimits,
      advice,
      timeoutMs,
      clock,
      timers,
      listener: report,
      signal: node ? AbortSignal.any([signals.signal, node.stopping]) : signals.signal,
      onFatal: failure.reject,
      certificates: credentials.tls.grpc,
    };
    const result = await Promise.race([failure.promise, runJob(options)]);
    node?.onResult(result);
    const ids = new Set(specs.map(({ id }) => id));
    const keepsLetters = invocation.dataDir !== undefined && !isDryRun && !options.isFromStart;
    const oldCount = keepsLetters ? (await rejects?.readMetadata(ids, STAMP_KEY))?.length ?? 0 : 0;
    report.end(input.kind === "sources" ? oldCount : 0);
    const dead = findDeadLetters(result, report.deadLetterCount + oldCount);
    for (const problem of dead) problems.add(problem);
    reportErrors(result, problems);
    const outcomeIo = isStdout(rejectsPath) ? withoutStdout(io) : io;
    problems.isStdoutTaken = true;
    if (isDryRun) printPlan(result, invocation, io, problems);
    else printOutcome(result, specs, invocation, outcomeIo, runOptions);
    if (result.kind === "interrupted") return signals.signal.reason ?? SIGNAL_EXITS.SIGTERM;
    if (invocation.dataDir !== undefined && !isDryRun) {
      const own = { ...options, storage: invocation.dataDir };
      await Promise.race([failure.promise, dismissVanished(own, result.vanished)]);
    }
    if (result.kind === "failed") return EXIT.failure;
    return dead.length > 0 ? EXIT.deadLetters : EXIT.ok;
  } catch (error) {
    report.end(0);
    throw error instanceof FatalError ? new CommandError(error.message) : error;
  } finally {
    credentials.stop();
  }
}

/** `otherCount` includes the dead letters of earlier runs, which no ledger of this run has. */
function findDeadLetters({ pipelines }: JobResult, otherCount: number): Problem[] {
  const problemOf = (count: number, pipelineId?: string): Problem =>
    createProblem("dead_letters", { pipelineId, text: formatCount(count, "dead letter") });
  const own = pipelines.flatMap(({ id, dead }) => dead > 0 ? problemOf(dead, id) : []);
  return own.length === 0 && otherCount > 0 ? [problemOf(otherCount)] : own;
}

function reportErrors({ kind, errors }: JobResult, problems: ProblemReport): void {
  for (const error of errors) problems.add(error);
  if (kind === "interrupted") {
    problems.add(createProblem("job_failed", { text: "a signal has stopped the job" }));
  }
  const lines = errors.map((error) => `${escapeControlCharacters(formatProblem(error))}\n`);
  problems.printErrors(lines.join(""));
}

/** The fields of `-o json` that a run and a dry run share. */
function outcomeOf({ kind, errors }: JobResult, problems: ProblemReport): object {
  return {
    outcome: kind,
    errors: errors.map(formatProblem),
    problems: problems.all.map(toProblemJson),
  };
}

function hasTransientInput({ stages }: PipelineSpec): boolean {
  return stages.some(({ stageType, builtin, config }) =>
    stageType === "source" &&
    findStep("source", builtin)?.input(fromStageConfig(config)) === "transient"
  );
}

function printsRecords(spec: PipelineSpec): boolean {
  return sinksOf(spec).some(({ builtin }) => findStep("sink", builtin)?.target?.isStandardOutput);
}

function checkDryRun(specs: readonly PipelineSpec[], { flagValues }: Invocation): void {
  if (flagValues.has("replay")) throw new UsageError("--dry-run: cannot be combined with --replay");
  for (const { id, stages } of specs) {
    const stream = stages.find(isStream);
    if (stream === undefined) continue;
    throw new UsageError(
      `--dry-run: ${id}/${stream.id} reads a stream, which has no tables to plan; try the steps with \`test\``,
    );
  }
}

/** `path` is the chosen one, or that in the data directory. */
async function openRejects(
  specs: readonly PipelineSpec[],
  invocation: Invocation,
  io: Io,
  chosenPath: string | undefined,
  path: string | undefined,
): Promise<RejectsFile | undefined> {
  if (invocation.flagValues.has("replay")) await checkReplay(invocation, path, io);
  else if (chosenPath !== undefined) checkRejects(specs, chosenPath);
  const losesValues = specs.some((it) => hasTransientInput(it) && hidesData(it));
  const filePath = path ?? (losesValues ? temporaryRejects() : undefined);
  if (filePath === undefined) return undefined;
  if (isStdout(filePath)) return RejectsFile.onStdout(io);
  return await RejectsFile.open(filePath, { isLazy: chosenPath === undefined });
}

function checkRejects(specs: readonly PipelineSpec[], path: string): void {
  const conflict = !isStdout(path)
    ? findRejectsConflict(specs, path)
    : specs.some(printsRecords)
    ? "a sink writes to standard output"
    : specs.some(hidesData)
    ? "standard output would show the values that a step hides"
    : undefined;
  if (conflict !== undefined) throw new UsageError(`--rejects: ${conflict}; choose another file`);
}

async function checkReplay(
  { flagValues }: Invocation,
  path: string | undefined,
  io: Io,
): Promise<void> {
  if (path === undefined) throw new UsageError("--replay: needs --rejects FILE or --data-dir");
  if (flagValues.has("from-start")) {
    throw new UsageError("--replay: reads no source, so it cannot be combined with --from-start");
  }
  if (isStdout(path)) {
    throw new UsageError("--replay: rewrites the file of --rejects, so that cannot be -");
  }
  const info = await Deno.stat(path).catch(() => undefined);
  if (info?.isFile) return await checkRewritable(path, io);
  throw new CommandError(`--replay: ${path} ${info ? "is not a regular file" : "does not exist"}`);
}

function inputOf(
  { flagValues }: Invocation,
  specs: readonly PipelineSpec[],
  rejects: RejectStore | undefined,
  report: JobReport,
): JobInput {
  if (rejects !== undefined && flagValues.has("replay")) {
    const ids = new Set(specs.map(({ id }) => id));
    const remove = async (count: number) => {
      report.remainingCount = await rejects.remove(ids, (index) => index < count);
    };
    const warn = (text: string) => report.onWarning(createProblem("earlier_state", { text }));
    return {
      kind: "replay",
      read: () => rejects.read(ids, warn),
      remove,
      isForced: flagValues.has("force"),
    };
  }
  if (flagValues.has("dry-run")) return { kind: "dry_run" };
  if (flagValues.has("from-start") && rejects?.oldBytes) {
    const text = `${rejects.path} has dead letters of earlier runs; their rows are read again, ` +
      "so a replay can deliver them twice";
    report.onWarning(createProblem("repeats_possible", { text }));
  }
  return { kind: "sources" };
}

function oldLettersOf(rejects: RejectStore, input: JobInput, report: JobReport): Rejects {
  return {
    readStamps: (id) => rejects.readMetadata(new Set([id]), STAMP_KEY),
    async remove(id, isRemoved) {
      const count = await rejects.remove(new Set([id]), isRemoved);
      if (input.kind === "replay") report.remainingCount = count;
    },
  };
}

/** The first signal aborts `signal`, with the exit code as the reason. */
function listenForSignals(
  { clock }: Io,
  onSecond: () => void,
): Disposable & { readonly signal: AbortSignal } {
  const abort = new AbortController();
  let firstAt: number | undefined;
  const listeners = (["SIGINT", "SIGTERM"] as const).map((name) => {
    const listener = () => {
      firstAt ??= clock.monotonic();
      abort.abort(SIGNAL_EXITS[name]);
      if (clock.monotonic() - firstAt > DUPLICATE_SIGNAL_MS) onSecond();
    };
    Deno.addSignalListener(name, listener);
    return () => Deno.removeSignalListener(name, listener);
  });
  return { signal: abort.signal, [Symbol.dispose]: () => listeners.forEach((remove) => remove()) };
}

function printPlan(
  result: JobResult,
  invocation: Invocation,
  io: Io,
  problems: ProblemReport,
): void {
  const { kind, plans, loads } = result;
  const tables = plannedTables(plans);
  const last = kind === "finished" ? "dry run: nothing was written" : "dry run: the job would fail";
  const format = () =>
    [...result.syncs ? [] : formatPlan(tables), ...formatLoads(loads, !result.hasFiles), last].join(
      "\n",
    );
  const json = { ...outcomeOf(result, problems), tables, ...loads && { loads } };
  printResult(io, invocation, json, format);
}

function describeNextRun(
  specs: readonly PipelineSpec[],
  { flagValues, dataDir }: Invocation,
  canContinue: boolean | undefined,
): string {
  if (flagValues.has("replay")) return "the next run with --replay continues";
  if (dataDir !== undefined) return `the next run with --data-dir ${dataDir} continues`;
  const sources = specs.flatMap(({ stages }) => stages.filter((it) => it.stageType === "source"));
  if (sources.every(readsQueue)) return "the next run gets them from the queue";
  const advice = canContinue ? "; with --data-dir it would continue" : "";
  return `the next run starts at the beginning${advice}`;
}

function printOutcome(
  result: JobResult,
  specs: readonly PipelineSpec[],
  invocation: Invocation,
  io: Io,
  { problems, canContinue, node }: RunOptions,
): void {
  const { loads, pipelines } = result;
  const waiting = pipelines.reduce((sum, { waiting }) => sum + waiting, 0);
  if (node === undefined && (result.kind === "interrupted" || waiting > 0)) {
    const next = describeNextRun(specs, invocation, canContinue);
    io.err(`stopped before the end, with ${formatCount(waiting, "record")} waiting; ${next}\n`);
  }
  printResult(
    specs.some(printsRecords) ? withoutStdout(io) : io,
    invocation,
    { ...outcomeOf(result, problems), pipelines, ...loads && { loads } },
    () =>
      [...formatLoads(result.hasTables ? loads : []), ...pipelines.map(formatCounts)].join("\n"),
  );
}

function formatCounts(counts: PipelineResult): string {
  const names = ["delivered", "filtered", "dead", "waiting", "discarded", "unconfirmed"] as const;
  const parts = names.filter((name) => name in counts).map((name) => `${counts[name]} ${name}`);
  return `${counts.id}: ${counts.accepted} accepted: ${parts.join(", ")}`;
}
