/** The list of loads of one source, and the place that keeps it: its target, or the data directory. */

import { Semaphore } from "../../../base/concurrency.ts";
import { createProblem, type ProblemCode } from "../../../base/mod.ts";
import type { Stage } from "../../../model/pipeline/mod.ts";
import { type Advice, loadIdOf, type LoadTable, PermanentError } from "../../../steps/mod.ts";
import type { JobPlans } from "../job_plans.ts";
import type { JobOptions } from "../job_options.ts";
import type { EarlierRuns } from "../../migration/mod.ts";
import { isDatabase, type ListedSource } from "./listed_source.ts";
import type { LoadList } from "./load_list.ts";
import { type ListState, type Route, writeState } from "./state_file.ts";

export type KeptListOptions = {
  readonly source: ListedSource;
  readonly job: JobOptions;
  readonly plans: JobPlans;
  readonly advice: Advice;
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

/** So many characters of a digest tell the files of one list apart. */
const DIGEST_CHARS = 12;

export class KeptList {
  /** `openList` sets it. */
  list!: LoadList;
  /** Whether the target keeps the list. Otherwise the data directory does. */
  isInTarget = false;
  /** Whether a position has the value of a column that a step hides from the target. */
  hasHiddenValues = false;
  /** Whether a plan has passed. Before that, nothing is stored. */
  isStarted = false;
  /** See `FileIncrement.listLastFiles`. */
  lastFiles: ListState["files"];
  readonly #saving = new Semaphore(1);
  #deadCount: number;
  #savedState: string;

  constructor(readonly options: KeptListOptions) {
    const { state, isFromStart } = options;
    this.lastFiles = (isFromStart ? undefined : state?.files) ?? [];
    this.#deadCount = state?.deadCount ?? 0;
    this.#savedState = JSON.stringify(state);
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
    const { plans, source: { spec } } = this.options;
    if (stage === undefined || !isDatabase(stage)) return undefined;
    return await plans.use(spec.id, stage.id, (sink, signal) => sink.withLoads(task, signal));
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
    this.isInTarget = this.canBeInTarget && await this.withTable(create) === true;
    this.isStarted = true;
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
    this.warn(
      "input_missed",
      `${this.options.dataDir} was restored or is new, and lacks dead letters of earlier runs: ${lostCount}; ` +
        "unless they were replayed, or are in another file, add --from-start to get their rows",
    );
  }

  /** Call it at the end of a run that has compared the files with the list. */
  noteFiles(): void {
    const loads = this.isInTarget ? this.list.ofKind("file").filter(({ rows }) => rows > 0) : [];
    this.lastFiles = loads.sort((a, b) => a.order - b.order).flatMap(({ name, digest }) =>
      digest ? [[name, digest.slice(0, DIGEST_CHARS)] as const] : []
    );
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
