/** Builds the follower of one log, and runs it. */
import { hash } from "node:crypto";
import { resolve, toNative } from "../../../base/paths/mod.ts";
import type { Semaphore } from "../../../base/concurrency.ts";
import { MIB } from "../../../base/mod.ts";
import { extensionOf } from "../../../formats/formats.ts";
import type { PathColumns } from "../../../formats/path_columns.ts";
import { noticesFor } from "../../../formats/read_options.ts";
import { openReader } from "../../../formats/record_reader.ts";
import type { Typing } from "../../../formats/typing/typing.ts";
import { reportReadAgain } from "../../../steps/read_again.ts";
import type { Mode, PartitionRead, SourceContext } from "../../../steps/step.ts";
import { ContainerLog } from "../containers/container_log.ts";
import type { FilePattern } from "../file_pattern.ts";
import type { FirstRun } from "../first_run.ts";
import { checksumOfOptions, isRepair, READ_AGAIN } from "../repair.ts";
import type { SourceOptions } from "../source_options.ts";
import { emptyLog, type LogSettings, type LogState } from "./core/mod.ts";
import type { FolderNames } from "./folder_names.ts";
import { FollowedLog } from "./followed_log.ts";
import type { Holdings } from "./held_file.ts";
import { LogFolder } from "./log_folder.ts";
import { LogFollower } from "./log_follower.ts";
import type { LogIdentity } from "./log_position.ts";
import { LogPusher } from "./log_pusher.ts";
import type { LogReaderOptions } from "./log_reader.ts";
import type { LogSet } from "./log_set.ts";
import { LogWatcher } from "./log_watcher.ts";
import type { PollSchedule } from "./poll_schedule.ts";
import { readAgain, resumeLog } from "./resume_log.ts";

/** What the logs of a source share, also after the source was opened again. */
export type SharedLogs = {
  readonly logs: LogSet;
  readonly holdings: Holdings;
  readonly folders: FolderNames;
  readonly polls: PollSchedule;
  readonly lookSlots: Semaphore;
  readonly rotatedSlots: Semaphore;
  readonly readSlots: Semaphore;
  readonly firstRun: FirstRun;
};

export type LogRun = SharedLogs & {
  readonly name: string;
  readonly read: PartitionRead;
  readonly options: SourceOptions;
  readonly pattern: FilePattern | undefined;
  readonly pathColumns: PathColumns;
  readonly typing: Typing | undefined;
  readonly context: SourceContext<"exactlyOnce">;
};

type Start = {
  readonly state: LogState;
  readonly identity: LogIdentity;
  readonly isOfOtherPath: boolean;
};

const LIFETIMES: Readonly<Record<Mode["kind"], LogSettings["lifetime"]>> = {
  node: "endless",
  continuing_job: "continued",
  trial: "continued",
  whole_job: "single",
};

export async function followLog(run: LogRun): Promise<void> {
  const { name, read, logs, polls, pattern, context } = run;
  const { partition } = read;
  const { state, identity, isOfOtherPath } = await findStart(run);
  const known = Object.assign(logs.get(partition), { name, isUnfinished: true });
  const { format, multiline } = run.options;
  const settings: LogSettings = {
    name,
    isMatch: pattern !== undefined,
    lifetime: LIFETIMES[context.mode.kind],
    joinMs: multiline?.timeoutMs,
    spansFiles: format === "container",
  };
  const log = new FollowedLog(state, { settings, identity, known, logs, context });
  const folder = new LogFolder({ ...run, matches: (path) => pattern?.matches(path) === true });
  const container = format === "container" ? new ContainerLog(name, multiline, context) : undefined;
  const reading = createReading(run, container);
  const abort = new AbortController();
  const watcher = new LogWatcher({
    log,
    folder,
    known,
    logs,
    polls,
    slots: run.lookSlots,
    rotatedSlots: run.rotatedSlots,
    clock: context.clock,
    open: (file) => reading.open(file, undefined),
    onFound: container && ((path) => container.identify(path)),
    existing: read.from === undefined ? run.firstRun.findExisting(name) : undefined,
    isOfOtherPath,
  });
  const onStored = (stored: LogState): void => {
    logs.onStored(known, stored);
    if (stored.isTruncated) warnOfHeader(run);
  };
  const pusher = new LogPusher({ ...run, log, folder, reading, container, onStored });
  const slots = run.readSlots;
  const follower = new LogFollower({
    partition,
    log,
    folder,
    watcher,
    pusher,
    polls,
    slots,
    context,
    abort,
  });
  const stop = (): void => abort.abort();
  read.signal.throwIfAborted();
  read.signal.addEventListener("abort", stop);
  known.requestSearch = () => follower.requestSearch();
  try {
    await follower.run();
  } finally {
    read.signal.removeEventListener("abort", stop);
    known.requestSearch = settings.lifetime === "endless" ? undefined : searchNothing;
  }
}

/** A program does not notice `copytruncate`, so it writes no new header. A row of text can look like one. */
function warnOfHeader({ name, options, context: { status } }: LogRun): void {
  const format = options.format ?? extensionOf(name);
  if (format !== "csv" && format !== "tsv") return;
  if (options.columns !== undefined || options.header !== undefined) return;
  const text = `${name} was truncated, and its first row is read as the header; set columns, ` +
    "or header: true if the header is written again";
  status.report({ kind: "warning", code: "format_doubtful", key: `header ${name}`, text });
}

/** A job's log has searched its folder before it ended. */
function searchNothing(): Promise<void> {
  return Promise.resolve();
}

async function findStart(run: LogRun): Promise<Start> {
  const { name, read: { from, partition }, logs, firstRun: { startedMs }, context } = run;
  const now = context.clock.monotonic();
  const id = hash("sha256", toNative(resolve(name)), "base64url").slice(0, 11);
  const own = from && await resumeLog(from, name, context.files, now);
  const isOfOtherPath = (own?.identity?.id ?? id) !== id;
  const ownMoves = own === undefined || isOfOtherPath ? -1 : own.identity?.moves ?? -1;
  const moved = logs.findMoved(id);
  const isMoved = moved?.identity !== undefined && moved.identity.moves > ownMoves;
  const identity: LogIdentity = {
    name: (context.redact?.(name) ?? name) === name ? name : undefined,
    id,
    moves: isMoved ? moved.identity.moves + 1 : own?.identity?.moves ?? 0,
    startedMs,
    joinsLines: run.options.multiline !== undefined,
  };
  let state = isMoved
    ? { ...moved.state, series: undefined }
    : own?.state ?? emptyLog(startedMs, now);
  // The files that another path has rotated are older than its part in this source.
  if (isOfOtherPath && !isMoved) state = { ...state, sinceMs: context.clock.wall() };
  const newest = state.files.at(-1);
  const optionsChecksum = checksumOfOptions(run.options);
  if (
    newest?.phase.kind === "missing" && isRepair(newest.cursor, { name, optionsChecksum }, context)
  ) {
    reportReadAgain(context.status, partition, { input: name, reason: READ_AGAIN.repair });
    state = { ...readAgain(state, newest.key), series: undefined };
  }
  return { state, identity, isOfOtherPath: isOfOtherPath && !isMoved };
}

function createReading(run: LogRun, container: ContainerLog | undefined): LogReaderOptions {
  const { name, options, typing, logs, context: { status, clock } } = run;
  const format = options.format === "container" ? undefined : options.format;
  const notices = noticesFor(status, name);
  const text = `${name}: the last line of a rotated file was continued after it was read, so its ` +
    "first part has arrived as a record too";
  return {
    open: (file, detected) =>
      container?.open(file) ??
        openReader(file, {
          ...options,
          name,
          format,
          typing,
          notices,
          memory: run.read.memory,
          skipsHole: true,
          offersItems: true,
          hidesRows: run.context.feedsMask?.(),
        }, detected),
    optionsChecksum: checksumOfOptions(options),
    clock,
    parsedBytes: container === undefined ? 0 : MIB,
    onSkipped: () => container?.dropLines(),
    logCount: () => Math.max(1, logs.paths.size),
    onContinuedLine: () =>
      status.report({
        kind: "warning",
        code: "line_split",
        isEvent: true,
        key: "continued line",
        text,
      }),
  };
}
