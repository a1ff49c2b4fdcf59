/** Notices rows that were deleted from the targets of a sink, or added by others. No list of loads can know of these. */

import { identitiesOf } from "../../engine/catalog/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import {
  type JobOutput,
  newTarget,
  NO_PLAN,
  type TableLoad,
  type TablePlan,
  type TargetLoad,
} from "../../steps/mod.ts";
import type { SinkPlan } from "../sinks/sinks.ts";
import type { KeptList } from "./kept_list.ts";
import { isDatabase } from "../job/loaded_source.ts";
import { describeStep } from "./route.ts";
import {
  judgeRestart,
  judgeTarget,
  type SeenTarget,
  type TargetRules,
  type Verdict,
} from "./target_rules.ts";

export class SinkTargets {
  /** The sizes that this run has measured since it last wrote to each target. */
  readonly #sizes = new Map<string, number | undefined>();
  /** The targets between `start` and `end`. */
  readonly #started = new Set<string>();
  readonly #outputs: JobOutput[] = [];
  /** Tells the entries of a further sink from those of the first. */
  readonly #sink: string | undefined;
  /** Differs between databases, so that a replaced table empties no target in another one. */
  readonly #identity: string;
  readonly #isChecked: boolean;

  constructor(private readonly kept: KeptList, private readonly stage: Stage) {
    const { sink, source: { spec, sinks, rules: { checks } } } = kept.options;
    this.#identity = identitiesOf(spec).get(stage.id)?.key ?? stage.id;
    // A description has no address, so it still holds after a database has moved.
    const place = describeStep(stage);
    const isShared = sinks.some((it) => it !== stage && it !== sink && describeStep(it) === place);
    this.#sink = stage === sink ? undefined : isShared ? this.#identity : place;
    this.#isChecked = checks === "refuse";
  }

  /** Returns the ids of the entries whose targets differ from what the last run has left. Counting many tables in every run would take too long. */
  async findChanged(): Promise<Map<string, "empty" | "changed">> {
    const { kept, stage } = this;
    const filled = (this.#isChecked ? kept.list.ofKind("table") : []).flatMap((table) => {
      const name = this.#sink === undefined ? table.target : table.otherTargets?.[this.#sink];
      const target = this.#get(name ?? "");
      return target?.isFilled ? { ...target, id: table.id } : [];
    });
    const names = filled.map(({ name }) => name);
    const hasRows = kept.options.source.reads === "tables"
      ? await kept.withTable((table) => table.countRows(names, 1), stage)
      : undefined;
    const sizes = hasRows ?? await this.#measure(names);
    const changed = new Map<string, "empty" | "changed">();
    for (const [i, { id, size: before }] of filled.entries()) {
      if (sizes[i] === 0) changed.set(id, "empty");
      else if (hasRows === undefined && sizes[i] !== before) changed.set(id, "changed");
    }
    return changed;
  }

  /** Warns of the emptied tables that no plan names. Reading everything again would undo their retention. */
  async checkUnplanned(): Promise<void> {
    const { kept, stage } = this;
    const own = this.#listOwn().filter(({ isUnplanned, isFilled }) => isUnplanned && isFilled);
    if (!this.#isChecked || own.length === 0) return;
    const counts = await kept.withTable(
      (it) => it.countRows(own.map(({ name }) => name), 1),
      stage,
    );
    for (const target of own.filter((_, i) => counts?.[i] === 0)) {
      kept.list.put({ ...target, isFilled: false });
      kept.warn(
        "target_lost_rows",
        `table ${target.name} is missing or empty, although earlier runs have written to it; add ` +
          "--from-start to copy everything again",
      );
    }
  }

  addOutput(output: JobOutput): void {
    this.#outputs.push(output);
  }

  /** Returns the targets that have rows of the table with this entry, if the last run has replaced it. */
  listReplaced(id: string): TablePlan[] {
    const { replaced } = this.kept.list.get(id) as TableLoad | undefined ?? {};
    return replaced?.[this.#identity]?.map((name) => planOf(name, "replace")) ?? [];
  }

  noteReplaced(id: string, names: readonly string[]): void {
    const table = this.kept.list.get(id) as TableLoad;
    const replaced = { ...table.replaced, [this.#identity]: names };
    this.kept.list.put({ ...table, replaced });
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
    const tables = this.#listOwn().flatMap((it) => it.isUnplanned ? [] : planOf(it.name, "append"));
    return this.check({ ...NO_PLAN, tables, stageId: this.stage.id });
  }

  /** Adds the findings to the plan. `isNewInput`: what earlier runs have written to a target came from elsewhere. */
  async check(plan: SinkPlan, isNewInput?: (table: TablePlan) => boolean): Promise<SinkPlan> {
    const refusals = [...plan.refusals];
    const warnings = [...plan.warnings];
    const tables = this.#isChecked ? plan.tables : [];
    for (const { name, hasData, action } of tables) {
      if (hasData === false || action === "create") this.#sizes.set(name, 0);
    }
    const sizes = await this.#measure(tables.map(({ name }) => name));
    for (const [i, table] of tables.entries()) {
      const { name } = table;
      const size = sizes[i];
      const hasData = table.hasData ?? (size === undefined ? undefined : size > 0);
      const known = isNewInput?.(table) ? undefined : this.#get(name);
      const seen = { name, hasData, size };
      const rules = this.#rulesFor(table, known);
      const verdict = judgeTarget(seen, known, rules) ?? this.#judgeRestart(seen, rules);
      if (verdict?.kind === "refusal") {
        refusals.push({ text: verdict.text, failureKind: verdict.failureKind });
      }
      if (verdict?.kind === "warning") {
        const subject = isDatabase(this.stage) ? `table ${name}` : undefined;
        warnings.push({ code: verdict.code, text: verdict.text, subject });
      }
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
      const isRunning = isInTarget ? undefined : true;
      list.put({ ...known, isFilled, size, isRunning, isUnplanned: undefined });
    }
  }

  /** Call it if the list has all rows that were written. */
  async end(hasWritten: boolean): Promise<void> {
    const { list } = this.kept;
    const names = [...this.#started];
    for (const name of hasWritten ? names : []) this.#sizes.delete(name);
    for (const [i, size] of (await this.#measure(names)).entries()) {
      const known = this.#get(names[i]!) as TargetLoad;
      list.put({ ...known, isFilled: known.isFilled || Boolean(size), size, isRunning: undefined });
    }
    this.#started.clear();
    const own = this.kept.options.sinks.all.get(this.stage.id)?.own.ending.output ?? [];
    const outputs = this.#isChecked && isDatabase(this.stage) ? this.#outputs.concat(own) : [];
    for (const name of outputs.flatMap(({ filledTargets = [] }) => filledTargets)) {
      const known: TargetLoad = this.#get(name) ??
        { ...newTarget(name, this.#sink), isUnplanned: true };
      if (known.isUnplanned) list.put({ ...known, isFilled: true });
    }
  }

  /** Whether another source of this job writes to the same target, at the same time. */
  get #hasOtherSources(): boolean {
    const place = describeStep(this.stage);
    const feeding = this.kept.options.job.node.specs.map(({ stages }) => stages)
      .filter((stages) =>
        stages.some((it) => it.stageType === "sink" && describeStep(it) === place)
      );
    return feeding.flat().filter(({ stageType }) => stageType === "source").length > 1;
  }

  /** A target that the forgotten list lacks is new, and has lost nothing. */
  #judgeRestart(seen: SeenTarget, rules: TargetRules): Verdict | undefined {
    const { goneFiles, forgotten } = this.kept;
    const targets = forgotten.loads.filter((it) => it.kind === "target");
    const before = targets.find(({ id }) => id === newTarget(seen.name, this.#sink).id);
    if (goneFiles === undefined || (targets.length > 0 && before === undefined)) return undefined;
    return judgeRestart(seen, before, goneFiles, rules);
  }

  #rulesFor({ action }: TablePlan, known: TargetLoad | undefined): TargetRules {
    const { dataDir, isFromStart, earlier, state, needsStore, job, source } = this.kept.options;
    const { reads, rules: { key, updates, isCopy } } = source;
    // Up to 0.8.0, only a copy has listed the files that it wrote.
    const mayBeOwnFile = known === undefined && state !== undefined && !isCopy && !isFromStart &&
      !isDatabase(this.stage);
    return {
      dataDir,
      advice: this.kept.advice,
      isDatabase: isDatabase(this.stage),
      hasKey: action === "update" || key.length > 0 || updates,
      readsAgain: updates && reads !== "files" && job.input.kind !== "replay",
      isFromStart,
      hasUnlistedRows: needsStore || mayBeOwnFile || this.#hasOtherSources ||
        (earlier !== undefined && earlier.state === undefined),
    };
  }

  /** Without checks, the role need not be able to read the target. */
  async #measure(names: readonly string[]): Promise<(number | undefined)[]> {
    const { kept, kept: { options: { sinks } }, stage } = this;
    const unknown = this.#isChecked ? names.filter((it) => !this.#sizes.has(it)) : [];
    if (unknown.length > 0) {
      const sizes = await kept.withTable((table) => table.countRows(unknown), stage) ??
        await sinks.use(
          stage.id,
          (sink, signal) => Array.fromAsync(unknown, (name) => sink.measure(name, signal)),
        );
      for (const [i, name] of unknown.entries()) this.#sizes.set(name, sizes[i]);
    }
    return names.map((it) => this.#sizes.get(it));
  }

  #listOwn(): TargetLoad[] {
    return this.kept.list.ofKind("target").filter((it) => it === this.#get(it.name));
  }

  #get(name: string): TargetLoad | undefined {
    return this.kept.list.get(newTarget(name, this.#sink).id) as TargetLoad | undefined;
  }
}

function planOf(name: string, action: TablePlan["action"]): TablePlan {
  return { input: undefined, name, requestedName: name, action, columns: [] };
}
