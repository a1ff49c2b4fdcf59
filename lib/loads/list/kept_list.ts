/** The list of loads of one source, and the place that keeps it: its target, or the data directory. */

import { Semaphore } from "../../base/concurrency.ts";
import { createProblem, type ProblemCode } from "../../base/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import {
  type Advice,
  adviceOf,
  type Load,
  loadIdOf,
  type LoadJournal,
  type LoadList,
  type LoadTable,
  PermanentError,
  type Storage,
} from "../../steps/mod.ts";
import type { Job } from "../job/job.ts";
import { isDatabase, type LoadedSource } from "../job/loaded_source.ts";
import type { Sinks } from "../sinks/sinks.ts";
import type { EarlierRuns } from "./stored_positions.ts";
import { type ListState, type Route, writeState } from "./state_file.ts";

/** What the data directory says about a list. */
export type ListFacts = {
  readonly dataDir: string;
  readonly statePath: string;
  readonly state: ListState | undefined;
  /** Set if the directory has positions in place of a list. */
  readonly earlier: EarlierRuns | undefined;
  /** The sink that `route` names. */
  readonly sink: Stage | undefined;
  readonly route: Route;
  readonly isFromStart: boolean;
  /** Whether the directory has records of the source, or their numbers, that this run still needs. */
  readonly needsStore: boolean;
};

export type KeptListOptions = ListFacts & {
  readonly source: LoadedSource;
  readonly job: Job;
  readonly sinks: Sinks;
  readonly journal: LoadJournal;
};

/** So many characters of a digest tell the files of one list apart. */
const DIGEST_CHARS = 12;

/** Returns the files that have given rows, as `ListState.files` has them. */
export function listFiles(loads: readonly Load[]): ListState["files"] {
  return loads.filter((it) => it.kind === "file").sort((a, b) => a.order - b.order)
    .flatMap(({ name, digest, rows }) =>
      digest && rows > 0 ? [[name, digest.slice(0, DIGEST_CHARS)] as const] : []
    );
}

export class KeptList {
  readonly advice: Advice;
  /** Whether a position has the value of a column that a step hides from the target. */
  hasHiddenValues = false;
  /** Whether a plan has passed. Before that, nothing is stored. */
  isStarted = false;
  /** See `ListState.files`. */
  lastFiles: ListState["files"];
  /** What `--from-start` is about to forget. */
  forgotten: Pick<ListState, "files"> & { readonly loads: readonly Load[] } = {
    files: [],
    loads: [],
  };
  /** The names of the forgotten files that the input no longer has, for a message. */
  goneFiles: string | undefined;
  readonly #saving = new Semaphore(1);
  /** Whether the directory may keep records that wait. The next run reads them again otherwise. */
  #mayStore: boolean;
  #deadCount: number;
  #savedState: string;

  constructor(readonly options: KeptListOptions) {
    const { state, isFromStart, needsStore, job, journal, source: { rules, isDirect } } = options;
    this.advice = adviceOf({ job });
    this.#mayStore = needsStore || !(rules.syncs || (isDirect && rules.isCopy));
    journal.storesRecords = this.storage !== "never";
    this.lastFiles = (isFromStart ? undefined : state?.files) ?? [];
    this.#deadCount = state?.deadCount ?? 0;
    this.#savedState = JSON.stringify(state);
  }

  get list(): LoadList {
    return this.options.journal.list;
  }

  get isInTarget(): boolean {
    return this.options.journal.isInTarget;
  }

  get storage(): Storage {
    if (!this.#mayStore || (this.isStarted ? this.isInTarget : this.canBeInTarget)) return "never";
    return this.options.source.needsIds ? "first" : "late";
  }

  storeNothing(): void {
    this.#mayStore = this.options.journal.storesRecords = false;
  }

  get canBeInTarget(): boolean {
    const { source: { isDirect, sinks }, needsStore } = this.options;
    return isDirect && sinks.every(isDatabase) && !needsStore && !this.hasHiddenValues;
  }

  warn(code: ProblemCode, text: string): void {
    this.options.job.listener.onWarning(createProblem(code, { text }));
  }

  /** Returns undefined if the sink is no database. */
  async withTable<T>(
    task: (table: LoadTable) => Promise<T>,
    stage: Stage | undefined = this.options.sink,
  ): Promise<T | undefined> {
    if (stage === undefined || !isDatabase(stage)) return undefined;
    return await this.options.sinks.use(stage.id, (sink, signal) => sink.withLoads(task, signal));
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
    const { journal } = this.options;
    journal.isInTarget = this.canBeInTarget && await this.withTable(create) === true;
    this.isStarted = true;
    journal.storesRecords = this.storage !== "never";
    if (!wasInTarget || !this.hasHiddenValues) return;
    await this.#saving.run(() => this.#saveState(undefined));
    await this.withTable((table) => table.transaction((it) => it.clear(this.list.options.id)));
  }

  /** See `ListState.storedUpTo`. Throws FatalError, and the errors of the sink. */
  save(findStored: () => bigint | undefined): Promise<void> {
    return this.#saving.run(async () => {
      const { list } = this;
      if (this.isInTarget && !list.isSaved) {
        await this.withTable(async (table) => {
          let confirm = (): void => {};
          await table.transaction(async (session) => void (confirm = await list.write(session)));
          confirm();
        });
      }
      const unsaved = list.listUnsaved();
      await this.#saveState(findStored());
      if (!this.isInTarget) list.markSaved(unsaved);
    });
  }

  /** Call it when dead letters are in their file, before the list passes their rows. Throws FatalError. */
  async countDeadLetters(count: number): Promise<void> {
    if (!this.isInTarget || !this.isStarted) return;
    const rows = this.#deadCount += count;
    await this.#saving.run(() => this.#saveState(undefined));
    this.list.put({ kind: "rejects", id: loadIdOf("rejects", ""), name: "", rows });
  }

  /** Warns if the list counts more dead letters than the directory. */
  checkDeadLetters(): void {
    const lostCount = (this.list.ofKind("rejects")[0]?.rows ?? 0) - this.#deadCount;
    if (lostCount <= 0) return;
    this.#deadCount += lostCount;
    if (this.options.job.rejects?.areReplicated) return;
    this.warn(
      "input_missed",
      `${this.options.dataDir} was restored or is new, and lacks dead letters of earlier runs: ${lostCount}; ` +
        "unless they were replayed, or are in another file, add --from-start to get their rows",
    );
  }

  /** Call it at the end of a run that has compared the files with the list. */
  noteFiles(): void {
    this.lastFiles = this.isInTarget ? listFiles(this.list.all()) : [];
  }

  async #saveState(storedUpTo: bigint | undefined): Promise<void> {
    const { options: { statePath, route }, list } = this;
    const replays = list.all().flatMap((it) => it.replays ? [[it.id, it.replays]] : []);
    const state: ListState = {
      ...route,
      v: 3,
      list: list.options.id,
      loads: this.isInTarget ? undefined : list.all(),
      files: this.lastFiles,
      replays: Object.fromEntries(replays),
      deadCount: this.#deadCount,
      storedUpTo: storedUpTo?.toString(),
    };
    const text = JSON.stringify(state);
    if (text !== this.#savedState) await writeState(statePath, state);
    this.#savedState = text;
  }
}
