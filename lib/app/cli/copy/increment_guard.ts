/** Keeps the state of `copy --data-dir` while its job runs, and applies the rules to each plan. */
import { Semaphore } from "../../../base/concurrency.ts";
import { FatalError, type Message } from "../../../base/mod.ts";
import type { TablePlan } from "../../../steps/mod.ts";
import type { JobGuard } from "../../once/mod.ts";
import {
  findRouteChange,
  findTargetRefusals,
  type Route,
  type TargetRules,
  withTargets,
} from "./increment_rules.ts";
import { type IncrementState, readIncrementState, writeIncrementState } from "./increment_state.ts";

export type GuardOptions = TargetRules & {
  readonly route: Route;
  readonly readsFiles: boolean;
  readonly isDryRun: boolean;
};

export class IncrementGuard implements JobGuard {
  readonly typesDir: string | undefined;
  readonly increment: JobGuard["increment"];
  readonly inputTraits: JobGuard["inputTraits"];
  #targets: IncrementState["targets"] = [];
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
    // Before the offsets go. After a crash in between, no target passes for one that has only the rows up to them.
    if (isFromStart) return isDryRun ? undefined : await this.#save([]);
    const earlier = await readIncrementState(dataDir);
    const change = earlier && findRouteChange(earlier, route, dataDir);
    if (change !== undefined) throw new FatalError(change);
    this.#targets = earlier?.targets ?? [];
  }

  findRefusals(tables: readonly TablePlan[]): readonly Message[] {
    return findTargetRefusals(tables, this.#targets, this.options);
  }

  onPlanned(tables: readonly TablePlan[]): Promise<void> {
    return this.#save(withTargets(this.#targets, tables, () => false));
  }

  async onDelivered(tables: readonly TablePlan[]): Promise<void> {
    // With several tables, the ledger does not say which have got rows. The plan of a later run does.
    if (tables.length === 1) await this.#save(withTargets(this.#targets, tables, () => true));
  }

  #save(targets: IncrementState["targets"]): Promise<void> {
    this.#targets = targets;
    const { dataDir, route } = this.options;
    return this.#writing.run(() => writeIncrementState(dataDir, { v: 1, ...route, targets }));
  }
}
