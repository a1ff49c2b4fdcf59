/** The `file` sink for JSON lines and CSV, which it appends to. */
import { formatValue } from "../../../base/config/mod.ts";
import { freeBytes, type Millis } from "../../../base/mod.ts";
import { readRealPath } from "../../../base/paths/mod.ts";
import type { RecordList } from "../../../model/record/mod.ts";
import { MissingFields } from "../../../steps/missing_fields.ts";
import {
  append,
  findLastLine,
  joinWriters,
  openForAppending,
  readFrom,
  repairEnd,
  rotate,
  syncFolder,
  truncate,
} from "../../../formats/files/line_file.ts";
import { retryWhileBusy } from "../../../formats/files/busy_file.ts";
import { CsvOutput, type CsvOutputOptions } from "../../../formats/csv/csv_output.ts";
import { inSlices } from "../../../steps/in_slices.ts";
import { toLines } from "../../../steps/lines.ts";
import type { FileLayout } from "../../../formats/objects/file_layout.ts";
import { fileRules } from "../../../steps/options/job_target.ts";
import { OpenTargets } from "../../../steps/options/open_targets.ts";
import { planFiles } from "../../../steps/plan/plan_files.ts";
import {
  type DeclaredTables,
  type InputTable,
  type LoadPlan,
  type SinkContext,
  startsAfresh,
  type Step,
  type StepResult,
} from "../../../steps/step.ts";
import { watchWrite, withTimeLimit } from "../../../steps/time_limit.ts";
import { writeRecords } from "../../../steps/write_records.ts";
import { checkNotUtf16 } from "./csv_dialect.ts";
import { CsvFile, type Lines } from "./csv_file.ts";
import { explained, sizeOf } from "./file_store.ts";
import type { TargetPaths } from "./target_paths.ts";
import { FILE_LIMITS } from "../limits.ts";
import { PRIVATE_FILE_MODE, restrictToOwner } from "../../../base/private_files/mod.ts";

type LineSinkOptions = CsvOutputOptions & {
  readonly format?: string | undefined;
  readonly maxBytes?: number | undefined;
  readonly every?: Millis | undefined;
  readonly keep?: number | undefined;
};

type OpenTarget = ReturnType<typeof joinWriters> & { readonly csv: CsvFile | undefined };

export class LineSink implements Step {
  readonly #csv: CsvOutput | undefined;
  /** By real path. No file stays open between writes, since others can rename it. */
  readonly #files: OpenTargets<OpenTarget>;
  /** The last file that has passed the check, with its real path. */
  #checked: { readonly name: string; readonly path: string; readonly at: Millis } | undefined;

  constructor(
    private readonly options: LineSinkOptions,
    private readonly layout: FileLayout,
    private readonly paths: TargetPaths,
    private readonly context: SinkContext,
  ) {
    const missing = context.keep("CSV notices", () => new MissingFields());
    this.#csv = options.format === "csv" ? new CsvOutput(options, missing) : undefined;
    this.#files = new OpenTargets(
      (path) => {
        const joined = joinWriters(path, context.pipelineId);
        return { ...joined, csv: this.#csv && new CsvFile(this.#csv, joined.writers, context) };
      },
      // Once no write is in progress, so that the next sink waits for one that hangs.
      ({ writers, leave }) => void writers.turn.run(() => Promise.resolve(leave())),
    );
  }

  async call(...[given, signal]: Parameters<Step["call"]>): Promise<readonly StepResult[]> {
    const { layout, context } = this;
    // Without records it still says whether the path may be used.
    if (layout.fixed !== undefined && given.length === 0) {
      await this.paths.resolve(layout.fixed);
    }
    const { records, targetAt, results } = await inSlices(context, layout.place(given, context));
    try {
      return await writeRecords(results, {
        write: async (group) => {
          const name = targetAt(group[0] ?? 0);
          const written = await withTimeLimit(
            context,
            { waitsFor: `the disk with ${name}`, signal },
            (signal) => this.#write(name, records.pick(group), signal),
          );
          group.forEach((position, i) => results[position] = written[i]);
        },
        targets: layout.fixed === undefined ? { of: targetAt, areSeparate: true } : undefined,
        concurrency: FILE_LIMITS.filesWrittenAtOnce,
        isStopping: context.isStopping,
      });
    } finally {
      this.#csv?.missing.report(context.status);
      if (layout.fixed === undefined) {
        this.#files.warnOfOverflow(
          context.status,
          "path",
          "files",
          "costs a write to disk per batch",
        );
      }
    }
  }

  async plan(input: DeclaredTables): Promise<LoadPlan> {
    const rules = fileRules({}, this.#csv !== undefined);
    const targets = this.layout.targetsOf(input.tables);
    return await planFiles(input, targets, rules, this.#check.bind(this), this.measure.bind(this));
  }

  async measure(name: string): Promise<number> {
    return await sizeOf(await this.#resolve(name));
  }

  /** Throws PermanentError for a CSV file that a job cannot append to. */
  async #check(name: string, table: InputTable | undefined): Promise<void> {
    if (this.#csv === undefined || !startsAfresh(this.context.mode)) return;
    const path = await this.#resolve(name);
    if (!(await Deno.stat(path).catch(() => undefined))?.isFile) return;
    const fields = table?.isTransformed ? [] : table?.shape.fields.map((it) => it.name) ?? [];
    await explained(name, async () => {
      const file = await Deno.open(path);
      await this.#files.get(path).csv?.check(file, fields).finally(() => file.close());
    });
  }

  close(): Promise<void> {
    this.#files.clear();
    return Promise.resolve();
  }

  /** The check takes a dozen system calls, so it counts for a while if `name` still leads to the same file. */
  async #resolve(name: string): Promise<string> {
    const checked = this.#checked;
    const now = this.context.clock.monotonic();
    const isRecent = checked?.name === name && now - checked.at < FILE_LIMITS.checkMs;
    if (isRecent && await readRealPath(name).catch(() => "") === checked.path) return checked.path;
    const path = await this.paths.resolve(name);
    this.#checked = { name, path, at: now };
    return path;
  }

  async #write(
    name: string,
    records: RecordList,
    signal: AbortSignal,
  ): Promise<readonly StepResult[]> {
    const path = await this.#resolve(name);
    signal.throwIfAborted();
    const target = this.#files.get(path);
    return await target.writers.turn.run(() => {
      // A write that has waited too long is repeated by a later call.
      signal.throwIfAborted();
      const appended = explained(name, () => this.#append(path, records, target, true));
      return watchWrite(this.context.status, signal, appended);
    });
  }

  async #append(
    path: string,
    records: RecordList,
    target: OpenTarget,
    mayRotate: boolean,
    columns?: readonly string[],
  ): Promise<readonly StepResult[]> {
    const { writers, csv } = target;
    const { timers } = this.context;
    let wider: Required<Lines> | undefined;
    {
      using file = await retryWhileBusy(timers, () => this.#open(path));
      // A repair would change the time of the last write.
      let stat = await file.stat();
      const lastWriteMs = stat.mtime?.getTime() ?? 0;
      if (!writers.isRepaired && stat.size > 0) {
        const repair = await (csv?.repair(file, path) ?? repairLines(file, path));
        if (repair !== undefined) {
          this.context.status.report({
            kind: "warning",
            code: "line_incomplete",
            key: `end ${path}`,
            text: `${path} ${repair}`,
          });
        }
        stat = await file.stat();
      }
      writers.isRepaired = true;
      const { size } = stat;
      // A sync of a new file need not store its name. Some folders can be written but not synced.
      if (size === 0) await syncFolder(path).catch(() => {});
      const isDue = (newBytes: number) =>
        mayRotate && size > 0 && this.#isDue(size + newBytes, lastWriteMs);
      const written: Lines | undefined = isDue(0)
        ? undefined
        : await csv?.toLines(records, file, columns) ?? toLines(records, this.context.status);
      if (written?.lines.length === 0) return written.results;
      if (written !== undefined && !isDue(written.lines.length)) {
        const { lines, results, added } = written;
        if (added === undefined) {
          await appendDurably(file, path, lines, size);
          freeBytes(lines);
          return results;
        }
        if (size <= FILE_LIMITS.csvRewriteBytes) wider = { lines, results, added };
        else {
          columns = added.columns;
          this.#warnOfRotation(path, added);
        }
      }
    }
    // The file is closed now, since not every file system replaces an open one.
    if (wider !== undefined) {
      await csv?.addColumns(path, wider.added);
      using file = await this.#open(path);
      await appendDurably(file, path, wider.lines, (await file.stat()).size);
      return wider.results;
    }
    // A new column must not cost an earlier file.
    const keep = columns === undefined ? this.options.keep : undefined;
    await rotate(path, keep, this.context);
    return await this.#append(path, records, target, false, columns);
  }

  #warnOfRotation(path: string, { columns, oldCount }: Required<Lines>["added"]): void {
    this.context.status.report({
      kind: "warning",
      code: "target_layout",
      key: "columns",
      text: `${path} is too large to get the column ${formatValue(columns[oldCount])}, so it was ` +
        "renamed with the time, and a new file was started; set columns to keep one file",
      options: [["columns"]],
    });
  }

  #open(path: string): Promise<Deno.FsFile> {
    if (!this.context.takesDeadLetters) return openForAppending(path);
    restrictToOwner(path);
    return openForAppending(path, PRIVATE_FILE_MODE);
  }

  #isDue(newSize: number, lastWriteMs: Millis): boolean {
    const { maxBytes = Infinity, every } = this.options;
    if (newSize > maxBytes) return true;
    if (every === undefined) return false;
    const periodOf = (timeMs: Millis) => Math.floor(timeMs / every);
    return periodOf(lastWriteMs) !== periodOf(this.context.clock.wall());
  }
}

async function repairLines(file: Deno.FsFile, path: string): Promise<string | undefined> {
  checkNotUtf16(await readFrom(file, 0, 8));
  return await repairEnd(file, path, (size) => findLastLine(file, size));
}

async function appendDurably(
  file: Deno.FsFile,
  path: string,
  lines: Uint8Array,
  size: number,
): Promise<void> {
  try {
    await append(file, lines);
    await file.syncData();
  } catch (error) {
    // On a full disk a part of the lines can be in the file.
    await truncate(file, path, size);
    throw error;
  }
}
