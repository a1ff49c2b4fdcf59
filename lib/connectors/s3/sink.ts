import * as z from "zod";
import { DELIVERY_LIMITS, groupDigits, STEP_LIMITS } from "../../base/mod.ts";
import { sink } from "../../steps/define_step.ts";
import { COMPRESSIONS } from "../../formats/compression.ts";
import { FILE_OUTPUT_NAMES, hasColumns, outputOf, WORKBOOK_FILE } from "../../formats/formats.ts";
import { outerCompression } from "../../formats/output.ts";
import { outputFormatOf, withNamedOptions } from "../../formats/output_names.ts";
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
import type { Finding } from "../../steps/step.ts";
import { checkLayout, LAYOUT_OPTIONS, logsChanges } from "../../steps/options/layout_options.ts";
import {
  checkOutput,
  checkWorkbook,
  DROP_SHEETS,
  OUTPUT_OPTIONS,
  SHEET,
  size,
} from "../../steps/options/output_options.ts";
import { duration } from "../../steps/options/schema.ts";
import { checkTemplate, FILE_NAME, parseTemplate, template } from "../../steps/options/template.ts";
import {
  BUCKET_OPTIONS,
  checkAccess,
  checkPrefix,
  ENCRYPTION_OPTIONS,
  inspectAccess,
  SECRETS,
} from "./options.ts";
import { S3Store } from "./s3_store.ts";
import { toLine } from "../../steps/lines.ts";

const { bucket, ...CONNECTION } = BUCKET_OPTIONS;
const DAY_MS = 86_400_000;

const OPTIONS = z.strictObject({
  bucket,
  prefix: template().optional().meta({
    description: "Start of the keys, such as `orders/`; it can have `${…}`",
  }),
  object: template().optional().meta({
    description: "For `once`, in place of `prefix`: key of the one object; it can have `${…}`",
  }),
  ...wholeOptions("`object`"),
  format: z.enum(FILE_OUTPUT_NAMES).optional().meta({
    description:
      "See [formats](../formats.md#writing); by default that of the extension of `object`, else `jsonl`",
  }),
  every: duration().refine((ms) => ms <= DAY_MS, { error: "must be at most 24h" }).prefault("1m")
    .meta({
      description: "Longest time that a record waits for its object",
    }),
  maxBytes: size().prefault(`${STEP_LIMITS.objectBytes / 1e6}MB`).meta({
    description: "Size at which an object is complete; estimated if it is compressed",
  }),
  ...LAYOUT_OPTIONS,
  ...CONNECTION,
  ...ENCRYPTION_OPTIONS,
  ...OUTPUT_OPTIONS,
  sheet: SHEET,
  dropSheets: DROP_SHEETS,
});

export const S3_SINK = sink({
  name: "s3",
  summary: "Writes records as objects to a bucket of S3 or a compatible store",
  details:
    `An object has a key such as \`orders/20261217T101500000Z-9f86d081884c7d65.parquet\`: the time and a random
part follow the prefix. No such object is overwritten, so pipelines and nodes can share a prefix. Each
appears whole or not at all, and a crash leaves no unfinished upload.

### When records are delivered

Records count as \`waiting\` until their object is stored, and so do the dead letters of their batches. Meanwhile they
are outside the limits of the buffer. The sink collects them in a temporary file in the data directory, or else in \`$TMPDIR\`.

All open objects of a sink are written together, when the first of these happens:

- One has reached \`maxBytes\`, or the oldest record has waited for \`every\`.
- ${groupDigits(DELIVERY_LIMITS.heldRecords)} records, ${
      DELIVERY_LIMITS.heldBytes / 1024 ** 3
    } GiB of them, or ${groupDigits(STEP_LIMITS.openObjects)} prefixes wait.
- A job ends, the node stops, a partition moves, or the sink is edited.

A failed upload blocks the stage, and is retried. If you then edit the sink, the records are delivered again with the new
options, and a batch in flight can arrive twice.

Records are also delivered again after a crash, or a stop that takes more than 5 s. If their object had just been stored,
they are then in the bucket twice.

### One object

With \`object\` and \`replace\` or \`requireEmpty\`, a [job](../once.md) uploads one object when it ends, as a
[\`file\` sink](file.md#replacing-a-file) writes one file. S3 takes up to 5 GB in one request.`,
  example: 's3: { bucket: lake, prefix: "${record.metadata.table}/", format: parquet, every: 5m }',
  secrets: SECRETS,
  options: OPTIONS,
  check: (written) => [
    ...checkTemplate("prefix", written.prefix),
    ...checkTemplate("object", written.object),
    ...checkObject(written),
    ...checkWhole(written),
    ...checkAccess(written),
    ...checkPrefix(written),
    ...checkLayout(written, "prefix"),
    ...checkOutput(written, formatOf(written)),
    ...checkWorkbook({ ...written, format: formatOf(written) }),
  ],
  isBulk: true,
  whyJobOnly: whyWholeNeedsJob,
  target: {
    rules: { value: FILE_NAME },
    ...wholeTarget("object", "object"),
    toReplace({ prefix, ...written }) {
      const { format = "jsonl", delimiter, compression } = written;
      const [, packed] = Object.entries(COMPRESSIONS).find(([name]) => name === compression) ?? [];
      const ending = `.${delimiter === "tab" ? "tsv" : format}${
        format === "parquet" ? "" : packed?.extension ?? ""
      }`;
      return { ...written, object: String(prefix).replace(/\/?$/, ending), replace: true };
    },
    logsChanges: (config) =>
      logsChanges(config, formatOf({ format: config.get("format"), object: config.get("object") })),
  },
  inspect: (options, context) => inspectAccess(options, context),
  create(given, context) {
    const options = withNamedOptions(given.object?.source ?? "", given);
    const { object, prefix = parseTemplate(""), format, maxBytes, every: everyMs } = options;
    const target = object ?? prefix;
    const output = format === "xlsx" ? WORKBOOK_FILE : outputOf(format);
    const packed = output.isBinary ? undefined : outerCompression(options);
    const store = new S3Store({
      ...{ ...options, root: target.texts[0] ?? "" },
      extension: output.extension + (packed ? COMPRESSIONS[packed].extension : ""),
      contentType: packed ? `application/${packed}` : output.contentType,
    }, context);
    const layout = new FileLayout({
      ...options,
      target,
      kind: object ? "path" : "prefix",
      hasColumns: hasColumns(format),
    });
    const stage = isWhole(options, context) ? store.stage.bind(store) : undefined;
    const rules = fileRules(options, hasColumns(format));
    if (format === "xlsx") {
      return openWorkbookSink({
        layout,
        sheet: options.sheet,
        dropSheets: options.dropSheets,
        store,
        rules,
      }, context);
    }
    const encoders = new Encoders(outputOf(format), optionsOfFiles(options), toLine);
    return objectStep({ layout, encoders, store, rules, maxBytes, everyMs, stage }, context);
  },
});

function formatOf(written: Readonly<Record<string, unknown>>): unknown {
  return outputFormatOf(String(written.object ?? ""), written);
}

function checkObject(
  { object, prefix, replace, requireEmpty }: Readonly<Record<string, unknown>>,
): Finding[] {
  const error = (message: string): Finding[] => [{ severity: "error", path: "object", message }];
  const isOfJob = replace === true || requireEmpty === true;
  if (object === undefined) {
    return isOfJob ? error("is missing; replace and requireEmpty need it") : [];
  }
  if (prefix !== undefined) return error("cannot be combined with prefix; remove one");
  if (!isOfJob) {
    return error("needs replace or requireEmpty, since an object cannot be appended to");
  }
  return checkPrefix({ prefix: object }).map((finding) => ({ ...finding, path: "object" }));
}
