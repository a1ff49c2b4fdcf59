import * as z from "zod";
import { Semaphore } from "../../base/concurrency.ts";
import { STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { formatValue } from "../../base/config/mod.ts";
import { transform } from "../define_step.ts";
import { extensionOf } from "../formats/formats.ts";
import { noticesFor } from "../formats/read_options.ts";
import { FileError } from "../formats/file_text.ts";
import { toKey } from "./lookup/lookup_key.ts";
import { LookupTable } from "./lookup/lookup_table.ts";
import { type FileState, isSameState, OpenFile, readState } from "../files/open_file.ts";
import { isLasting } from "../files/real_path.ts";
import * as scan from "../../model/record/mod.ts";
import { checkPath, fieldPath } from "../options/field_paths.ts";
import { checkCsvOptions, formatOptions, newerFormat } from "../options/format_options.ts";
import { checkRecordKey, itemsOf, newerKeyValues, recordKey } from "../options/record_key.ts";
import { field } from "../options/schema.ts";
import { RecordError, withoutFields } from "../../model/record/mod.ts";
import {
  type Feature,
  type Finding,
  PermanentError,
  StepUnavailableError,
  type TransformContext,
  type Written,
} from "../step.ts";
import { reshapeEach } from "./transform_each.ts";

const OPTIONS = z.strictObject({
  file: z.string().min(1).meta({ description: "Path of the table" }),
  column: z.union([z.string().min(1), z.array(z.string().min(1).meta({ since: 4 })).min(1)], {
    error: "must be the name of a column, or a list of names",
  }).transform((written) => namesOf(written) ?? [written as string])
    .meta({ description: "Column of the table that has the keys, or a list of columns" }),
  key: recordKey().meta({
    description: "Expression for the key of a record, or a list with one for each column",
  }),
  into: field().meta({ description: "Field that gets the row, as an object" }),
  missing: z.union([z.enum(["dead_letter", "null"]), z.null()], {
    error: "must be dead_letter or null",
  }).default("dead_letter").meta({ description: "Result if no row has the key" }),
  ...formatOptions({ skipRows: 4, delimiter: 4, columns: 4, header: 4 }),
});

type Options = z.output<typeof OPTIONS>;

export const LOOKUP = transform({
  name: "lookup",
  since: 3,
  summary: "Adds the row of a CSV, JSON or Parquet file that has the record's key",
  details:
    `The file is read as by the [file source](file.md#formats), so values from CSV are strings. Two strings are
compared as text. A number is compared by value: 1.5 finds \`1.50\` and 7 finds \`7\`, but not \`007\`. If several
rows have the same key, the last is used, with a warning.

For several columns, write two lists: \`column: [country, zip]\` and \`key: [record.json.country, record.json.zip]\`.
In a JSON table, a column can be a path such as \`address.zip\`.

The table is kept in memory, where it takes about the size of its CSV file plus 20 bytes per row. When the file
changes, it is read again before the next batch. Replace it by renaming a new file to its name: a file that is
written in place counts as complete after ${STEP_LIMITS.lookupRestMs} ms without a change. While the file is missing, is empty, has an
invalid row or does not fit in the node's memory, the stage is blocked. In a cluster, every node that runs the
pipeline needs the file.`,
  example: `lookup:
  file: countries.csv
  column: code
  key: record.json.country
  into: country_info`,
  options: OPTIONS,
  newerValues: findNewerValues,
  check: (written) => [
    ...checkRecordKey(written.key),
    ...checkColumns(written),
    ...checkPath("into", written.into),
    ...checkCsvOptions(written),
  ],
  files: { inputPath: (config) => config.get("file") },
  create: (options, context) => {
    const { file, column: columns, key: { evaluate, itemCount }, missing } = options;
    const table = new CurrentTable(options, context);
    const into = fieldPath(options.into);
    const isList = columns.length > 1 || itemCount === 1;
    const reshape: scan.Reshape = (shape) => withoutFields(shape, [into]);
    const step = reshapeEach(context, reshape, (record, _, values) => {
      const json = evaluate(values);
      const parts = isList ? scan.itemsOf(json)?.map(({ text }) => text) : [json];
      if (parts?.length !== columns.length) {
        throw new RecordError(`the key ${json} must be a list with ${columns.length} values`);
      }
      const key = toKey(parts);
      const row = key && table.current?.find(key);
      if (row === undefined && missing === "dead_letter") {
        const wanted = columns.map((name, i) =>
          `${name} is ${formatValue(toKey([parts[i]])?.[0]?.text ?? null)}`
        );
        throw new RecordError(
          `${file} has no row whose ${wanted.join(" and ")}; add one, or set missing to null`,
        );
      }
      const { object } = record;
      if (object.set(into, row ?? "null")) return [record.withPayload(object)];
      throw new RecordError(`cannot set ${into}: a part of the path is not a JSON object`);
    }, (_, signal, pass) => table.use(signal, pass));
    return {
      ...step,
      probe: (signal) => table.use(signal, () => Promise.resolve()),
      close: () => table.close(),
    };
  },
});

/** Undefined unless `column` is a list of names. */
function namesOf(column: unknown): readonly string[] | undefined {
  const items = itemsOf(column);
  return items?.length && items.every((item) => typeof item === "string") ? items : undefined;
}

function findNewerValues({ key, column, format }: Written): Feature[] {
  const names = [
    ...namesOf(column) ? ["column as a list"] : [],
    ...typeof format === "string" && !/^(json|[ct]sv)$/.test(format) ? [`format: ${format}`] : [],
  ];
  return [
    ...newerKeyValues(key),
    ...newerFormat({ format }, 4),
    ...names.map((name) => ({ name, since: 4 })),
  ];
}

function checkColumns({ key, column }: Written): Finding[] {
  // A reference is not known yet, and a single expression can return a list.
  const isReference = typeof column === "object" && !Array.isArray(column);
  const [keyCount, columnCount] = [itemsOf(key)?.length, namesOf(column)?.length ?? 1];
  if (isReference || keyCount === undefined || keyCount === columnCount) return [];
  const message = `has ${keyCount} and column has ${columnCount} items; give one expression for ` +
    "each column";
  return [{ severity: "error", path: "key", message }];
}

/** Calls take turns, so that the old table can be freed before the new one is read. */
class CurrentTable {
  current: LookupTable | undefined;
  #state: FileState | undefined;
  #isClosed = false;
  /** What an earlier table had. The process may not have returned it to the system. */
  readonly #granted: { bytes: number };
  readonly #turn = new Semaphore(1);

  constructor(private readonly options: Options, private readonly context: TransformContext) {
    this.#granted = context.keep("granted memory", () => ({ bytes: STEP_LIMITS.lookupBytesMin }));
  }

  /** Runs `task` with the table that the file has now. Throws StepUnavailableError. */
  use<T>(signal: AbortSignal, task: () => Promise<T>): Promise<T> {
    return this.#turn.run(async () => {
      try {
        while (!await this.#isCurrent()) await this.#read(signal);
        return await task();
      } finally {
        if (this.#isClosed) this.#free();
      }
    });
  }

  close(): Promise<void> {
    return this.#turn.run(() => {
      this.#isClosed = true;
      return Promise.resolve(this.#free());
    });
  }

  #free(): void {
    this.current?.free();
    [this.current, this.#state] = [undefined, undefined];
  }

  async #isCurrent(): Promise<boolean> {
    if (this.#state === undefined) return false;
    return isSameState(this.#state, await readState(this.options.file).catch(() => undefined));
  }

  async #read(signal: AbortSignal): Promise<void> {
    const { file: name, column: keyColumns, format } = this.options;
    const { files, clock, timers, status, freeMemoryBytes } = this.context;
    signal.throwIfAborted();
    this.#free();
    const path = await files.resolve(name);
    let file: OpenFile | undefined;
    try {
      file = await OpenFile.open(path);
      if (file === undefined) throw new FileError("does not exist");
      const state = await file.readState();
      const restMs = STEP_LIMITS.lookupRestMs - Math.abs(clock.wall() - state.changedMs);
      if (restMs > 0) await sleep(timers, restMs, signal);
      if (!isSameState(state, await file.readState())) {
        return status.report({
          kind: "wait",
          key: name,
          text: `waiting until ${name} is written completely`,
        });
      }
      const isTsv = format === undefined && extensionOf(name) === "tsv";
      const table = await LookupTable.read(file, {
        ...this.options,
        name,
        format: isTsv ? "tsv" : format,
        keyColumns,
        freeMemoryBytes,
        grantedBytes: this.#granted.bytes,
        notices: noticesFor(status, name),
      });
      this.#granted.bytes = Math.max(this.#granted.bytes, table.takenBytes);
      [this.current, this.#state] = [table, state];
      status.report({
        kind: "warning",
        key: name,
        text: table.warning && `${name}: ${table.warning}`,
      });
      status.report({ kind: "wait", key: name, text: undefined });
    } catch (error) {
      status.report({ kind: "wait", key: name, text: undefined });
      const isPermanent = error instanceof FileError || isLasting(error);
      const Failure = isPermanent ? PermanentError : StepUnavailableError;
      throw new Failure(`${name}: ${(error as Error).message}`);
    } finally {
      file?.release();
    }
  }
}
