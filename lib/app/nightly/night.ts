/** What the jobs of one run share: the list of loads, where it is kept, and their results. */
import { Semaphore } from "../../base/concurrency.ts";
import { createProblem, messageOf, type Problem, type ProblemCode } from "../../base/mod.ts";
import type { CompiledPipeline } from "../../model/manifest/mod.ts";
import {
  type Existing,
  loadIdOf,
  type LoadResult,
  type LoadTable,
  type NightRules,
  PermanentError,
} from "../../steps/mod.ts";
import type { JobOptions, JobResult, UseSink } from "../jobs/mod.ts";
import type { LoadList } from "./load_list.ts";
import { type EarlierState, type NightState, type Route, writeNightState } from "./night_state.ts";

/** The dead letters that the file had before this run. */
export type Rejects = {
  /** Returns the metadata `load` of each. */
  readStamps(): Promise<readonly (string | undefined)[]>;
  remove(isRemoved: (index: number) => boolean): Promise<void>;
};

export type IncrementalRunOptions = {
  readonly dataDir: string;
  readonly route: Route;
  /** Throws FatalError if the directory has continued another copy. */
  readonly checkRoute: (earlier: Route) => void;
  /** The same for all runs of this command on this machine. With it, a new directory finds the list of its files. */
  readonly command: string;
  /** See `ListOptions.target`. */
  readonly target: string;
  readonly rules: NightRules;
  readonly readsFiles: boolean;
  readonly isFromStart: boolean;
  readonly rejects: Rejects | undefined;
  /** Returns the pipeline of one table. */
  readonly compileFor: (existing: Existing) => Promise<readonly CompiledPipeline[]>;
  /** The pipeline as `once` runs it, and as 0.6.0 has stored it. */
  readonly compilePrinted: () => Promise<readonly CompiledPipeline[]>;
};

/** So many characters of a digest tell the files of one list apart. */
const DIGEST_CHARS = 12;

export class IncrementalRun {
  /** The sink of the first job. */
  useSink!: UseSink;
  list!: LoadList;
  /** Whether the target keeps the list. Otherwise the data directory does. */
  isInTarget = false;
  /** Whether a plan has passed. Before that, nothing is stored. */
  isStarted = false;
  readonly results: Map<string, LoadResult> = new Map();
  /** By their text. */
  readonly errors: Map<string, Problem> = new Map();
  /** The jobs beside the first one. */
  readonly jobs: Promise<JobResult>[] = [];
  readonly #saving = new Semaphore(1);
  #files: NightState["files"];
  #deadCount: number;
  #savedState: string;

  constructor(
    readonly options: IncrementalRunOptions,
    readonly job: JobOptions,
    readonly state: NightState | EarlierState | undefined,
  ) {
    this.#files = state?.v === 2 && !options.isFromStart ? state.files : [];
    this.#deadCount = state?.v === 2 ? state.deadCount : 0;
    this.#savedState = JSON.stringify(state);
  }

  get isDryRun(): boolean {
    return this.job.input.kind === "dry_run";
  }

  get lastFiles(): NightState["files"] {
    return this.#files;
  }

  warn(code: ProblemCode, text: string): void {
    this.job.listener.onWarning(createProblem(code, { text }));
  }

  addError(text: string, code: ProblemCode = "job_failed"): void {
    this.errors.set(text, createProblem(code, { text }));
  }

  /** Returns undefined if the target is no database. */
  withTable<T>(task: (table: LoadTable) => Promise<T>): Promise<T | undefined> {
    return this.useSink((sink, signal) => sink.withLoads(task, signal));
  }

  /** Call it when a plan has passed, before its entries are put. A role that may create no table keeps working. */
  async start(): Promise<void> {
    if (this.isStarted) return;
    const wasInTarget = this.isInTarget;
    const create = (table: LoadTable): Promise<boolean> =>
      table.create().then(() => true, (error: unknown) => {
        if (wasInTarget || !(error instanceof PermanentError)) throw error;
        this.warn(
          "repeats_possible",
          `the list of loads is kept in ${this.options.dataDir}, so a restore of the target is not ` +
            `noticed, and a run that is killed can repeat rows without a key: ${error.message}`,
        );
        return false;
      });
    this.isInTarget = await this.withTable(create) ?? false;
    this.isStarted = true;
  }

  /** Throws FatalError, and the errors of the sink. */
  save(): Promise<void> {
    return this.#saving.run(async () => {
      const { list } = this;
      if (!this.isInTarget) list.markSaved();
      else if (!list.isSaved) {
        await this.withTable(async (table) => {
          let confirm = (): void => {};
          await table.transaction(async (session) => void (confirm = await list.write(session)));
          confirm();
        });
      }
      await this.#saveState();
    });
  }

  /** Call it when dead letters are in their file, before the list passes their rows. Throws FatalError. */
  async countDeadLetters(count: number): Promise<void> {
    if (!this.isInTarget || !this.isStarted) return;
    const rows = this.#deadCount += count;
    await this.#saving.run(() => this.#saveState());
    this.list.put({ kind: "rejects", id: loadIdOf("rejects", ""), name: "", rows });
  }

  /** Warns if the list counts more dead letters than the directory. */
  checkDeadLetters(): void {
    const lostCount = (this.list.ofKind("rejects")[0]?.rows ?? 0) - this.#deadCount;
    if (lostCount <= 0) return;
    this.#deadCount += lostCount;
    this.warn(
      "input_missed",
      `${this.options.dataDir} was restored or is new, and lacks dead letters of earlier runs: ${lostCount}; ` +
        "unless they were replayed, or are in another file, add --from-start to get their rows",
    );
  }

  /** A list in the target has all rows already. */
  reportUnsaved(error: unknown): void {
    const text = `the end of this run is not noted: ${messageOf(error)}`;
    if (this.isInTarget) this.warn("check_unavailable", text);
    else this.addError(text);
  }

  /** Call it at the end of a run that has compared the files with the list. */
  noteFiles(): void {
    const loads = this.isInTarget ? this.list.ofKind("file").filter(({ rows }) => rows > 0) : [];
    this.#files = loads.sort((a, b) => a.order - b.order).flatMap(({ name, digest }) =>
      digest ? [[name, digest.slice(0, DIGEST_CHARS)] as const] : []
    );
  }

  async #saveState(): Promise<void> {
    const { options: { dataDir, route }, list } = this;
    const loads = this.isInTarget ? undefined : list.all();
    const replays = Object.fromEntries(
      list.all().flatMap((it) => it.replays ? [[it.id, it.replays]] : []),
    );
    const state = {
      ...route,
      v: 2 as const,
      list: list.options.id,
      loads,
      files: this.#files,
      replays,
      deadCount: this.#deadCount,
    };
    const text = JSON.stringify(state);
    if (text !== this.#savedState) await writeNightState(dataDir, state);
    this.#savedState = text;
  }
}
