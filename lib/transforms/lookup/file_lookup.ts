/** `lookup` in a file, whose table is kept in memory. */
import { Semaphore } from "../../base/concurrency.ts";
import { formatValue } from "../../base/config/mod.ts";
import { STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import {
  cachedByShape,
  NO_SHAPE,
  NULL_ROWS,
  RecordError,
  type Shape,
  withoutFields,
} from "../../model/record/mod.ts";
import { type FileState, isSameState, OpenFile, readState } from "../../formats/files/open_file.ts";
import { isLasting } from "../../formats/files/real_path.ts";
import { FileError } from "../../formats/file_text.ts";
import { extensionOf } from "../../formats/formats.ts";
import { noticesFor } from "../../formats/read_options.ts";
import { Slices } from "../../steps/in_slices.ts";
import { fieldPath } from "../../steps/options/field_paths.ts";
import { evaluateParts, type RecordKey } from "../../steps/options/record_key.ts";
import {
  type PassStep,
  PermanentError,
  type Step,
  StepUnavailableError,
  type TransformContext,
} from "../../steps/step.ts";
import { evaluating, transformEach } from "../transform_each.ts";
import { toKey } from "./lookup_key.ts";
import { LookupTable } from "./lookup_table.ts";
import type { Options } from "./options.ts";
import { withRow } from "./with_row.ts";

export type FileOptions = Options & {
  readonly file: string;
  readonly column: readonly string[];
  readonly key: RecordKey;
};

export function lookUpInFile(
  options: FileOptions,
  context: TransformContext,
): PassStep & Required<Pick<Step, "probe">> {
  const { file, column: columns, missing } = options;
  const table = new CurrentTable(options, context);
  const into = fieldPath(options.into);
  let shapes = shapesFor(into, undefined);
  const step = transformEach(
    context,
    evaluating((record, _, values) => {
      const parts = evaluateParts(options.key, columns.length, values);
      const key = toKey(parts);
      const [row, other] = key && table.current?.find(key) || [];
      if (other !== undefined) {
        throw new RecordError(
          `${file} has several rows whose ${describeKey(columns, parts)}; remove all but one, or ` +
            "add a column to the key",
        );
      }
      if (row === undefined && missing === "dead_letter") {
        throw new RecordError(
          `${file} has no row whose ${
            describeKey(columns, parts)
          }; add one, or set missing to null`,
        );
      }
      const nullRow = missing === "dead_letter" ? undefined : table.current?.nullRow;
      if (nullRow !== shapes.nullRow) shapes = shapesFor(into, nullRow);
      const output = withRow(record, into, row ?? "null");
      output.adoptShape(shapes.after(record.shape));
      return [output];
    }),
    (_, signal, pass) => table.use(signal, pass),
  );
  return {
    ...step,
    probe: (signal) => table.use(signal, () => Promise.resolve()),
    close: () => table.close(),
  };
}

function describeKey(columns: readonly string[], parts: ReturnType<typeof evaluateParts>): string {
  return columns.map((name, i) => `${name} is ${formatValue(toKey([parts[i]])?.[0]?.text ?? null)}`)
    .join(" and ");
}

type OutputShapes = {
  readonly nullRow: string | undefined;
  readonly after: (shape: Shape | undefined) => Shape | undefined;
};

/** With `nullRow`, a later `flatten` gives null for each column after a miss. */
function shapesFor(into: string, nullRow: string | undefined): OutputShapes {
  const untyped = cachedByShape((shape) => withoutFields(shape, [into]));
  if (nullRow === undefined) return { nullRow, after: (shape) => shape && untyped(shape) };
  const withNullRow = cachedByShape((shape): Shape => ({
    ...untyped(shape),
    [NULL_ROWS]: new Map(shape[NULL_ROWS]).set(into, nullRow),
  }));
  return { nullRow, after: (shape) => withNullRow(shape ?? NO_SHAPE) };
}

/** Calls take turns, so that the old table can be freed before the new one is read. */
class CurrentTable {
  current: LookupTable | undefined;
  #state: FileState | undefined;
  #isClosed = false;
  /** What an earlier table had. The process may not have returned it to the system. */
  readonly #granted: { bytes: number };
  readonly #turn = new Semaphore(1);

  constructor(private readonly options: FileOptions, private readonly context: TransformContext) {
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
    this.current = undefined;
    this.#state = undefined;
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
        slices: new Slices(this.context),
        freeMemoryBytes,
        grantedBytes: this.#granted.bytes,
        notices: noticesFor(status, name),
      });
      this.#granted.bytes = Math.max(this.#granted.bytes, table.takenBytes);
      this.current = table;
      this.#state = state;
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
