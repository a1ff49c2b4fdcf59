/** A sink that collects records over many calls, and writes them as whole objects or files. */
import { Semaphore } from "../../base/concurrency.ts";
import { type Millis, STEP_LIMITS } from "../../base/mod.ts";
import { CellRows, type RecordList, type Shape } from "../../model/record/mod.ts";
import { inSlices } from "../../steps/in_slices.ts";
import {
  type DeclaredTables,
  DONE,
  type JobOutput,
  type LoadPlan,
  PermanentError,
  rejected,
  type SinkMethods,
  type Step,
  type StepContext,
  type StepResult,
  StepUnavailableError,
  type TablePlan,
} from "../../steps/step.ts";
import type { SinkRules } from "../../steps/plan/facts.ts";
import { shapeOfPlan } from "../../steps/plan/plan.ts";
import { planFiles } from "../../steps/plan/plan_files.ts";
import { WriteError } from "../../steps/write_records.ts";
import { listNames } from "../known_names.ts";
import type { Content } from "./content.ts";
import type { Encoders, ReadFile } from "./encoders.ts";
import type { FileLayout, Placed } from "./file_layout.ts";
import { countLineBytes, type OpenObject, OpenObjects } from "./open_objects.ts";
import { type Put, Round } from "./round.ts";

export interface ObjectStore {
  /** Throws StepUnavailableError, or WriteError if the records with this target are at fault. */
  check(target: string, signal: AbortSignal): Promise<void>;
  /** `state` is the same for all attempts at one object. */
  put(target: string, content: Content, state: PutState, signal: AbortSignal): Promise<void>;
  /**
   * Calls `read` with the first file that a sink has written into a data set, if there is one. Readers take their
   * types from it. `dataSet`: a target without the values of its partitions.
   */
  readFirst?(dataSet: string, signal: AbortSignal, read: ReadFile): Promise<void>;
  /** The bytes that the target has; undefined if the store cannot tell. */
  sizeOf(target: string, signal: AbortSignal): Promise<number | undefined>;
  /** Lists the files in a folder, and in its folders down to `depth`. Their names start with `folder`. */
  list?(folder: string, depth: number, signal: AbortSignal): Promise<readonly string[]>;
  /** Removes a file that `list` has returned. */
  remove?(name: string, signal: AbortSignal): Promise<void>;
  close?(): void;
}

/** `name`: that of an earlier attempt, whose outcome is unknown. */
export type PutState = { name?: string };

/** Prepares an object that is visible only after the job has succeeded. It can free each part of `bytes`. */
export type Stage = (target: string, bytes: AsyncIterable<Uint8Array>) => Promise<Staged>;
export type Staged = { commit(): Promise<void>; discard(): Promise<void> };

export type ObjectSinkOptions = {
  readonly layout: FileLayout;
  readonly encoders: Encoders;
  readonly store: ObjectStore;
  readonly rules: SinkRules;
  readonly maxBytes: number;
  readonly everyMs: Millis;
  /** Set for one object per target, at the end of a job. */
  readonly stage?: Stage | undefined;
};

/** A shorter run of cells saves little. */
const MIN_RUN_ROWS = 8;
const NEVER_ABORTED: AbortSignal = new AbortController().signal;

/** It outlives the instances of its step: `update` gives it the newest options. */
class ObjectSink implements JobOutput {
  readonly #turn = new Semaphore(1);
  /** The one that is being written, and the next. */
  readonly #rounds: Round[] = [];
  /** In place of rounds, with `stage`. */
  readonly #ofJob: OpenObjects | undefined;
  /** The staged objects, by target. */
  readonly #staged = new Map<string, Staged>();
  readonly #committed = new Set<string>();
  /** With `stage`: the targets that are written also without records. */
  readonly #expected = new Map<string, Shape | undefined>();
  #tables: DeclaredTables["tables"] = [];
  /** The earlier files that the commit removes. */
  #stale: readonly string[] = [];
  #wake = () => {};

  constructor(private options: ObjectSinkOptions, private readonly context: StepContext) {
    if (options.stage === undefined) return;
    this.#ofJob = new OpenObjects(context.spoolDir);
    if (context.ending) context.ending.output = this;
  }

  update(options: ObjectSinkOptions): this {
    if (options === this.options) return this;
    this.options.store.close?.();
    this.options = { ...options, encoders: this.options.encoders };
    return this;
  }

  call(records: RecordList, signal: AbortSignal): ReturnType<Step["call"]> {
    return this.#turn.run(async () => {
      const { options: { layout, encoders, store }, context } = this;
      await encoders.load();
      const found = await inSlices(context, layout.place(records, context));
      try {
        this.#throwIfFailing();
        if (records.length === 0) await store.check(layout.anyTarget, signal);
        await this.#addAll(found, signal);
        return found.results as StepResult[];
      } catch (error) {
        const Kind = error instanceof PermanentError ? PermanentError : StepUnavailableError;
        throw Object.assign(new Kind((error as Error).message, found.results), { cause: error });
      } finally {
        encoders.report(context.status);
      }
    });
  }

  plan(input: DeclaredTables, signal: AbortSignal): Promise<LoadPlan> {
    const { layout, store, rules } = this.options;
    this.#tables = input.tables;
    const check = (target: string) => this.#ofJob && store.check(target, signal);
    return planFiles(
      input,
      layout.targetsOf(input.tables),
      rules,
      check,
      (target) => store.sizeOf(target, signal),
    );
  }

  expect(tables: readonly TablePlan[]): Promise<void> {
    for (const table of this.#ofJob === undefined ? [] : tables) {
      if (!this.#expected.has(table.name)) this.#expected.set(table.name, shapeOfPlan(table));
    }
    return Promise.resolve();
  }

  retire(): void {
    for (const round of this.#rounds) round.retire();
    void Promise.all(this.#rounds.map(({ ended }) => ended)).then(() =>
      this.options.store.close?.()
    );
  }

  async prepare(): Promise<void> {
    const { options: { layout: { fixed }, stage, encoders } } = this;
    const objects = this.#ofJob as OpenObjects;
    const expected = this.#expected;
    if (fixed !== undefined && !expected.has(fixed)) expected.set(fixed, undefined);
    await encoders.load();
    for (const [target, shape] of expected) {
      if (!objects.byKey.has(target)) objects.byKey.set(target, this.#open(target, shape, ""));
    }
    for (const object of objects.byKey.values()) {
      if (object.bytes === 0 && !expected.has(object.target)) continue;
      this.#staged.set(
        object.target,
        await (stage as Stage)(object.target, objects.encode(object)),
      );
    }
    const { layout, rules, store } = this.options;
    const partitions = rules.mode === "replace" ? layout.findStale(this.#tables) : undefined;
    this.#stale = await partitions?.find(
      new Set(this.#staged.keys()),
      async (...it) => await store.list?.(...it, NEVER_ABORTED) ?? [],
    ) ?? [];
  }

  async commit(): Promise<void> {
    for (const [target, staged] of this.#staged) {
      await staged.commit();
      this.#committed.add(target);
    }
    for (const name of this.#stale) await this.options.store.remove?.(name, NEVER_ABORTED);
    if (this.#stale.length === 0) return;
    const text = `removed the files of partitions without records: ${listNames(this.#stale)}`;
    this.context.status.report({ kind: "note", text });
  }

  get filledTargets(): string[] {
    return [...this.#ofJob?.byKey.values() ?? []].flatMap((it) => it.bytes > 0 ? it.target : []);
  }

  get unwrittenTargets(): string[] {
    return this.filledTargets.filter((it) => !this.#committed.has(it));
  }

  async close(): Promise<void> {
    for (const staged of this.#staged.values()) await staged.discard();
    await this.#ofJob?.close();
    this.options.store.close?.();
  }

  async #addAll(placed: Placed, signal: AbortSignal): Promise<void> {
    const { records, targetAt, pathTypesAt, results } = placed;
    const { encoders, store, maxBytes } = this.options;
    const refused = new Map<string, StepResult>();
    // Cells are asked for again from this position on. The pause doubles while their runs are short.
    let cellsFrom = 0;
    let pause = 1;
    let targetEnd = 0;
    if (this.#ofJob) await this.#save(this.#ofJob);
    for (let index = 0; index < records.length;) {
      if (results[index] !== undefined) {
        index++;
        continue;
      }
      const round = this.#ofJob ? undefined : this.#openRound ?? await this.#startRound(signal);
      const objects = round?.objects ?? this.#ofJob as OpenObjects;
      const record = records.at(index);
      const target = targetAt(index);
      const pathTypes = pathTypesAt(index);
      const key = round ? pathTypes + encoders.keyOf(target, record.shape) : target;
      const object = objects.byKey.get(key);
      // A round can end during any pause.
      if (round?.isOpen === false) continue;
      if (refused.has(target)) results[index] = refused.get(target);
      else if (object !== undefined && object.bytes > 0 && index >= cellsFrom) {
        if (targetEnd <= index) targetEnd = findTargetEnd(placed, index);
        const count = this.#addCells(records, [index, targetEnd], objects, object);
        results.fill(round?.result ?? DONE, index, index += count ?? 0);
        pause = (count ?? 0) < MIN_RUN_ROWS ? 2 * pause : 1;
        cellsFrom = count === undefined ? targetEnd : index + pause;
      } else if (object !== undefined) {
        const line = encoders.toLine(object.encoder, record, this.context.status);
        if (typeof line === "string" || line instanceof Uint8Array) objects.add(object, line);
        results[index] = typeof line === "object" && "kind" in line ? line : round?.result ?? DONE;
        if (round && object.bytes * (object.ratio ?? 1) >= maxBytes) {
          await this.#check(round, object);
        }
      } else {
        if (round && objects.byKey.size >= STEP_LIMITS.openObjects) this.#overflow(round);
        try {
          await store.check(target, signal);
          if (round) {
            await encoders.follow(
              target,
              record.shape,
              async (it, read) => await store.readFirst?.(it, signal, read),
            );
          }
          if (round === this.#openRound) {
            objects.byKey.set(key, this.#open(target, record.shape, pathTypes));
          }
        } catch (error) {
          if (!(error instanceof WriteError)) throw error;
          refused.set(target, rejected(error.message));
        }
        continue;
      }
    }
    const round = this.#openRound;
    // Without room on the disk, the objects are smaller.
    await round?.objects.save().catch(() => round.flush());
  }

  /** Adds records while they are cells. Returns their number; undefined if the object refuses them. */
  #addCells(
    records: RecordList,
    [start, end]: readonly [number, number],
    objects: OpenObjects,
    object: OpenObject,
  ): number | undefined {
    if (object.encoder.acceptCells === undefined) return undefined;
    using rows = CellRows.borrow();
    const count = records.readCells(start, end, rows);
    if (count === 0) return 0;
    // The object of a job has no limit, so its size need not be exact.
    const bytes = this.#ofJob ? count + rows.size : countLineBytes(rows);
    // The record that fills an object is found one by one.
    const fills = (object.bytes + bytes) * (object.ratio ?? 1) >= this.options.maxBytes;
    if ((fills && !this.#ofJob) || !object.encoder.acceptCells(rows)) return undefined;
    objects.addCells(object, rows, bytes);
    return count;
  }

  async #save(objects: OpenObjects): Promise<void> {
    await objects.save().catch(({ message }: Error) => {
      throw new StepUnavailableError(message);
    });
  }

  #open(target: string, shape: Shape | undefined, pathTypes: string): OpenObject {
    const { encoders } = this.options;
    const encoder = encoders.get(target, shape);
    const onEncode = (): void => encoders.checkTypes(encoder, target, this.context.status);
    return { target, encoder, pathTypes, onEncode, bytes: 0, ratio: undefined, texts: [] };
  }

  /** Ends the round if the object is full also after encoding. */
  async #check(round: Round, object: OpenObject): Promise<void> {
    object.ratio ??= await round.objects.measure(object).catch(() => 1);
    if (object.bytes * object.ratio >= this.options.maxBytes) round.flush();
  }

  #overflow(round: Round): void {
    round.flush();
    this.context.status.report({
      kind: "warning",
      code: "target_layout",
      key: "objects",
      text:
        `records go to more than ${STEP_LIMITS.openObjects} places at a time, so the objects are ` +
        "small; if that is not meant, use a value with fewer variants",
    });
  }

  get #openRound(): Round | undefined {
    const last = this.#rounds[this.#rounds.length - 1];
    return last?.isOpen ? last : undefined;
  }

  async #startRound(signal: AbortSignal): Promise<Round> {
    const wake = () => this.#wake();
    signal.addEventListener("abort", wake);
    try {
      while (this.#rounds.length >= 2) {
        signal.throwIfAborted();
        this.#throwIfFailing();
        await new Promise<void>((resolve) => this.#wake = resolve);
      }
    } finally {
      signal.removeEventListener("abort", wake);
    }
    const putterOf = (target: string): Put => {
      const state: PutState = {};
      return (content, signal) => this.options.store.put(target, content, state, signal);
    };
    const round = new Round({
      ...{ context: this.context, everyMs: this.options.everyMs, putterOf, onFailure: wake },
      after: this.#rounds.at(-1)?.ended,
    });
    this.#rounds.push(round);
    void round.ended.then(() => this.#rounds.shift()).then(wake);
    return round;
  }

  #throwIfFailing(): void {
    const error = this.#rounds[0]?.error;
    if (error !== undefined) throw error;
  }
}

/** Returns the position after the records from `start` on that have the same target, and no result yet. */
function findTargetEnd({ records, targetAt, results }: Placed, start: number): number {
  const target = targetAt(start);
  let end = start;
  while (end < records.length && results[end] === undefined && targetAt(end) === target) end++;
  return end;
}

export function objectStep(
  options: ObjectSinkOptions,
  context: StepContext,
): Step & SinkMethods<"target"> {
  const sink = context.keep("objects", () => new ObjectSink(options, context)).update(options);
  return {
    call: (records, signal) => sink.call(records, signal),
    plan: (input, signal) => sink.plan(input, signal),
    expect: (tables) => sink.expect(tables),
    measure: (name, signal) => options.store.sizeOf(name, signal),
    listTargets: (signal) =>
      options.layout.listTargets(async (...it) => await options.store.list?.(...it, signal) ?? []),
    retire: () => sink.retire(),
  };
}
