import { Buffer } from "node:buffer";
import * as z from "zod";
import { Semaphore } from "../../base/concurrency.ts";
import { formatValue } from "../../base/config/mod.ts";
import type { RecordList } from "../../model/record/mod.ts";
import { writeStandardOutput } from "../../base/telemetry/mod.ts";
import { sink } from "../../steps/define_step.ts";
import { COMPRESSIONS } from "../../formats/compression.ts";
import { CsvOutput } from "../../formats/csv/csv_output.ts";
import { hasColumns, OUTPUT_NAMES, outputOf } from "../../formats/formats.ts";
import { outerCompression } from "../../formats/output.ts";
import { inSlices } from "../../steps/in_slices.ts";
import { Encoders } from "../../formats/objects/encoders.ts";
import { FileLayout } from "../../formats/objects/file_layout.ts";
import { objectStep, type Stage } from "../../formats/objects/object_sink.ts";
import { checkOutput, OUTPUT_OPTIONS } from "../../steps/options/output_options.ts";
import { parseTemplate } from "../../steps/options/template.ts";
import {
  type DeclaredTables,
  type LoadPlan,
  PermanentError,
  rejected,
  type Step,
  type StepContext,
  type StepResult,
  StepUnavailableError,
  type TablePlan,
} from "../../steps/step.ts";
import { fileRules } from "../../steps/options/job_target.ts";
import { shapeOfPlan } from "../../steps/plan/plan.ts";
import { planFiles } from "../../steps/plan/plan_files.ts";
import { watchWrite, withTimeLimit } from "../../steps/time_limit.ts";
import { toLine, toLines } from "../../steps/lines.ts";

const OPTIONS = z.strictObject({
  format: z.enum(OUTPUT_NAMES).default("jsonl").meta({
    description: "See [formats](../formats.md#writing)",
  }),
  ...OUTPUT_OPTIONS,
});

type Options = z.output<typeof OPTIONS>;

const LIST_NEEDS_JOB = "a JSON list needs the end of a job; use once, or format: jsonl";

export const STDOUT = sink({
  name: "stdout",
  summary: "Prints records on the standard output of the node that delivers them",
  details:
    `Every payload is a line. The log of the node goes to the same place. While the output is not read, the stage waits.

CSV has one header. Without \`columns\`, it has the fields of the first batch, and a later record with another field becomes
a dead letter. Parquet, \`json\` and compression are for [\`once\`](../once.md); the first two are printed when the job has finished.`,
  example: "stdout: {}",
  options: OPTIONS,
  check: (written) => checkOutput(written, written.format ?? "jsonl"),
  whyJobOnly: ({ format }) => format === "json" ? LIST_NEEDS_JOB : undefined,
  target: { isStandardOutput: true, showsRecords: true },
  create(options, context) {
    const output = outputOf(options.format);
    if (context.mode.job === undefined && (output.isBinary || outerCompression(options))) {
      throw new PermanentError("the log of a node would damage binary output; use once, or a file");
    }
    const isList = options.format === "json";
    if (isList && context.mode.job === undefined) throw new PermanentError(LIST_NEEDS_JOB);
    if (!output.isBinary && !isList) {
      return context.keep("printer", () => new Printer(options, context));
    }
    const columns = hasColumns(options.format);
    const done = () => Promise.resolve();
    const stage: Stage = async (_, parts) => {
      for await (const bytes of parts) {
        await writeStandardOutput(bytes, new AbortController().signal).catch(explain);
      }
      return { commit: done, discard: done };
    };
    return objectStep({
      layout: new FileLayout({ target: parseTemplate(""), kind: "prefix", hasColumns: columns }),
      stage,
      rules: fileRules({}, columns),
      encoders: new Encoders(output, options, toLine),
      store: { check: done, put: done, sizeOf: () => Promise.resolve(undefined) },
      ...{ maxBytes: Infinity, everyMs: Infinity },
    }, context);
  },
});

type Text = { readonly lines: Uint8Array; readonly results: readonly StepResult[] };

class Printer implements Step {
  readonly #csv: CsvOutput | undefined;
  readonly #turn = new Semaphore(1);
  /** That was printed. */
  #header: readonly string[] | undefined;

  constructor(private readonly options: Options, private readonly context: StepContext) {
    this.#csv = options.format === "csv" ? new CsvOutput(options) : undefined;
  }

  call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    return this.#turn.run(async () => {
      const { lines, results } = this.#csv
        ? await this.#toRows(this.#csv, records)
        : toLines(records, this.context.status);
      await this.#print(lines, signal);
      return results;
    });
  }

  plan(input: DeclaredTables): Promise<LoadPlan> {
    const targets = new Map([["", input.tables[0]]]);
    return planFiles(input, targets, fileRules({}, this.#csv !== undefined));
  }

  /** A table without rows still has a header. */
  expect([table]: readonly TablePlan[]): Promise<void> {
    const { options, context: { ending } } = this;
    const csv = this.#csv;
    const columns = options.columns ??
      (table && shapeOfPlan(table))?.fields.map(({ name }) => name) ?? [];
    const done = () => Promise.resolve();
    if (csv === undefined || columns.length === 0) return done();
    const commit = async () => {
      if (this.#header !== undefined) return;
      await this.#print(Buffer.from(csv.headerOf(columns)), new AbortController().signal);
    };
    if (ending) ending.output = { prepare: done, commit, close: done };
    return done();
  }

  async #print(lines: Uint8Array, signal: AbortSignal): Promise<void> {
    const packed = outerCompression(this.options);
    const bytes = packed && lines.length > 0 ? await COMPRESSIONS[packed].pack(lines) : lines;
    // A write cannot be withdrawn, so a retry after a time limit would repeat its lines.
    const limit = { waitsFor: "the reader of standard output", signal, limitMs: Infinity };
    await withTimeLimit(
      this.context,
      limit,
      (it) => watchWrite(this.context.status, it, writeStandardOutput(bytes, it)).catch(explain),
    );
  }

  async #toRows(csv: CsvOutput, records: RecordList): Promise<Text> {
    const header = this.#header;
    const { columns, rows, results } = await inSlices(this.context, csv.toRows(records, header));
    csv.missing.report(this.context.status);
    if (header === undefined && rows.length > 0) {
      this.#header = columns;
      return { lines: Buffer.concat([Buffer.from(csv.headerOf(columns)), rows]), results };
    }
    if (header === undefined || columns.length === header.length) {
      return { lines: rows, results };
    }
    const known = new Set(header);
    const checked = Array.from(records, (record, i) => {
      const name = results[i]?.kind === "done"
        ? record.object.names.find((it) => !known.has(it))
        : undefined;
      return name === undefined ? results[i] as StepResult : rejected(
        `the field ${formatValue(name)} is not in the header that was printed; set columns`,
        [["columns"]],
      );
    });
    const fitting = records.pick([...checked.keys()].filter((i) => checked[i]?.kind === "done"));
    return { lines: (await this.#toRows(csv, fitting)).lines, results: checked };
  }
}

function explain(error: Error): never {
  if (error instanceof Deno.errors.BrokenPipe) {
    throw new PermanentError(`standard output is closed: ${error.message}`);
  }
  throw new StepUnavailableError(`cannot write to standard output: ${error.message}`);
}
