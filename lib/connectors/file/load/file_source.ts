/** Finds the files of a source without `follow`, and gives each a partition and a loader. */
import { resolve } from "../../../base/paths/mod.ts";
import type { Message } from "../../../base/mod.ts";
import { Semaphore } from "../../../base/concurrency.ts";
import { sleep } from "../../../base/wait.ts";
import { type FilePattern, pathOf, patternOf } from "../file_pattern.ts";
import { isUnfinished, lastChangeOf } from "../file_position.ts";
import { TableGuard } from "../find_tables.ts";
import { PathColumns } from "../../../formats/path_columns.ts";
import { FileWatcher } from "../file_watcher.ts";
import { FirstRun, MARKER_PARTITION } from "../first_run.ts";
import { wasRemoved } from "../gone_files.ts";
import { FileLoader } from "./file_loader.ts";
import { prepareForPause, toPartitions, warnIfForgotten } from "../path_partitions.ts";
import { checksumOfOptions } from "../repair.ts";
import { noticesFor } from "../../../formats/read_options.ts";
import { ColumnGuard } from "../../../formats/typing/column_guard.ts";
import { InputTables } from "../../../formats/typing/input_tables.ts";
import { hasTyping } from "../../../formats/typing/typing.ts";
import { findInputFiles } from "./input_files.ts";
import { readStandardInput } from "./read_standard_input.ts";
import { isStandardInput } from "../../../formats/files/standard_input.ts";
import {
  endsWithInput,
  type PartitionRead,
  PermanentError,
  type SourceContext,
  type SourceStep,
} from "../../../steps/step.ts";
import { FILE_LIMITS } from "../limits.ts";
import { UnreadInput } from "./unread_input.ts";
import type { LoadOptions } from "../source_options.ts";
import { keepPartitions, type PartitionOf } from "./kept_partitions.ts";

/** How often the run of a removed file checks whether that matches again. */
const REMOVED_POLL_MS = 1_000;

/** What the runs of a source share, also after the source was opened again. */
type Shared = {
  readonly slots: Semaphore;
  readonly watcher: FileWatcher;
  /** Paths that are being read, by partition. They stay partitions when they no longer match. */
  readonly running: Map<number, string>;
  /** Paths that were read, until their removal is certain. */
  readonly left: Map<number, string>;
  /** Whether a path has left `running` since the last list of partitions. */
  hasFewerRuns: boolean;
  /** The pattern, once it has matched a file. */
  matchedPattern: string | undefined;
};

export class FileSource implements SourceStep {
  readonly #shared: Shared;
  readonly #path: string;
  readonly #pattern: FilePattern | undefined;
  readonly #pathColumns: PathColumns;
  readonly #tables: TableGuard;
  readonly #columns: ColumnGuard;
  /** Set if an option names or types the columns. */
  readonly #inputs: InputTables | undefined;
  #matched: readonly string[] = [];
  /** Partitions whose files were unfinished at the start, and that have not run since. */
  #unfinished: Set<number> | undefined;
  /** Paths by partition. */
  #paths: ReadonlyMap<number, string> = new Map();
  /** Undefined if they have changed. */
  #partitions: readonly number[] | undefined;

  constructor(
    private readonly options: LoadOptions,
    private readonly context: SourceContext<"forgetsPartitions">,
  ) {
    this.#path = pathOf(options);
    this.#pathColumns = new PathColumns(options, context.status);
    this.#tables = new TableGuard(options, context);
    this.#columns = new ColumnGuard(options, context);
    this.#inputs = hasTyping(options) ? new InputTables(options, context) : undefined;
    this.#shared = context.keep("runs", () => ({
      slots: new Semaphore(FILE_LIMITS.filesAtOnce),
      watcher: new FileWatcher(context.timers),
      running: new Map(),
      left: new Map(),
      hasFewerRuns: false,
      matchedPattern: undefined,
    }));
    this.#pattern = patternOf(options, context);
  }

  async partitions(signal: AbortSignal): Promise<readonly number[]> {
    const partitionOf = await this.#keepPartitions();
    const skipsExisting = this.options.since === "latest";
    if (this.#pattern === undefined) {
      if (this.#partitions === undefined) await this.#tables.check([this.#path]);
      const isFile = this.#partitions === undefined && !isStandardInput(this.#path);
      if (isFile && skipsExisting) await this.#firstRun.onListed([this.#path]);
      if (isFile) await this.#survey([this.#path], signal);
      return this.#partitions ??= [partitionOf(this.#path)];
    }
    const matched = await this.#pattern.match();
    if (matched !== this.#matched) {
      if (skipsExisting) await this.#firstRun.onListed(matched);
      for (const path of matched) this.#pathColumns.note(path);
      await this.#tables.check(matched);
      await this.#inputs?.retain(matched);
      await this.#survey(matched, signal);
      await this.#learnColumns(matched);
    }
    const unfinished = this.#unfinished ??= new Set(
      this.context.positions?.().entries().filter(([, it]) => isUnfinished(it)).map(([number]) =>
        number
      ),
    );
    const shared = this.#shared;
    if (matched.length > 0 || shared.running.size > 0) shared.matchedPattern = this.#path;
    const { mode, status } = this.context;
    const expectsMore = !endsWithInput(mode) || skipsExisting;
    const canBeEmpty = expectsMore && this.#pattern.changedMs !== undefined;
    if (shared.matchedPattern !== this.#path && unfinished.size === 0 && !canBeEmpty) {
      throw new PermanentError(`${this.#path} matches no file`);
    }
    if (matched !== this.#matched || this.#partitions === undefined || shared.hasFewerRuns) {
      shared.hasFewerRuns = false;
      this.#matched = matched;
      this.#paths = toPartitions(this.#path, matched, shared.running, status, partitionOf);
      const marker = skipsExisting ? [MARKER_PARTITION] : [];
      this.#partitions = [...new Set([...this.#paths.keys(), ...unfinished, ...marker])];
    }
    return this.#partitions;
  }

  async findGone(positions: ReadonlyMap<number, Uint8Array>): Promise<ReadonlySet<number>> {
    const gone = new Set<number>();
    if (this.#pattern === undefined) return gone;
    const partitionOf = await this.#keepPartitions();
    const matched = new Set((await this.#pattern.match()).map(partitionOf));
    const { changedMs } = this.#pattern;
    if (changedMs === undefined) return gone;
    const { left } = this.#shared;
    for (const [partition, position] of positions) {
      if (matched.has(partition) || isUnfinished(position) || partition === MARKER_PARTITION) {
        continue;
      }
      if (this.#pattern.mayHide(left.get(partition))) continue;
      if (!await wasRemoved(lastChangeOf(position), left.get(partition), changedMs)) continue;
      gone.add(partition);
      left.delete(partition);
    }
    return gone;
  }

  async run(read: PartitionRead): Promise<void> {
    const { partition, from, push, signal, progress } = read;
    const { options, context } = this;
    if (partition === MARKER_PARTITION) {
      context.status.setFinished(partition, true);
      return this.#firstRun.mark(read);
    }
    const { standardInput } = context.mode.job ?? {};
    if (isStandardInput(this.#path) && standardInput !== undefined) {
      const format = { ...options, name: "" };
      signal.addEventListener("abort", () => standardInput.close());
      return await readStandardInput(standardInput, format, context, from, push);
    }
    const isMatch = this.#pattern !== undefined;
    const isLater = options.since === "latest" && !this.#firstRun.findExisting(this.#path)?.size;
    if (!isMatch && isLater) this.#firstRun.mark(read);
    if (isMatch && !this.#paths.has(partition)) await this.partitions(signal);
    const unread = new UnreadInput(partition, from, context, progress);
    if (isMatch && !this.#paths.has(partition)) await this.#runRemoved(partition, unread, signal);
    this.#unfinished?.delete(partition);
    const name = isMatch ? this.#paths.get(partition) : this.#path;
    if (name !== undefined) await this.#readPath(name, read, unread);
  }

  #keepPartitions(): Promise<PartitionOf> {
    const { context, options: { path } } = this;
    return context.keep(
      `partitions ${this.#path}`,
      () => keepPartitions(path, context.positions?.() ?? new Map()),
    );
  }

  get #firstRun(): FirstRun {
    return this.context.keep("first run", () => new FirstRun(true, this.context));
  }

  async #readPath(
    name: string,
    { partition, from, push, signal, progress, memory }: PartitionRead,
    unread: UnreadInput,
  ): Promise<void> {
    const { context } = this;
    const isMatch = this.#pattern !== undefined;
    const { path: _, since, ...format } = this.options;
    const { running, slots, watcher } = this.#shared;
    const shownName = context.redact?.(name) ?? name;
    prepareForPause(progress, shownName, slots);
    if (isMatch && from === undefined) await warnIfForgotten(partition, name, context);
    // The run continues while its file is missing, since the file can return before the next listing.
    const onPresence = (isPresent: boolean) => {
      if (isPresent) running.set(partition, name);
      else if (running.delete(partition)) this.#shared.hasFewerRuns = true;
    };
    const loader = new FileLoader(
      {
        partition,
        name,
        isMatch,
        onPresence,
        slots,
        watcher,
        clock: context.clock,
        ...format,
        ...this.#columns.readOptions,
        existing: since === "latest" && !from ? this.#firstRun.findExisting(name) : undefined,
        pathColumns: this.#pathColumns,
        notices: noticesFor(context.status, name),
        onContinuedLine: () =>
          context.status.report({
            kind: "warning",
            code: "line_split",
            isEvent: true,
            key: "continued line",
            ...describeContinuedLine(shownName, this.options),
          }),
        findTyping: async () => {
          await this.#survey([name], signal);
          return this.#inputs?.typingOf(name);
        },
        optionsChecksum: checksumOfOptions(this.options),
        isOther: (path) => this.#matched.some((one) => resolve(one) === path),
        progress,
        memory,
        unread,
        more: shownName,
        mayStayOpen: () => running.size <= FILE_LIMITS.openFiles,
      },
      this.context,
      push,
      signal,
    );
    onPresence(true);
    try {
      await loader.run(from);
    } finally {
      onPresence(false);
      if (isMatch) this.#shared.left.set(partition, name);
    }
  }

  async #survey(names: readonly string[], signal: AbortSignal): Promise<void> {
    await this.#inputs?.survey(await findInputFiles(names, this.context.files), signal);
  }

  /** Files are read at the same time, so the first one must be known before. */
  async #learnColumns(names: readonly string[]): Promise<void> {
    for (const name of names.length > 1 ? names : []) {
      if (!this.#columns.wants(name)) continue;
      const [file] = await findInputFiles([name], this.context.files);
      // The reader of a file that must not be opened reports that.
      if (file !== undefined) await this.#columns.startWith(file).catch(() => {});
    }
  }

  /** Reports the loss of a file that no longer matches. Only a run can note that in its position. */
  async #runRemoved(partition: number, unread: UnreadInput, signal: AbortSignal): Promise<void> {
    while (unread.exists && this.#pattern?.mayHide(unread.file.name)) {
      await sleep(this.context.timers, REMOVED_POLL_MS, signal);
      await this.partitions(signal);
      if (this.#paths.has(partition)) return;
    }
    if (unread.exists && !await unread.isElsewhere()) {
      const { name = `a file that matched ${this.#path}` } = unread.file;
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
}

function describeContinuedLine(name: string, { detectTypes }: LoadOptions): Message {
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
