/** Keeps the state of `copy --data-dir` while its job runs, and applies the rules to each plan. */
import { Semaphore } from "../../../base/concurrency.ts";
import { FatalError } from "../../../base/mod.ts";
import { PermanentError, type TablePlan } from "../../../steps/mod.ts";
import type { Findings, JobGuard, TargetProbe } from "../../once/mod.ts";
import { findRouteChange, type Route } from "./increment_rules.ts";
import { type KnownTarget, readIncrementState, writeIncrementState } from "./increment_state.ts";
import { judgeTarget, type TargetRules, type Verdict } from "./target_rules.ts";

export type GuardOptions = TargetRules & {
  readonly route: Route;
  /** Differs from that of every other run. */
  readonly runId: string;
  readonly readsFiles: boolean;
  /** The user accepts whatever the targets have, and takes all rows of a replaced file for new ones. */
  readonly hasAppend: boolean;
  readonly isReplay: boolean;
  readonly isDryRun: boolean;
};

export class IncrementGuard implements JobGuard {
  readonly typesDir: string | undefined;
  readonly increment: JobGuard["increment"];
  readonly inputTraits: JobGuard["inputTraits"];
  readonly #targets = new Map<string, KnownTarget>();
  /** The sizes that `check` has found, by the name of their target. */
  readonly #sizes = new Map<string, number | undefined>();
  /** The targets of this run. A file that is read again makes another plan, after their first rows. */
  readonly #started = new Set<string>();
  #versions: ReadonlyMap<string, number> = new Map();
  /** Files that are read again make their plans at the same time. */
  readonly #writing = new Semaphore(1);

  constructor(private readonly options: GuardOptions) {
    const { dataDir, readsFiles, hasAppend, isFromStart, isDryRun } = options;
    this.typesDir = isFromStart && isDryRun ? undefined : dataDir;
    this.increment = {
      readsFiles,
      checkReplaced: (name) => this.#checkReplaced(name),
      checkVersions: (versions) => this.#checkVersions(versions),
    };
    this.inputTraits = { widensToText: true, asksForData: !hasAppend };
  }

  async onOpened(): Promise<void> {
    const { dataDir, route, isFromStart, isReplay, isDryRun } = this.options;
    if (isFromStart) return isDryRun ? undefined : await this.#save(true);
    const earlier = await readIncrementState(dataDir);
    if (earlier === undefined) return;
    if (earlier.isRestarting) {
      throw new FatalError(
        `the last run in ${dataDir} has not begun to copy; add --from-start again`,
      );
    }
    const change = findRouteChange(earlier, route, dataDir);
    if (change !== undefined) throw new FatalError(change);
    for (const target of earlier.targets) this.#targets.set(target.name, target);
    this.#versions = new Map(earlier.versions);
    if (!isReplay || isDryRun) return;
    for (const { name, writer = "replay" } of earlier.targets) this.#update(name, { writer });
    await this.#save();
  }

  async check(tables: readonly TablePlan[], probe: TargetProbe): Promise<Findings> {
    const verdicts: Verdict[] = [];
    for (const { name, hasData } of this.options.hasAppend ? [] : tables) {
      if (hasData === undefined || this.#started.has(name)) continue;
      const known = this.#targets.get(name);
      const size = hasData ? await probe.measure(name) : 0;
      const runCount = known?.runs &&
        await probe.countRuns({ name, id: known.runs.id, isRaised: false });
      const verdict = judgeTarget({ name, hasData, size, runCount }, known, this.options);
      if (verdict !== undefined) verdicts.push(verdict);
      this.#sizes.set(name, size);
    }
    const { refusal = [], warning = [] } = Object.groupBy(verdicts, ({ kind }) => kind);
    return {
      refusals: refusal.map(({ text }) => ({ text })),
      warnings: warning.map(({ text }) => ({ text })),
    };
  }

  /** The count rises before the first row, for a run that is killed, and after the last, for a backup during the run. */
  async onPlanned(tables: readonly TablePlan[], probe: TargetProbe): Promise<void> {
    const { hasAppend, isDatabase } = this.options;
    const fresh = tables.filter(({ name }) => !this.#started.has(name));
    for (const { name, hasData = false } of fresh) {
      const known = this.#targets.get(name);
      this.#started.add(name);
      this.#targets.set(name, {
        name,
        isFilled: known?.isFilled || hasData,
        size: this.#sizes.get(name),
        runs: hasAppend ? undefined : known?.runs,
        writer: "run",
      });
    }
    // After a crash, `writer` explains a count that is higher than the stored one.
    await this.#save();
    if (hasAppend || !isDatabase) return;
    for (const { name } of fresh) await this.#raise(name, probe);
    await this.#save();
  }

  async onEnded(probe: TargetProbe | undefined): Promise<void> {
    const { hasAppend, isDatabase } = this.options;
    for (const name of this.#started) {
      if (probe !== undefined && this.#started.size === 1) this.#update(name, { isFilled: true });
      if (probe !== undefined && !hasAppend) {
        const size = await probe.measure(name);
        if (size) this.#update(name, { size, isFilled: true });
        const isNoted = isDatabase ? await this.#raise(name, probe) : size !== undefined;
        if (!isNoted) continue;
      }
      this.#update(name, { writer: undefined });
    }
    if (this.#started.size > 0) await this.#save();
  }

  #checkReplaced(name: string): void {
    if (this.options.hasKey || this.options.hasAppend) return;
    throw new PermanentError(
      `${name} was replaced after it was loaded, so its rows could arrive twice; if they are all ` +
        "new, give it another name or add --append; otherwise move it away",
    );
  }

  #checkVersions(versions: ReadonlyMap<string, number>): void {
    if (this.options.hasKey) return;
    for (const [name, version] of versions) {
      if ((this.#versions.get(name) ?? version) !== version) this.#checkReplaced(name);
    }
    this.#versions = versions;
  }

  /** Returns false if the count in the database is not known. */
  async #raise(name: string, probe: TargetProbe): Promise<boolean> {
    const id = this.#targets.get(name)?.runs?.id ?? this.options.runId;
    const count = await probe.countRuns({ name, id, isRaised: true });
    if (count !== undefined) this.#update(name, { runs: { id, count } });
    return count !== undefined;
  }

  #update(name: string, change: Partial<KnownTarget>): void {
    this.#targets.set(name, { name, isFilled: false, ...this.#targets.get(name), ...change });
  }

  #save(isRestarting?: true): Promise<void> {
    const { dataDir, route } = this.options;
    const targets = [...this.#targets.values()];
    const state = { v: 1 as const, ...route, isRestarting, targets, versions: [...this.#versions] };
    return this.#writing.run(() => writeIncrementState(dataDir, state));
  }
}
