/** Keeps the state of `copy --data-dir` while its job runs, and applies the rules to each plan. */
import { Semaphore } from "../../../base/concurrency.ts";
import { FatalError } from "../../../base/mod.ts";
import { PermanentError } from "../../../steps/mod.ts";
import type { Findings, GuardedTarget, JobGuard, TargetProbe } from "../../jobs/mod.ts";
import { findRouteChange, type Route } from "./increment_rules.ts";
import { type KnownTarget, readIncrementState, writeIncrementState } from "./increment_state.ts";
import { LoadedContents } from "./loaded_contents.ts";
import { judgeTarget, type SeenTarget, type TargetRules, type Verdict } from "./target_rules.ts";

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
  readonly #targets = new Map<string, KnownTarget>();
  /** What `check` has found, by the name of the target. */
  readonly #seen = new Map<string, SeenTarget>();
  /** The targets of this run, with the count that it continues. A file that is read again makes another plan. */
  readonly #started = new Map<string, KnownTarget["runs"]>();
  #versions: ReadonlyMap<string, number> = new Map();
  #contents = new LoadedContents();
  /** Files that are read again make their plans at the same time. */
  readonly #writing = new Semaphore(1);

  constructor(private readonly options: GuardOptions) {
    const { dataDir, readsFiles, hasKey, hasAppend, isFromStart, isDryRun } = options;
    this.typesDir = isFromStart && isDryRun ? undefined : dataDir;
    this.increment = {
      readsFiles,
      checkReplaced: (name) => this.#checkReplaced(name),
      checkVersions: (versions) => this.#checkVersions(versions),
      addContent: (input) => hasKey ? undefined : this.#contents.add(input),
      findOriginal: (name) => this.#contents.findOriginal(name),
    };
    this.inputTraits = { widensToText: true, asksForData: !hasAppend };
  }

  async onOpened(): Promise<void> {
    const { dataDir, route, isFromStart, isDryRun } = this.options;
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
    this.#contents = new LoadedContents(earlier.contents);
  }

  async listTargets(probe: TargetProbe): Promise<readonly GuardedTarget[]> {
    const targets: GuardedTarget[] = [];
    for (const name of this.#targets.keys()) {
      const size = this.options.hasAppend ? undefined : await probe.measure(name);
      targets.push(size === undefined ? { name } : { name, hasData: size > 0 });
    }
    return targets;
  }

  async check(targets: readonly GuardedTarget[], probe: TargetProbe): Promise<Findings> {
    const verdicts: Verdict[] = [];
    for (const { name, hasData } of targets.filter(({ name }) => !this.#started.has(name))) {
      const known = this.#targets.get(name);
      const size = hasData === undefined ? undefined : hasData ? await probe.measure(name) : 0;
      const runs = known?.runs;
      const runCount = runs && await probe.countRuns({ name, id: runs.id, isRaised: false });
      const seen = { name, hasData, size, runCount };
      const verdict = judgeTarget(seen, known, this.options);
      if (verdict !== undefined) verdicts.push(verdict);
      this.#seen.set(name, seen);
    }
    const { refusal = [], warning = [] } = Object.groupBy(verdicts, ({ kind }) => kind);
    return {
      refusals: refusal.map(({ text }) => ({ text })),
      warnings: warning.map(({ text }) => ({ text })),
    };
  }

  /** The count rises before the first row, for a run that is killed, and after the last, for a backup during the run. */
  async onPlanned(targets: readonly GuardedTarget[], probe: TargetProbe): Promise<void> {
    const fresh = targets.filter(({ name }) => !this.#started.has(name));
    for (const { name, hasData = false } of fresh) {
      const { isFilled, runs: earlier } = this.#targets.get(name) ?? {};
      const { size, runCount = 0 } = this.#seen.get(name) ?? {};
      // After a restore, the count gets a new id. Otherwise a backup from before it could pass for a newer one.
      const runs = runCount >= (earlier?.count ?? 0) ? earlier : undefined;
      this.#started.set(name, runs);
      this.#update(name, { isFilled: isFilled || hasData, size, runs, isRunning: true });
    }
    // After a crash, `isRunning` explains a count that is higher than the stored one.
    await this.#save();
    if (!this.options.isDatabase) return;
    for (const { name } of fresh) await this.#raise(name, probe);
    await this.#save();
  }

  async onEnded(probe: TargetProbe | undefined): Promise<void> {
    for (const name of this.#started.keys()) {
      if (probe === undefined) this.#endWithoutRows(name);
      else await this.#endWithRows(name, probe);
    }
    if (this.#started.size > 0) await this.#save();
  }

  #endWithoutRows(name: string): void {
    const runs = this.#targets.get(name)?.runs;
    const written = this.#started.get(name)?.written;
    if (runs && written !== undefined) this.#update(name, { runs: { ...runs, written } });
    this.#update(name, { isRunning: undefined });
  }

  async #endWithRows(name: string, probe: TargetProbe): Promise<void> {
    const size = this.options.hasAppend ? undefined : await probe.measure(name);
    if (size !== undefined) this.#update(name, { size });
    // With several targets, the ledger does not say which have got rows.
    const isFilled = size === undefined ? this.#started.size === 1 : size > 0;
    if (isFilled) this.#update(name, { isFilled });
    const isNoted = !this.options.isDatabase || await this.#raise(name, probe);
    if (isNoted) this.#update(name, { isRunning: undefined });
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
    if (count !== undefined) this.#update(name, { runs: { id, count, written: count } });
    return count !== undefined;
  }

  #update(name: string, change: Partial<KnownTarget>): void {
    this.#targets.set(name, { name, isFilled: false, ...this.#targets.get(name), ...change });
  }

  #save(isRestarting?: true): Promise<void> {
    const { dataDir, route } = this.options;
    const targets = [...this.#targets.values()];
    const versions = [...this.#versions];
    const contents = this.#contents.list();
    const state = { v: 1 as const, ...route, isRestarting, targets, versions, contents };
    return this.#writing.run(() => writeIncrementState(dataDir, state));
  }
}
