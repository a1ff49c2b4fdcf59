/** Notices rows that were deleted from the targets of a sink, or added by others. No list of loads can know of these. */

import type { Stage } from "../../../model/pipeline/mod.ts";
import {
  loadIdOf,
  NO_PLAN,
  type TableLoad,
  type TablePlan,
  type TargetLoad,
} from "../../../steps/mod.ts";
import type { SinkPlan } from "../job_plans.ts";
import type { KeptList } from "./kept_list.ts";
import { isDatabase } from "./listed_source.ts";
import { describeStep } from "./route.ts";
import { judgeTarget, type TargetRules } from "./target_rules.ts";

export class Targets {
  /** The sizes that this run has measured since it last wrote to each target. */
  readonly #sizes = new Map<string, number | undefined>();
  /** The targets between `start` and `end`. */
  readonly #started = new Set<string>();
  /** Tells the entries of a further sink from those of the first. */
  readonly #sink: string | undefined;
  readonly #isChecked: boolean;

  constructor(private readonly kept: KeptList, private readonly stage: Stage) {
    const { sink, source: { rules: { checks } } } = kept.options;
    this.#sink = stage === sink ? undefined : describeStep(stage);
    // The files of a pipeline are often rotated or collected.
    this.#isChecked = checks === "refuse" || (checks === "warn" && isDatabase(stage));
  }

  /** See `TableIncrement.findChangedTargets`. Counting many tables in every run would take too long. */
  async findChanged(): Promise<Map<string, "empty" | "changed">> {
    const { kept, stage } = this;
    const filled = (this.#isChecked ? kept.list.ofKind("table") : []).flatMap((table) => {
      const name = this.#sink === undefined ? table.target : table.otherTargets?.[this.#sink];
      const target = this.#get(name ?? "");
      return target?.isFilled ? { ...target, id: table.id } : [];
    });
    const empty = kept.options.source.reads === "tables"
      ? await kept.withTable((table) => table.findEmpty(filled.map(({ name }) => name)), stage)
      : undefined;
    const changed = new Map<string, "empty" | "changed">();
    for (const { id, name, size: before } of filled) {
      if (empty?.includes(name) === false) continue;
      const size = empty === undefined ? await this.#measure(name) : 0;
      if (size === 0 || size !== before) changed.set(id, size === 0 ? "empty" : "changed");
    }
    return changed;
  }

  /** Notes the target of the table with this entry. */
  assign(id: string, name: string): void {
    const { list } = this.kept;
    const table = list.get(id) as TableLoad;
    if (this.#sink === undefined) list.put({ ...table, target: name });
    else list.put({ ...table, otherTargets: { ...table.otherTargets, [this.#sink]: name } });
  }

  /** Returns the checked targets of earlier runs. */
  planReplay(): Promise<SinkPlan> {
    const { list, options: { source } } = this.kept;
    const own = list.ofKind("target").filter((it) => it === this.#get(it.name));
    const tables = own.map(({ name }): TablePlan => {
      return { input: undefined, name, requestedName: name, action: "append", columns: [] };
    });
    return this.check({ ...NO_PLAN, tables, pipelineId: source.spec.id, stageId: this.stage.id });
  }

  /** Adds the findings to the plan. `isNewInput`: what earlier runs have written to a target came from elsewhere. */
  async check(plan: SinkPlan, isNewInput?: (table: TablePlan) => boolean): Promise<SinkPlan> {
    const refusals = [...plan.refusals];
    const warnings = [...plan.warnings];
    for (const table of this.#isChecked ? plan.tables : []) {
      const { name } = table;
      if (table.hasData === false || table.action === "create") this.#sizes.set(name, 0);
      const size = await this.#measure(name);
      const hasData = table.hasData ?? (size === undefined ? undefined : size > 0);
      const known = isNewInput?.(table) ? undefined : this.#get(name);
      const verdict = judgeTarget({ name, hasData, size }, known, this.#rulesFor(table));
      if (verdict?.kind === "refusal") refusals.push({ text: verdict.text });
      if (verdict?.kind === "warning") warnings.push({ code: verdict.code, text: verdict.text });
    }
    return { ...plan, refusals, warnings };
  }

  /** Call it before the first row. */
  start(tables: readonly TablePlan[]): void {
    const { list, isInTarget } = this.kept;
    for (const { name, hasData } of tables) {
      const known = this.#get(name) ?? newTarget(name, this.#sink);
      const size = this.#sizes.get(name);
      const isFilled = hasData ?? (size === undefined ? known.isFilled : size > 0);
      this.#started.add(name);
      list.put({ ...known, isFilled, size, isRunning: isInTarget ? undefined : true });
    }
  }

  /** Returns the entries that change if these targets get a row. */
  asFilled(names: readonly string[]): TargetLoad[] {
    return names.flatMap((name) => this.#get(name) ?? []).flatMap((it) =>
      it.isFilled ? [] : { ...it, isFilled: true }
    );
  }

  /** Call it if the list has all rows that were written. */
  async end(hasWritten: boolean): Promise<void> {
    for (const name of this.#started) {
      if (hasWritten) this.#sizes.delete(name);
      const size = await this.#measure(name);
      const known = this.#get(name) as TargetLoad;
      const isFilled = known.isFilled || Boolean(size);
      this.kept.list.put({ ...known, isFilled, size, isRunning: undefined });
      this.#started.delete(name);
    }
  }

  #rulesFor({ action }: TablePlan): TargetRules {
    const { dataDir, advice, isFromStart, earlier, needsStore, job, source } = this.kept.options;
    const { reads, rules: { key, updates, checks } } = source;
    return {
      dataDir,
      advice,
      refuses: checks === "refuse",
      isDatabase: isDatabase(this.stage),
      hasKey: action === "update" || key.length > 0 || updates,
      readsAgain: updates && reads !== "files" && job.input.kind !== "replay",
      isFromStart,
      hasUnlistedRows: needsStore || (earlier !== undefined && earlier.state === undefined),
    };
  }

  /** Without checks, the role need not be able to read the target. */
  async #measure(name: string): Promise<number | undefined> {
    const { plans, source: { spec } } = this.kept.options;
    if (this.#isChecked && !this.#sizes.has(name)) {
      const size = await plans.use(
        spec.id,
        this.stage.id,
        (it, signal) => it.measure(name, signal),
      );
      this.#sizes.set(name, size);
    }
    return this.#sizes.get(name);
  }

  #get(name: string): TargetLoad | undefined {
    return this.kept.list.get(newTarget(name, this.#sink).id) as TargetLoad | undefined;
  }
}

export function newTarget(name: string, sink?: string): TargetLoad {
  const id = loadIdOf("target", sink === undefined ? name : `${sink}\0${name}`);
  return { id, name, rows: 0, kind: "target", isFilled: false };
}
