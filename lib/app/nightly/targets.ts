/** Notices rows that were deleted from the targets, or added by others. No list of loads can know of these. */
import type { Message, Warning } from "../../base/mod.ts";
import { loadIdOf, type TargetLoad } from "../../steps/mod.ts";
import type { Findings, GuardedTarget } from "../jobs/mod.ts";
import type { IncrementalRun } from "./night.ts";
import { judgeTarget } from "./target_rules.ts";

export class Targets {
  /** The sizes that this run has measured since it last wrote to each target. */
  readonly #sizes = new Map<string, number | undefined>();

  constructor(private readonly night: IncrementalRun) {}

  /** See `TableIncrement.findChangedTargets`. Counting many tables in every run would take too long. */
  async findChanged(): Promise<Map<string, "empty" | "changed">> {
    const { night, night: { options: { rules } } } = this;
    const filled = rules.hasAppend
      ? []
      : night.list.ofKind("target").filter(({ isFilled }) => isFilled);
    const changed = new Map<string, "empty" | "changed">();
    if (rules.isDatabase && rules.hasSeveralTables) {
      const empty = await night.withTable((table) =>
        table.findEmpty(filled.map(({ name }) => name))
      );
      return new Map(empty?.map((name) => [name, "empty"]));
    }
    for (const { name, size: before } of filled) {
      const size = await this.#measure(name);
      if (size === 0 || size !== before) changed.set(name, size === 0 ? "empty" : "changed");
    }
    return changed;
  }

  /** Returns the targets of earlier runs, for a replay, which makes no plan. */
  async list(): Promise<GuardedTarget[]> {
    const targets: GuardedTarget[] = [];
    for (const { name } of this.night.list.ofKind("target")) {
      const size = await this.#measure(name);
      targets.push(size === undefined ? { name } : { name, hasData: size > 0 });
    }
    return targets;
  }

  /** `isNewInput`: what earlier runs have written to these targets came from elsewhere. */
  async check(targets: readonly GuardedTarget[], isNewInput: boolean): Promise<Findings> {
    const { dataDir, rules, readsFiles, isFromStart } = this.night.options;
    const hasKey = rules.isDatabase && (!readsFiles || rules.key.length > 0);
    const readsAgain = hasKey && !readsFiles && this.night.job.input.kind !== "replay";
    const own = { dataDir, isDatabase: rules.isDatabase, hasKey, readsAgain, isFromStart };
    const refusals: Message[] = [];
    const warnings: Warning[] = [];
    for (const { name, hasData } of targets) {
      if (!hasData) this.#sizes.set(name, hasData === false ? 0 : undefined);
      const seen = { name, hasData, size: await this.#measure(name) };
      const verdict = judgeTarget(seen, isNewInput ? undefined : this.#get(name), own);
      if (verdict?.kind === "refusal") refusals.push({ text: verdict.text });
      if (verdict?.kind === "warning") warnings.push({ code: verdict.code, text: verdict.text });
    }
    return { refusals, warnings };
  }

  /** Call it before the first row. */
  start(targets: readonly GuardedTarget[]): void {
    const { list, isInTarget } = this.night;
    for (const { name, hasData } of targets) {
      const known = this.#get(name) ?? newTarget(name);
      const isRunning = isInTarget ? undefined : true;
      list.put({
        ...known,
        isFilled: hasData ?? known.isFilled,
        size: this.#sizes.get(name),
        isRunning,
      });
    }
  }

  /** Returns the entries that change if these targets get a row. */
  asFilled(names: readonly string[]): TargetLoad[] {
    return names.flatMap((name) => this.#get(name) ?? []).flatMap((it) =>
      it.isFilled ? [] : { ...it, isFilled: true }
    );
  }

  /** Call it after a job, if the list has all rows that it has written. */
  async end(names: readonly string[], hasWritten: boolean): Promise<void> {
    for (const name of names) {
      if (hasWritten) this.#sizes.delete(name);
      const size = await this.#measure(name);
      const known = this.#get(name) ?? newTarget(name);
      this.night.list.put({
        ...known,
        isFilled: known.isFilled || Boolean(size),
        size,
        isRunning: undefined,
      });
    }
  }

  /** With `--append`, the role need not be able to read the target. */
  async #measure(name: string): Promise<number | undefined> {
    if (!this.#sizes.has(name) && !this.night.options.rules.hasAppend) {
      this.#sizes.set(name, await this.night.useSink((sink, signal) => sink.measure(name, signal)));
    }
    return this.#sizes.get(name);
  }

  #get(name: string): TargetLoad | undefined {
    return this.night.list.get(loadIdOf("target", name)) as TargetLoad | undefined;
  }
}

export function newTarget(name: string): TargetLoad {
  return { id: loadIdOf("target", name), name, rows: 0, kind: "target", isFilled: false };
}
