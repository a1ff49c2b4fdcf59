/** Finds the logs of a source with `follow`, and gives each a partition and a follower. */
import { Semaphore } from "../../../base/concurrency.ts";
import { PathColumns } from "../../../formats/path_columns.ts";
import { InputTables } from "../../../formats/typing/input_tables.ts";
import { hasTyping } from "../../../formats/typing/typing.ts";
import {
  endsWithInput,
  ONLY_PARTITION,
  type PartitionRead,
  PermanentError,
  type SourceContext,
  type SourceStep,
} from "../../../steps/step.ts";
import { type FilePattern, pathOf, patternOf } from "../file_pattern.ts";
import { decodeFilePosition, decodeUnread, lastChangeOf } from "../file_position.ts";
import { TableGuard } from "../find_tables.ts";
import { FirstRun, MARKER_PARTITION } from "../first_run.ts";
import { wasRemoved } from "../gone_files.ts";
import { FILE_LIMITS } from "../limits.ts";
import { partitionOf, prepareForPause, toPartitions, warnIfForgotten } from "../path_partitions.ts";
import { QuickStat } from "../quick_stat.ts";
import type { SourceOptions } from "../source_options.ts";
import { findParentNames } from "./core/mod.ts";
import { toSlashes } from "../../../base/paths/mod.ts";
import { FolderNames } from "./folder_names.ts";
import { followLog, type SharedLogs } from "./follow_log.ts";
import { decodeLog } from "./log_position.ts";
import { LogSet } from "./log_set.ts";
import { PollSchedule } from "./poll_schedule.ts";

type Context = SourceContext<"forgetsPartitions" | "exactlyOnce">;

export class LogSource implements SourceStep {
  readonly #pattern: FilePattern | undefined;
  readonly #pathColumns: PathColumns;
  readonly #tables: TableGuard;
  /** Set if an option names or types the columns. */
  readonly #inputs: InputTables | undefined;
  #matched: readonly string[] | undefined;
  #partitions: readonly number[] = [];

  constructor(private readonly options: SourceOptions, private readonly context: Context) {
    const { format } = options;
    this.#pattern = patternOf(options, context);
    this.#pathColumns = new PathColumns(options, context.status);
    this.#tables = new TableGuard(options, context);
    const isTyped = hasTyping(options) && format !== "container";
    this.#inputs = isTyped ? new InputTables({ ...options, format }, context) : undefined;
  }

  async partitions(): Promise<readonly number[]> {
    const { context } = this;
    const path = pathOf(this.options);
    const { logs, firstRun } = this.#shared;
    const pattern = this.#pattern;
    const matched = await pattern?.match() ?? this.#matched ?? [path];
    if (matched === this.#matched && !logs.hasFinished) return this.#partitions;
    for (const name of matched) this.#pathColumns.note(name);
    await firstRun.onListed(matched);
    await this.#tables.check(matched);
    await this.#inputs?.retain(matched);
    if (pattern === undefined) {
      logs.paths = new Map([[0, path]]);
      this.#partitions = ONLY_PARTITION;
    } else {
      const isRunning = logs.paths.size > 0;
      const paths = toPartitions(path, matched, this.#findUnfinished(pattern), context.status);
      const needsFile = endsWithInput(context.mode) && paths.size === 0 && !this.#skipsExisting;
      if (!isRunning && (needsFile || pattern.changedMs === undefined)) {
        throw new PermanentError(`${path} matches no file`);
      }
      logs.paths = paths;
      this.#partitions = [...paths.keys(), ...this.#needsMarker ? [MARKER_PARTITION] : []];
    }
    this.#matched = matched;
    return this.#partitions;
  }

  async findGone(positions: ReadonlyMap<number, Uint8Array>): Promise<ReadonlySet<number>> {
    const { logs } = this.#shared;
    const gone = new Set<number>();
    if (this.#pattern === undefined) return gone;
    const matched = new Set((await this.#pattern.match()).map(partitionOf));
    const unfinished = new Map(this.#findUnfinished(this.#pattern));
    const { changedMs } = this.#pattern;
    if (changedMs === undefined) return gone;
    for (const [partition, position] of positions) {
      if (matched.has(partition) || unfinished.has(partition) || partition === MARKER_PARTITION) {
        continue;
      }
      const name = decodeLog({ position }, undefined, 0)?.identity?.name;
      if (this.#pattern.mayHide(name)) continue;
      if (!await wasRemoved(lastChangeOf(position), name, changedMs)) continue;
      gone.add(partition);
      // Until the logs have started, the file can still turn up under another name.
      if (this.#matched !== undefined) logs.forget(partition);
    }
    return gone;
  }

  async run(read: PartitionRead): Promise<void> {
    const { options, context } = this;
    const { partition } = read;
    const shared = this.#shared;
    if (partition === MARKER_PARTITION) return shared.firstRun.mark(read);
    if (this.#matched === undefined) await this.partitions();
    const name = shared.logs.paths.get(partition);
    if (name === undefined) return;
    prepareForPause(read.progress, context.redact?.(name) ?? name, shared.readSlots);
    const pattern = this.#pattern;
    if (pattern === undefined) await context.files.resolve(name);
    else if (read.from === undefined) await warnIfForgotten(partition, name, context);
    const typing = this.#inputs?.typingOf(name);
    const pathColumns = this.#pathColumns;
    await followLog({ ...shared, name, read, options, pattern, pathColumns, typing, context });
  }

  get #shared(): SharedLogs {
    const { context } = this;
    const stat = context.keep("stat", () => new QuickStat());
    return context.keep("logs", () => ({
      logs: loadLogs(context),
      holdings: { stat, openCount: 0, nextHandle: 0 },
      folders: new FolderNames(context.clock, stat),
      polls: new PollSchedule(context.timers),
      lookSlots: new Semaphore(FILE_LIMITS.filesAtOnce),
      rotatedSlots: new Semaphore(2),
      readSlots: new Semaphore(FILE_LIMITS.filesAtOnce),
      firstRun: new FirstRun(this.#skipsExisting, context),
    }));
  }

  get #skipsExisting(): boolean {
    return this.options.since === "latest";
  }

  /** The first log of an empty folder can be rotated during a stop. */
  get #needsMarker(): boolean {
    if (this.#skipsExisting) return true;
    return this.#shared.logs.paths.size === 0 &&
      this.context.positions?.().keys().every((it) => it === MARKER_PARTITION) === true;
  }

  /** The logs whose files are still read although their path may be empty. */
  #findUnfinished(pattern: FilePattern): [number, string][] {
    const { logs } = this.#shared;
    const unfinished = [...logs.all].filter((it) => it.isUnfinished);
    if (this.#matched === undefined && unfinished.some((it) => it.name === undefined)) {
      // A position of 0.6.0 has no name, but the rotated file of its log shows that.
      const names = new Map(
        pattern.seenPaths.flatMap(findParentNames).map((it) => [partitionOf(it), it]),
      );
      for (const known of unfinished) known.name ??= names.get(known.partition);
    }
    return unfinished.flatMap(({ partition, name }): [number, string][] => {
      if (name === undefined) return [];
      const isOwn = logs.paths.get(partition) === name ||
        (partitionOf(name) === partition && pattern.matches(name));
      return isOwn ? [[partition, name]] : [];
    });
  }
}

function loadLogs({ positions, sequenceOf, clock }: Context): LogSet {
  const logs = new LogSet();
  for (const [partition, position] of positions?.() ?? []) {
    const sequence = sequenceOf?.(partition);
    const older = sequence === undefined ? undefined : decodeFilePosition({ sequence, position });
    const log = decodeLog(
      { position },
      older && "mark" in older ? older : undefined,
      clock.monotonic(),
    );
    if (log === undefined) continue;
    const known = logs.get(partition);
    const name = log.identity?.name ?? decodeUnread(position).name;
    known.name = name && toSlashes(name);
    logs.update(known, log);
    logs.onStored(known, log.state);
  }
  return logs;
}
