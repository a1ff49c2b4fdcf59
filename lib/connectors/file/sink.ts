import { Buffer } from "node:buffer";
import { extname } from "@std/path";
import * as z from "zod";
import { type Millis, STEP_LIMITS } from "../../base/mod.ts";
import { formatValue } from "../../base/config/mod.ts";
import { sink } from "../../steps/define_step.ts";
import { CsvOutput } from "../../steps/formats/csv_output.ts";
import { checkNotUtf16 } from "./csv_dialect.ts";
import { CsvFile, type Lines } from "./csv_file.ts";
import {
  append,
  findLastLine,
  joinWriters,
  openForAppending,
  readFrom,
  repairEnd,
  rotate,
} from "../../steps/files/line_file.ts";
import { compressionOfName } from "../../steps/formats/compression.ts";
import { OUTPUT_NAMES, outputOf } from "../../steps/formats/formats.ts";
import { outerCompression } from "../../steps/formats/output.ts";
import { Encoders } from "../../steps/objects/encoders.ts";
import { explained, FileStore } from "./file_store.ts";
import { FileLayout, optionsOfFiles } from "../../steps/objects/file_layout.ts";
import { objectStep } from "../../steps/objects/object_sink.ts";
import { checkLayout, LAYOUT_OPTIONS, logsChanges } from "../../steps/options/layout_options.ts";
import { outputOptions, size } from "../../steps/options/output_options.ts";
import { inSlices } from "../../steps/in_slices.ts";
import {
  checkWhole,
  fileRules,
  isWhole,
  wholeOptions,
  wholeTarget,
  whyWholeNeedsJob,
} from "../../steps/options/job_target.ts";
import { OpenTargets } from "../../steps/options/open_targets.ts";
import { duration, integer } from "../../steps/options/schema.ts";
import {
  checkTemplate,
  FILE_NAME,
  template,
  TEMPLATE_DETAILS,
} from "../../steps/options/template.ts";
import type { RecordList } from "../../model/record/mod.ts";
import { withTimeLimit } from "../../steps/time_limit.ts";
import {
  type Input,
  type InputTable,
  type LoadPlan,
  type SinkContext,
  type Step,
  type StepResult,
  StepUnavailableError,
} from "../../steps/step.ts";
import { planFiles } from "../../steps/plan/plan_files.ts";
import { WriteError, writeRecords } from "../../steps/write_records.ts";
import { toLine, toLines } from "../../steps/lines.ts";
import { samplePath } from "./sample_path.ts";
import { checkFormat, checkStream, formatOf } from "./sink_checks.ts";
import { FILE_LIMITS } from "./limits.ts";
import { OutputNotices } from "../../steps/changed_values.ts";

const PERIODS = { hour: 3_600_000, day: 86_400_000 } as const satisfies Record<string, Millis>;

const OPTIONS = z.strictObject({
  path: template().meta({ description: "Path of the file, which is created; it can have `${…}`" }),
  format: z.enum(OUTPUT_NAMES).optional().meta({
    since: 3,
    description:
      "See [formats](../formats.md#writing); `parquet` if the name says so, else `jsonl`",
  }),
  ...outputOptions(3),
  ...LAYOUT_OPTIONS,
  ...wholeOptions("the file", 4),
  maxBytes: size().optional().meta({
    description: "Size at which a new file is started, such as `10MB`",
  }),
  every: z.union([z.enum(["hour", "day"]).transform((name) => PERIODS[name]), duration()], {
    error: "must be hour, day, or a time such as 5m",
  }).optional().meta({
    description: "Period after which a new file is started, in UTC, such as `5m`",
  }),
  keep: integer(0, 100_000).optional().meta({
    description: "Number of earlier files to keep; all by default",
  }),
  reasons: z.boolean().optional().meta({
    since: 6,
    description: "For a `dlq`: whether each payload is written with its [reason](#dead-letters)",
  }),
});

type Options = z.output<typeof OPTIONS>;

export const FILE_SINK = sink({
  name: "file",
  since: 1,
  summary: "Writes records to files, as JSON lines, CSV or Parquet",
  details:
    `A record is delivered when its line is on disk. After a crash the last records may be written
again. A line that the crash has cut is removed first, with a warning.

With \`maxBytes\` or \`every\`, the file is renamed, for example to \`orders-20261217T101500000Z.jsonl\`, and a
new one is started. Other programs may rename or remove the file, and several sinks may share it.

### Parquet and compressed files

These cannot be appended to, so each appears whole or not at all. Records are collected [as for S3](s3.md#when-records-are-delivered),
by default up to 128 MB or for one minute. The first file has the name in \`path\`, and is never changed. Later files have the time in
their names.

### Replacing a file

With \`replace: true\`, [\`once\`](../once.md) writes all records as one file, and renames that to \`path\` if it ends with
exit code 0. After a failure, a signal or a dead letter, the old file stays as it is. Without records, the file has only the
columns that the source knows and those in \`schema\`; DuckDB refuses a Parquet file without any. With \`--data-dir\`, it needs
\`--from-start\`. No other sink may write the file. \`requireEmpty\` writes one file too, also after dead letters.

### CSV

Each file starts with one header. Null and missing fields are empty, as is \`""\` without \`quoteEmpty\`; a column with both gets a warning. Lists and objects are written as JSON.

- **With \`columns\`**, other fields are left out. A column that no record has causes a warning, and an existing file with
  another header blocks the stage. Set \`columns\` if another program follows the file.
- **Without \`columns\`**, a new field becomes the last column. The sink then rewrites the file, with an empty value in
  earlier rows. A file of more than 64 MiB is rotated instead, with a warning.
- **An existing file** keeps its delimiter, line ends and decimal comma, and a field goes to its column in any letter case.
  The sink refuses UTF-16, lines that end with CR alone, a \`delimiter\` that the file does not have, and characters outside
  ASCII for a file that is not UTF-8. A job without a data directory also refuses a file that has none of its fields.

A string that starts with \`=\`, \`+\`, \`-\`, \`@\`, a tab or a carriage return counts as a formula, unless it is a number.

### Dead letters

As the \`dlq\` of a pipeline, the sink writes only the payloads, and warns of that unless \`reasons\` is set. With \`reasons: true\`, each line has \`id\`, \`pipeline_id\`,
\`stage_id\`, \`error\`, \`attempts\` and \`payload\`. A payload that is not JSON is in \`payload_text\` or \`payload_base64\`.

### A file per value

With \`path: out/\${record.json.country}.jsonl\`, each value is one name, or a part of one. A value with a slash, a
backslash, a control character or a leading dot becomes a dead letter, and so does one that leads to a file which steps
may not use. Slashes in the expression itself create folders: \`\${formatTime(record.json.at, "%Y/%m/%d")}\`.
Beyond ${STEP_LIMITS.openTargets} files the sink continues and warns, since each costs a write to disk per batch.
${TEMPLATE_DETAILS} For folders such as \`country=DE/\`, use [\`partitionBy\`](../lake.md#write-partitions).`,
  example: "file: { path: out/orders.jsonl, every: day, keep: 30 }",
  shorthand: "path",
  options: OPTIONS,
  check: (
    written,
  ) => [
    ...checkTemplate("path", written.path),
    ...checkStream(written.path),
    ...checkFormat(written),
    ...checkWhole(written),
    ...checkLayout(written, "path"),
  ],
  newerValues: ({ path, format, every }) => [
    ...format === "parquet" ? [{ name: "format: parquet", since: 4 }] : [],
    ...compressionOfName(String(path)) || formatOf({ path, format }) === "parquet"
      ? [{ name: `path with the ending ${extname(String(path))}`, since: 4 }]
      : [],
    ...typeof every === "string" && !(every in PERIODS)
      ? [{ name: `every: ${every}`, since: 4 }]
      : [],
  ],
  isBulk: true,
  files: { isLocal: true, outputPath: samplePath },
  // A node of 0.4.0 accepts `replace`, and blocks.
  whyJobOnly: ({ requireEmpty }) => whyWholeNeedsJob({ requireEmpty }),
  target: {
    rules: { value: FILE_NAME },
    ...wholeTarget("path"),
    logsChanges: (config) =>
      logsChanges(config, formatOf({ format: config.get("format"), path: config.get("path") })),
  },
  create: createSink,
});

function createSink(given: Options, context: SinkContext): Step {
  const {
    path,
    replace,
    requireEmpty,
    keep,
    maxBytes = STEP_LIMITS.objectBytes,
    every = STEP_LIMITS.objectMs,
  } = given;
  const format = formatOf({ ...given, path: path.source }) as "jsonl";
  const output = outputOf(format);
  const compression = given.compression ?? compressionOfName(path.source);
  const options = optionsOfFiles({ ...given, compression });
  const hasColumns = format !== "jsonl";
  const layout = new FileLayout({
    ...given,
    target: path,
    kind: "path",
    hasColumns,
    offersReasons: true,
  });
  const isOfJob = isWhole(given, context);
  if (!isOfJob && !output.isBinary && !outerCompression(options)) {
    return new FileSink(options, layout, context);
  }
  const store = new FileStore(
    { resolve: (name) => resolveTarget(layout, name, context), keep, replace, requireEmpty },
    context,
  );
  return objectStep({
    layout,
    store,
    rules: fileRules(given, hasColumns),
    maxBytes,
    everyMs: Math.min(every, PERIODS.day),
    encoders: new Encoders(output, options, toLine),
    stage: isOfJob ? (name, bytes) => store.stage(name, bytes) : undefined,
  }, context);
}

type OpenTarget = ReturnType<typeof joinWriters> & { readonly csv: CsvFile | undefined };

class FileSink implements Step {
  readonly #csv: CsvOutput | undefined;
  /** By real path. No file stays open between writes, since others can rename it. */
  readonly #files: OpenTargets<OpenTarget>;
  /** The last file that has passed the check, with its real path. */
  #checked: { readonly name: string; readonly path: string; readonly at: Millis } | undefined;

  constructor(
    private readonly options: Options,
    private readonly layout: FileLayout,
    private readonly context: SinkContext,
  ) {
    const missing = context.keep("CSV notices", () => new OutputNotices());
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
      await resolveTarget(layout, layout.fixed, context);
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

  async plan(input: Input): Promise<LoadPlan> {
    const rules = fileRules({}, this.#csv !== undefined);
    const targets = this.layout.targetsOf(input.tables);
    return await planFiles(input, targets, rules, (name, table) => this.#check(name, table));
  }

  /** Throws PermanentError for a CSV file that a job cannot append to. */
  async #check(name: string, table: InputTable | undefined): Promise<void> {
    if (this.#csv === undefined || this.context.mode.kind !== "whole_job") return;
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
    const [checked, now] = [this.#checked, this.context.clock.monotonic()];
    const isRecent = checked?.name === name && now - checked.at < FILE_LIMITS.checkMs;
    if (isRecent && await Deno.realPath(name).catch(() => "") === checked.path) return checked.path;
    const path = await resolveTarget(this.layout, name, this.context);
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
      return explained(name, () => this.#append(path, records, target, true));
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
    {
      using file = await openForAppending(path);
      // A repair would change the time of the last write.
      let stat = await file.stat();
      const lastWriteMs = stat.mtime?.getTime() ?? 0;
      if (!writers.isRepaired && stat.size > 0) {
        const repair = await (csv?.repair(file) ?? repairLines(file));
        if (repair !== undefined) {
          this.context.status.report({
            kind: "warning",
            key: `end ${path}`,
            text: `${path} ${repair}`,
          });
        }
        stat = await file.stat();
      }
      writers.isRepaired = true;
      const { size } = stat;
      const isDue = (newBytes: number) =>
        mayRotate && size > 0 && this.#isDue(size + newBytes, lastWriteMs);
      const written: Lines | undefined = isDue(0)
        ? undefined
        : await csv?.toLines(records, file, columns) ?? toLines(records, this.context.status);
      if (written?.lines.length === 0) return written.results;
      if (written !== undefined && !isDue(written.lines.length)) {
        const { lines, results, added } = written;
        if (added === undefined) return await appendDurably(file, lines, size).then(() => results);
        if (size <= FILE_LIMITS.csvRewriteBytes) {
          await csv?.addColumns(path, added);
          using wider = await openForAppending(path);
          await appendDurably(wider, lines, (await wider.stat()).size);
          return results;
        }
        columns = added.columns;
        this.context.status.report({
          kind: "warning",
          key: "columns",
          text:
            `${path} is too large to get the column ${
              formatValue(columns[added.oldCount])
            }, so it was renamed with the ` +
            "time, and a new file was started; set columns to keep one file",
          options: [["columns"]],
        });
      }
    }
    // A new column must not cost an earlier file.
    const keep = columns === undefined ? this.options.keep : undefined;
    await rotate(path, this.context.clock.wall(), keep, this.context.files);
    return await this.#append(path, records, target, false, columns);
  }

  #isDue(newSize: number, lastWriteMs: Millis): boolean {
    const { maxBytes = Infinity, every } = this.options;
    if (newSize > maxBytes) return true;
    if (every === undefined) return false;
    const periodOf = (timeMs: Millis) => Math.floor(timeMs / every);
    return periodOf(lastWriteMs) !== periodOf(this.context.clock.wall());
  }
}

async function repairLines(file: Deno.FsFile): Promise<string | undefined> {
  checkNotUtf16(await readFrom(file, 0, 8));
  return await repairEnd(file, (size) => findLastLine(file, size));
}

async function appendDurably(file: Deno.FsFile, lines: Uint8Array, size: number): Promise<void> {
  try {
    await append(file, lines);
    await file.syncData();
  } catch (error) {
    // On a full disk a part of the lines can be in the file.
    await file.truncate(size);
    throw error;
  }
}

/** The real path. Throws WriteError if only the values of records make it unusable. */
async function resolveTarget(
  layout: FileLayout,
  name: string,
  { files }: SinkContext,
): Promise<string> {
  if (layout.fixed !== undefined) return await files.resolve(name, "write");
  const { nameBytes } = FILE_LIMITS;
  const bytes = Math.max(...name.split("/").map((part) => Buffer.byteLength(part)));
  try {
    if (bytes <= nameBytes) return await files.resolve(name, "write");
    throw new WriteError(
      `a name in the path is ${bytes} bytes; the limit is ${nameBytes}`,
      "record",
    );
  } catch (error) {
    if (!(error instanceof StepUnavailableError)) throw error;
    await files.resolve(layout.sample("VALUE"), "write");
    throw new WriteError(error.message, "record");
  }
}
