/** Keeps the state of `copy --data-dir` while its job runs, and applies the rules to each plan. */
import { Semaphore } from "../../../base/concurrency.ts";
import { FatalError, type Message } from "../../../base/mod.ts";
import type { TablePlan } from "../../../steps/mod.ts";
import type { JobGuard, Measure } from "../../once/mod.ts";
import {
  findRouteChange,
  findTargetRefusals,
  type Level,
  type Route,
  type TargetRules,
  type Targets,
  withTargets,
} from "./increment_rules.ts";
import { readIncrementState, writeIncrementState } from "./increment_state.ts";

export type GuardOptions = TargetRules & {
  readonly route: Route;
  /** Differs from that of every other run. */
  readonly runId: string;
  readonly readsFiles: boolean;
  readonly isDryRun: boolean;
};

export class IncrementGuard implements JobGuard {
  readonly typesDir: string | undefined;
  readonly increment: JobGuard["increment"];
  readonly inputTraits: JobGuard["inputTraits"];
  #targets: Targets = [];
  /** Files that are read again make their plans at the same time. */
  readonly #writing = new Semaphore(1);

  constructor(private readonly options: GuardOptions) {
    const { dataDir, readsFiles, hasAppend, isFromStart, isDryRun } = options;
    this.typesDir = isFromStart && isDryRun ? undefined : dataDir;
    this.increment = { readsFiles };
    this.inputTraits = { widensToText: true, asksForData: !hasAppend };
  }

  async onOpened(): Promise<void> {
    const { dataDir, route, isFromStart, isDryRun } = this.options;
    if (isFromStart) return isDryRun ? undefined : await this.#save([], true);
    const earlier = await readIncrementState(dataDir);
    if (earlier?.isRestarting) {
      throw new FatalError(
        `the last run in ${dataDir} has not begun to copy; add --from-start again`,
      );
    }
    const change = earlier && findRouteChange(earlier, route, dataDir);
    if (change !== undefined) throw new FatalError(change);
    this.#targets = earlier?.targets ?? [];
  }

  async findRefusals(tables: readonly TablePlan[], measure: Measure): Promise<readonly Message[]> {
    const known = this.#targets;
    const levels = new Map<string, number | undefined>();
    for (const { name } of this.options.hasAppend ? [] : tables) {
      const id = this.#levelOf(name)?.id;
      if (id !== undefined) levels.set(name, await measure({ name, id, isRaised: false }));
    }
    return findTargetRefusals(tables, known, levels, this.options);
  }

  /** A level rises before the first row, for a run that is killed, and after the last, for a backup during the run. */
  async onPlanned(tables: readonly TablePlan[], measure: Measure): Promise<void> {
    const levels = await this.#raise(tables, measure);
    await this.#save(withTargets(this.#targets, tables, false, levels));
  }

  async onDelivered(tables: readonly TablePlan[], measure: Measure): Promise<void> {
    const levels = await this.#raise(tables, measure);
    // With several tables, the ledger does not say which have got rows. The plan of a later run does.
    await this.#save(withTargets(this.#targets, tables, tables.length === 1, levels));
  }

  /** `--append` accepts the targets as they are, so their levels end. */
  async #raise(
    tables: readonly TablePlan[],
    measure: Measure,
  ): Promise<ReadonlyMap<string, Level | undefined>> {
    const levels = new Map<string, Level | undefined>();
    for (const { name } of this.options.hasAppend ? [] : tables) {
      const earlier = this.#levelOf(name);
      const id = earlier?.id ?? this.options.runId;
      const value = await measure({ name, id, isRaised: true });
      levels.set(name, value === undefined ? earlier : { id, value });
    }
    return levels;
  }

  #levelOf(name: string): Level | undefined {
    return this.#targets.find((it) => it.name === name)?.level;
  }

  #save(targets: Targets, isRestarting?: true): Promise<void> {
    this.#targets = targets;
    const { dataDir, route } = this.options;
    const state = { v: 1, ...route, isRestarting, targets } as const;
    return this.#writing.run(() => writeIncrementState(dataDir, state));
  }
}
