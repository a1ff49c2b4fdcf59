import { refuseName, toSlashes } from "../../base/paths/mod.ts";
import * as z from "zod";
import { type Millis, STEP_LIMITS } from "../../base/mod.ts";
import { sink } from "../../steps/define_step.ts";
import { FILE_OUTPUT_NAMES, hasColumns, outputOf } from "../../formats/formats.ts";
import { outerCompression } from "../../formats/output.ts";
import { outputFormatOf, withNamedOptions } from "../../formats/output_names.ts";
import { toLine } from "../../steps/lines.ts";
import { Encoders } from "../../formats/objects/encoders.ts";
import { FileLayout, optionsOfFiles } from "../../formats/objects/file_layout.ts";
import { objectStep } from "../../formats/objects/object_sink.ts";
import { openWorkbookSink } from "../../formats/objects/open_workbook_sink.ts";
import {
  checkWhole,
  fileRules,
  isWhole,
  wholeOptions,
  wholeTarget,
  whyWholeNeedsJob,
} from "../../steps/options/job_target.ts";
import { checkLayout, LAYOUT_OPTIONS, logsChanges } from "../../steps/options/layout_options.ts";
import {
  checkWorkbook,
  DROP_SHEETS,
  OUTPUT_OPTIONS,
  SHEET,
  size,
  WHOLE_WORKBOOK,
} from "../../steps/options/output_options.ts";
import { duration, integer } from "../../steps/options/schema.ts";
import { checkTemplate, FILE_NAME, template } from "../../steps/options/template.ts";
import type { SinkContext, Step } from "../../steps/step.ts";
import { FILE_LIMITS } from "./limits.ts";
import { EarlierNotation } from "./write/earlier_notation.ts";
import { FileStore } from "./write/file_store.ts";
import { LineSink } from "./write/line_sink.ts";
import { restrictFiles } from "./write/restrict_files.ts";
import { TargetPaths } from "./write/target_paths.ts";
import { NameTwins } from "./write/name_twins.ts";
import { samplePath } from "./sample_path.ts";
import { checkFormat, checkStream } from "./write/sink_checks.ts";

const PERIODS = { hour: 3_600_000, day: 86_400_000 } as const satisfies Record<string, Millis>;

const OPTIONS = z.strictObject({
  path: template().meta({ description: "Path of the file, which is created; it can have `${…}`" }),
  format: z.enum(FILE_OUTPUT_NAMES).optional().meta({
    description:
      "See [formats](../formats.md#writing); by default that of the extension, else `jsonl`",
  }),
  ...OUTPUT_OPTIONS,
  sheet: SHEET,
  dropSheets: DROP_SHEETS,
  ...LAYOUT_OPTIONS,
  ...wholeOptions("the file"),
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
    description:
      "For a `dlq`: whether each payload is written with its [reason](#dead-letters); by default it is",
  }),
});

type Options = z.output<typeof OPTIONS>;

export const FILE_SINK = sink({
  name: "file",
  summary: "Writes records to files, as JSON lines, JSON, CSV, Parquet or Excel",
  details:
    `A record is delivered when its line is on disk. A line that a crash has cut is removed first, with a warning.

With \`maxBytes\` or \`every\`, the file is renamed, for example to \`orders-20261217T101500000Z.jsonl\`, and a
new one is started. Other programs may rename or remove the file, and several sinks may share it.

### Parquet and compressed files

These files, and lists of \`format: json\`, appear whole or not at all. Records are collected [as for S3](s3.md#when-records-are-delivered),
by default up to 128 MB or for one minute. The first file has the name in \`path\`, and is never changed. Later files have the time in
their names.

### Replacing a file

With \`replace: true\`, a [job](../once.md) writes all records as one file, and renames that to \`path\` only if it
succeeds without dead letters. Without records, the file has only the
columns that the source knows and those in \`types\`; DuckDB refuses a Parquet file without any. With \`--data-dir\`, it needs
\`--from-start\`. No other sink may write the file. \`requireEmpty\` writes one file too, also after dead letters.

### CSV

Each file starts with one header. Null and missing fields are empty, and an empty string is \`""\`. Lists and objects are written as JSON.

- **With \`columns\`**, other fields are left out. A column that no record has causes a warning, and an existing file with
  another header blocks the stage. Set \`columns\` if another program follows the file.
- **Without \`columns\`**, a new field becomes the last column. The sink then rewrites the file, with an empty value in
  earlier rows. A file of more than 64 MiB is rotated instead, with a warning.
- **An existing file** keeps its delimiter, line ends and decimal comma, and a field goes to its column in any letter case.
  One that cannot be continued, as in UTF-16, is refused.

### Dead letters

As the \`dlq\` of a pipeline, the sink writes lines with \`id\`, \`pipeline_id\`,
\`stage_id\`, \`error\`, \`attempts\` and \`payload\`. A payload that is not JSON is in \`payload_text\` or \`payload_base64\`.

With \`reasons: false\`, \`columns\`, \`types\` or \`partitionBy\`, it writes only the payloads.

### A file per value

\`path: out/\${record.json.country}.jsonl\` is [a target per record](README.md#a-target-per-record). A value is a dead letter if it leads to a file that steps may not use, or that [the file system cannot keep apart](../paths.md#values-in-names) from another.
Beyond ${STEP_LIMITS.openTargets} files the sink continues and warns, since each costs a write to disk per batch.`,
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
    ...isNamedWorkbook(written)
      ? []
      : checkWorkbook({ ...written, format: outputFormatOf(String(written.path), written) }),
    ...checkLayout(written, "path"),
  ],
  isBulk: true,
  bulkRecords: FILE_LIMITS.batchRecords,
  files: { isLocal: true, outputPath: samplePath },
  whyJobOnly(written) {
    if (isNamedWorkbook(written)) return WHOLE_WORKBOOK;
    const { path, replace, requireEmpty } = written;
    const isWorkbook = outputFormatOf(String(path), written) === "xlsx";
    return whyWholeNeedsJob({ replace: isWorkbook && replace, requireEmpty });
  },
  target: {
    rules: { value: FILE_NAME },
    ...wholeTarget("path"),
    logsChanges: (config) =>
      logsChanges(
        config,
        outputFormatOf(config.get("path") ?? "", { format: config.get("format") }),
      ),
  },
  create: createSink,
});

/** A workbook by its name alone, and not whole. A job that replaces its targets can still make it whole. */
function isNamedWorkbook(written: Readonly<Record<string, unknown>>): boolean {
  const { path, format, replace, requireEmpty } = written;
  return format === undefined && !replace && !requireEmpty &&
    outputFormatOf(String(path), {}) === "xlsx";
}

async function createSink(given: Options, context: SinkContext): Promise<Step> {
  const {
    path,
    replace,
    requireEmpty,
    keep,
    maxBytes = STEP_LIMITS.objectBytes,
    every = STEP_LIMITS.objectMs,
  } = given;
  const options = optionsOfFiles(withNamedOptions(path.source, given));
  const { format } = options;
  // These options name fields of the payload.
  const namesFields = (given.columns ?? given.types ?? given.partitionBy) !== undefined;
  const reasons = given.reasons ?? (context.takesDeadLetters === true && !namesFields);
  const notation = new EarlierNotation({
    writesCsv: format === "csv" && given.format === undefined,
    writesTabs: options.delimiter === "\t" && given.delimiter === undefined,
    writesReasons: reasons && given.reasons === undefined,
  });
  const layout = new FileLayout({
    ...given,
    target: path.mapTexts(toSlashes),
    escapesLastDot: refuseName("a.") !== undefined,
    kind: "path",
    hasColumns: hasColumns(format),
    reasons,
  });
  const paths = new TargetPaths(
    layout,
    context.files,
    context.keep("names", () => new NameTwins()),
    replace || requireEmpty ? undefined : notation,
  );
  if (context.takesDeadLetters && layout.fixed !== undefined && !context.mode.job?.isDryRun) {
    await restrictFiles(layout.fixed, context.files);
  }
  const isOfJob = isWhole(given, context);
  if (!isOfJob && (format === "jsonl" || format === "csv") && !outerCompression(options)) {
    return new LineSink(options, layout, paths, context);
  }
  const store = new FileStore(
    { resolve: (name) => paths.resolve(name), keep, replace, requireEmpty },
    context,
  );
  const rules = fileRules(given, hasColumns(format));
  if (format === "xlsx") {
    return openWorkbookSink({
      layout,
      sheet: given.sheet,
      dropSheets: given.dropSheets,
      store,
      rules,
    }, context);
  }
  return objectStep({
    layout,
    store,
    rules,
    maxBytes,
    everyMs: Math.min(every, PERIODS.day),
    encoders: new Encoders(outputOf(format), options, toLine),
    stage: isOfJob ? (name, bytes) => store.stage(name, bytes) : undefined,
  }, context);
}
