/** Finds the files of a source, and gives each a partition and a reader. */
import { hash } from "node:crypto";
import { crc32 } from "node:zlib";
import { resolve } from "@std/path";
import type { Message, Millis } from "../../base/mod.ts";
import { Semaphore } from "../../base/concurrency.ts";
import { sleep } from "../../base/wait.ts";
import { FilePattern, isPattern } from "./file_pattern.ts";
import { followedAt, isReadToEnd, isUnfinished } from "./file_position.ts";
import { TableWarnings } from "./find_tables.ts";
import { PathColumns } from "../../steps/formats/path_columns.ts";
import { FileTurns } from "./file_turns.ts";
import { FileWatcher } from "./file_watcher.ts";
import { FolderNames } from "./folder_names.ts";
import { wasRemoved } from "./gone_files.ts";
import { checkNewFiles } from "./new_files.ts";
import { PathReader } from "./path_reader.ts";
import { noticesFor } from "../../steps/formats/read_options.ts";
import { InputTables } from "../../steps/formats/typing/input_tables.ts";
import { hasTyping } from "../../steps/formats/typing/typing.ts";
import { findInputFiles } from "./input_files.ts";
import { readInOrder } from "./read_in_order.ts";
import { readStandardInput } from "./read_standard_input.ts";
import { isStandardInput } from "../../steps/files/standard_input.ts";
import {
  endsWithInput,
  ONLY_PARTITION,
  type PartitionRead,
  PermanentError,
  type SourceContext,
  type SourceStep,
} from "../../steps/step.ts";
import { FILE_LIMITS } from "./limits.ts";
import { UnreadInput } from "./unread_input.ts";
import { readState } from "../../steps/files/open_file.ts";
import { reportReadAgain } from "../../steps/read_again.ts";
import { keepsNotices } from "../../steps/stage_notices.ts";
import type { SourceOptions } from "./source_options.ts";

/** How often the run of a removed file checks whether that matches again. */
const REMOVED_POLL_MS = 1_000;

/** What the runs of a source share, also after the source was opened again. */
type Shared = {
  readonly slots: Semaphore;
  readonly watcher: FileWatcher;
  readonly folders: FolderNames;
  /** Paths that are being read, by partition. They stay partitions when they no longer match. */
  readonly running: Map<number, string>;
  /** Paths that were read, until their removal is certain. */
  readonly left: Map<number, string>;
  /** Whether a path has left `running` since the last list of partitions. */
  hasFewerRuns: boolean;
  /** The pattern, once it has matched a file. */
  matchedPattern: string | undefined;
  /** The files of a job that reads them one after another, as one partition. */
  ordered?: readonly string[];
  /** Set if a job does so with a partition per file, to continue in its next run. */
  readonly turns: FileTurns | undefined;
};

export class FileSource implements SourceStep {
  readonly #shared: Shared;
  readonly #pattern: FilePattern | undefined;
  readonly #pathColumns: PathColumns;
  readonly #tables: TableWarnings;
  /** Set if an option names or types the columns. */
  readonly #inputs: InputTables | undefined;
  /** Files that an earlier run of the job has finished, and that `#inputs` has not seen. */
  readonly #finished = new Set<string>();
  #matched: readonly string[] = [];
  #sinceMs: Millis | undefined;
  /** Partitions whose files were unfinished at the start, and that have not run since. */
  #unfinished: Set<number> | undefined;
  /** Paths by partition. */
  #paths: ReadonlyMap<number, string> = new Map();
  /** Undefined if they have changed. */
  #partitions: readonly number[] | undefined;

  constructor(
    private readonly options: SourceOptions,
    private readonly context: SourceContext<"forgetsPartitions">,
  ) {
    const { path } = options;
    this.#pathColumns = new PathColumns(options.partitions, context.status);
    this.#tables = new TableWarnings(context);
    this.#inputs = hasTyping(options) ? new InputTables(options, context) : undefined;
    const { mode, pipelineId } = context;
    const takesTurns = mode.kind === "continuing_job" && options.detectTypes && isPattern(path);
    this.#shared = context.keep("runs", () => ({
      slots: new Semaphore(FILE_LIMITS.filesAtOnce),
      watcher: new FileWatcher(context.timers),
      folders: new FolderNames(context.clock),
      running: new Map(),
      left: new Map(),
      hasFewerRuns: false,
      matchedPattern: undefined,
      turns: takesTurns ? new FileTurns(mode.job.hasKey?.(pipelineId) === true) : undefined,
    }));
    if (isPattern(path)) {
      const checkFolder = (folder: string) => context.files.resolve(folder, "list");
      this.#pattern = new FilePattern(path, context.clock, checkFolder);
    }
  }

  async partitions(signal: AbortSignal): Promise<readonly number[]> {
    if (this.#pattern === undefined) {
      if (this.#partitions === undefined) await this.#tables.check([this.options.path]);
      const isFile = this.#partitions === undefined && !isStandardInput(this.options.path);
      if (isFile) await this.#survey([this.options.path], signal);
      return this.#partitions ??= ONLY_PARTITION;
    }
    if (this.#shared.ordered !== undefined) return ONLY_PARTITION;
    // A file that arrives later has had no part in the types, and waits for the next run.
    const isListed = this.#shared.turns !== undefined && this.#paths.size > 0;
    if (isListed && this.#partitions !== undefined) return this.#partitions;
    const matched = isListed ? this.#matched : await this.#pattern.match();
    if (matched !== this.#matched) {
      for (const path of matched) this.#pathColumns.note(path);
      await this.#tables.check(matched);
      await this.#inputs?.retain(matched);
      await this.#survey(matched, signal);
    }
    if (this.#readsInOrder(matched)) {
      this.#shared.ordered = this.#matched = matched;
      return ONLY_PARTITION;
    }
    const unfinished = this.#unfinished ??= new Set(
      this.context.positions?.().entries().filter(([, it]) => isUnfinished(it)).map(([number]) =>
        number
      ),
    );
    const shared = this.#shared;
    if (matched.length > 0 || shared.running.size > 0) shared.matchedPattern = this.options.path;
    const canBeEmpty = this.context.mode.job?.increment !== undefined &&
      this.#inputs?.hasKeptTypes && this.#pattern.changedMs !== undefined;
    if (shared.matchedPattern !== this.options.path && unfinished.size === 0 && !canBeEmpty) {
      throw new PermanentError(`${this.options.path} matches no file`);
    }
    if (matched !== this.#matched || this.#partitions === undefined || shared.hasFewerRuns) {
      shared.hasFewerRuns = false;
      [this.#matched, this.#paths] = [matched, this.#toPartitions(matched)];
      this.#partitions = [...new Set([...this.#paths.keys(), ...unfinished])];
      shared.turns?.add(this.#paths.values());
    }
    return this.#partitions;
  }

  async findGone(positions: ReadonlyMap<number, Uint8Array>): Promise<ReadonlySet<number>> {
    const gone = new Set<number>();
    if (this.#pattern === undefined) return gone;
    const matched = new Set((await this.#pattern.match()).map(partitionOf));
    const { changedMs } = this.#pattern;
    if (changedMs === undefined) return gone;
    const { left } = this.#shared;
    for (const [partition, position] of positions) {
      if (matched.has(partition) || isUnfinished(position)) continue;
      if (!await wasRemoved(position, left.get(partition), changedMs)) continue;
      gone.add(partition);
      left.delete(partition);
    }
    return gone;
  }

  async run(read: PartitionRead): Promise<void> {
    const { partition, from, push, signal, progress } = read;
    const { options, context } = this;
    const { ordered } = this.#shared;
    if (ordered !== undefined) {
      return await readInOrder(ordered, read, context, (name, own, after) => {
        const unread = new UnreadInput(own.partition, undefined, context, undefined);
        return this.#readPath(name, own, unread, after);
      });
    }
    const { standardInput } = context.mode.job ?? {};
    if (isStandardInput(options.path) && standardInput !== undefined) {
      const format = { ...options, name: "" };
      signal.addEventListener("abort", () => standardInput.close());
      return await readStandardInput(standardInput, format, context, from, push);
    }
    const isMatch = this.#pattern !== undefined;
    if (isMatch && !this.#paths.has(partition)) await this.partitions(signal);
    const unread = new UnreadInput(partition, from, context, progress);
    if (isMatch && !this.#paths.has(partition)) await this.#runRemoved(partition, unread, signal);
    this.#unfinished?.delete(partition);
    const name = isMatch ? this.#paths.get(partition) : this.options.path;
    if (name === undefined) return;
    const readNew = async (own: PartitionRead): Promise<void> => {
      const isDone = this.#finished.has(name) && await this.#isReadToEnd(name, from?.position);
      if (!isDone) await this.#readPath(name, own, unread);
    };
    await (this.#shared.turns?.run(name, read, context, readNew) ?? readNew(read));
  }

  async #isReadToEnd(name: string, position: Uint8Array | undefined): Promise<boolean> {
    if (position === undefined) return false;
    const state = await readState(name);
    return state !== undefined && isReadToEnd(position, state, this.#optionsChecksum);
  }

  #partitionOf(name: string): number {
    return this.#pattern === undefined ? 0 : partitionOf(name);
  }

  get #optionsChecksum(): number {
    const { path: _path, follow: _follow, ...format } = this.options;
    return crc32(JSON.stringify(format));
  }

  /** A job that has to read all files for their types also keeps their order. */
  #readsInOrder({ length }: readonly string[]): boolean {
    const { options: { detectTypes, follow }, context: { mode } } = this;
    if (mode.kind !== "whole_job" || follow || length === 0) return false;
    return detectTypes !== undefined || length > FILE_LIMITS.files;
  }

  async #readPath(
    name: string,
    { partition, from, push, signal, progress }: PartitionRead,
    unread: UnreadInput,
    after?: bigint,
  ): Promise<void> {
    const { context } = this;
    const isMatch = this.#pattern !== undefined;
    const { path: _, follow, ...format } = this.options;
    const { running, slots, watcher, folders } = this.#shared;
    const shownName = context.redact?.(name) ?? name;
    if (isMatch && from === undefined) await this.#warnIfForgotten(partition, name);
    // A finished file is read again after a restore of its target, or if it has just changed.
    const inputs = this.#finished.has(name) ? new InputTables(this.options, context) : this.#inputs;
    // The run continues while its file is missing, since the file can return before the next listing.
    const onPresence = (isPresent: boolean) => {
      if (isPresent) running.set(partition, name);
      else if (running.delete(partition)) this.#shared.hasFewerRuns = true;
    };
    const reader = new PathReader(
      {
        partition,
        name,
        follow,
        isMatch,
        onPresence,
        slots,
        watcher,
        clock: context.clock,
        ...format,
        folders,
        after,
        sinceMs: follow ? this.#findSinceMs() : undefined,
        skipsHole: follow,
        pathColumns: this.#pathColumns,
        notices: noticesFor(context.status, name),
        onContinuedLine: () =>
          context.status.report({
            kind: "warning",
            key: "continued line",
            ...describeContinuedLine(shownName, this.options),
          }),
        findTyping: async () => {
          await inputs?.survey(await findInputFiles([name], context.files), signal);
          return inputs?.typingOf(name);
        },
        optionsChecksum: this.#optionsChecksum,
        isOther: (path) => this.#matched.some((one) => resolve(one) === path),
        progress,
        unread,
        more: () => keepsNotices(context) ? shownName : true,
        mayStayOpen: () => running.size <= FILE_LIMITS.openFiles,
      },
      this.context,
      push,
      signal,
    );
    onPresence(true);
    try {
      await reader.run(from);
    } finally {
      onPresence(false);
      if (isMatch) this.#shared.left.set(partition, name);
    }
  }

  /** Nothing identifies a forgotten file, but it cannot be newer than its removal. */
  async #warnIfForgotten(partition: number, name: string): Promise<void> {
    const upToMs = this.context.forgottenUpToMs?.();
    if (upToMs === undefined) return;
    const { modifiedMs = Infinity } = await readState(name) ?? {};
    if (modifiedMs > upToMs) return;
    const reason = "it has no offset, but is old enough to be a file that was forgotten after " +
      "retention.files_secs";
    reportReadAgain(this.context.status, partition, { input: name, reason });
  }

  /** A log that is new to a pattern can have been rotated at any time since the source has started. */
  #findSinceMs(): Millis {
    const { clock } = this.context;
    if (this.#pattern === undefined) return clock.wall();
    return this.#sinceMs ??= [...this.context.positions?.().values() ?? []]
      .reduce((earliest, it) => Math.min(earliest, followedAt(it) ?? Infinity), clock.wall());
  }

  async #survey(names: readonly string[], signal: AbortSignal): Promise<void> {
    const positions = this.#inputs?.hasKeptTypes ? this.context.positions?.() : undefined;
    for (const name of positions === undefined ? [] : names) {
      const position = positions?.get(this.#partitionOf(name));
      if (await this.#isReadToEnd(name, position)) this.#finished.add(name);
    }
    const unread = names.filter((name) => !this.#finished.has(name));
    if (this.context.mode.job?.increment !== undefined) {
      const files = new Map(unread.map((name) => [name, this.#partitionOf(name)]));
      await checkNewFiles(files, positions ?? new Map(), this.context, signal);
    }
    await this.#inputs?.survey(await findInputFiles(unread, this.context.files), signal);
  }

  /** Reports the loss of a file that no longer matches. Only a run can note that in its position. */
  async #runRemoved(partition: number, unread: UnreadInput, signal: AbortSignal): Promise<void> {
    if (unread.exists && !await unread.isElsewhere()) {
      const { name = `a file that matched ${this.options.path}` } = unread.file;
      await unread.reportVanished(
        `${name} was removed before its end was read; put it there again to deliver the rest`,
      );
    }
    this.#unfinished?.delete(partition);
    this.#partitions = undefined;
    // If the file is back before the next listing, no other run starts for it.
    while (!endsWithInput(this.context.mode) && !this.#paths.has(partition)) {
      await sleep(this.context.timers, REMOVED_POLL_MS, signal);
    }
  }

  /** A file that cannot be read is reported, and does not hold up the others. */
  #toPartitions(matched: readonly string[]): Map<number, string> {
    const paths = new Map(this.#shared.running);
    let problem: string | undefined;
    for (const path of matched) {
      const partition = partitionOf(path);
      const other = paths.get(partition) ?? path;
      if (other !== path) problem = `${path} gets the same partition as ${other}; rename it`;
      else if (paths.size < FILE_LIMITS.files) paths.set(partition, path);
      else if (!paths.has(partition)) {
        problem = `${this.options.path} matches ${matched.length} files; the limit is ` +
          `${FILE_LIMITS.files}; move away those that were read`;
      }
    }
    this.context.status.report({ kind: "wait", key: "pattern", text: problem });
    return paths;
  }
}

function describeContinuedLine(name: string, { detectTypes }: SourceOptions): Message {
  const problem = `${name}: a last line was continued after it was read, so its first part can ` +
    "have arrived as a record too";
  if (detectTypes) {
    return {
      text: `${problem}; remove that, and give files their name only when they are complete`,
    };
  }
  const text = `${problem}; set follow: true to wait for line breaks`;
  return { text, options: [["follow", "true"]] };
}

/** Derived from the path alone, so that it stays the same when other files come and go. */
function partitionOf(path: string): number {
  return Number.parseInt(hash("sha256", path, "hex").slice(0, 8), 16);
}
