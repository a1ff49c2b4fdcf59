/** Tables with entries in the list of loads. Their rows are added or updated, or they replace their targets. */
import type { Warning } from "../../base/mod.ts";
import { subjectOf } from "../../databases/tables/snapshot.ts";
import { keyOf } from "../../databases/tables/table_rules.ts";
import type { DeclaredTables, InputTable, JobOutput, TablePlan } from "../../steps/mod.ts";
import type { Ending, Group, Targets, Unit } from "../group.ts";
import type { ListedRun } from "../list/listed_run.ts";
import type { SinkTargets } from "../list/targets.ts";
import { lendKeys, type LentKeys } from "../sinks/sink_options.ts";
import { countDeleted, type SinkPlan } from "../sinks/sinks.ts";
import { type DueTable, type TableParts, TableUnit } from "./table_unit.ts";

/** `isAlone`: the sinks have refused a group with this table. */
export type ListedTable = DueTable & { readonly isAlone?: boolean };

export class ListedGroup implements Group {
  readonly writes: "add" | "replace";
  readonly units: readonly TableUnit[];
  readonly lent: LentKeys;
  /** After `end`: the tables that need another group. */
  readonly retries: ListedTable[] = [];
  /** Whether the job has stopped before its end. */
  isUnfinished = false;
  readonly #list: ListedRun;
  readonly #newIds: ReadonlySet<string>;
  #planned: readonly TableUnit[] = [];
  #plans: readonly SinkPlan[] = [];

  /** Takes the first table of `due`, and those after it for which the sinks need the same options. */
  constructor(private readonly parts: TableParts, due: ListedTable[]) {
    const list = this.#list = parts.list as ListedRun;
    const first = due[0] as ListedTable;
    const canShare = (it: ListedTable): boolean =>
      parts.source.isDirect && !it.isAlone && it.method.kind !== "replace" &&
      `${this.#inputOf(it).shape.key}` === `${this.#inputOf(first).shape.key}`;
    const count = due.findIndex((it) => !canShare(it));
    const own = due.splice(0, count < 0 ? due.length : Math.max(1, count));
    this.units = own.map((it) => new TableUnit(parts, it));
    this.units.at(-1)!.isLast = due.length === 0 && !parts.rules.syncs;
    this.writes = first.method.kind === "replace" ? "replace" : "add";
    this.lent = lendKeys(parts.source, this.#inputOf(first));
    this.#newIds = new Set(
      own.map(({ task }) => task.load.id).filter((id) => !list.kept.list.get(id)),
    );
  }

  declare(units: readonly Unit[]): DeclaredTables {
    this.#planned = units as readonly TableUnit[];
    return { tables: this.#planned.map(({ due }) => this.#inputOf(due)) };
  }

  isNew(plan: TablePlan): boolean {
    return this.#newIds.has(this.#idOf(plan) ?? "");
  }

  adopt(plans: readonly SinkPlan[]): Promise<readonly Targets[] | undefined> {
    const { kept: { list }, targets } = this.#list;
    const loads = this.units.flatMap(({ errors, due }) => errors.length === 0 ? due.task.load : []);
    this.#plans = plans;
    for (const load of loads) list.put(load);
    for (const { stageId, tables } of plans) {
      for (const plan of tables) {
        const id = this.#idOf(plan);
        if (id !== undefined) targets.get(stageId)?.assign(id, plan.name);
      }
    }
    // Behind a route, a `split` or a computed name, a target of the last run can get no row, and must still be emptied.
    const earlier = [...this.writes === "replace" ? targets : []]
      .map(([stageId, it]) => ({ stageId, tables: loads.flatMap(({ id }) => it.listReplaced(id)) }))
      .filter(({ tables }) => tables.length > 0);
    return Promise.resolve(loads.length > 0 ? [...plans, ...earlier] : undefined);
  }

  async end(ending: Ending): Promise<void> {
    const { cutShort, isRefused, outputs } = ending;
    this.isUnfinished = cutShort === "stop";
    for (const [stageId, output] of outputs) this.#noteOutput(stageId, output);
    if (this.#list.kept.isStarted && cutShort !== "stop") await this.#list.endTargets();
    for (const unit of this.units) {
      if (cutShort === "outage" && !unit.hasStarted) continue;
      if (isRefused && this.units.length > 1 && unit.errors.length === 0) {
        this.retries.push({ ...unit.due, isAlone: true });
      } else await this.#endTable(unit, ending);
    }
  }

  async #endTable(unit: TableUnit, ending: Ending): Promise<void> {
    const { rules, results } = this.parts;
    const { due, due: { table, task, count }, dead, refusal = "see the dlq" } = unit;
    const errors: Warning[] = [...unit.errors, ...ending.errors];
    const isReferred = errors.some(({ cause }) => cause === "target_is_referred");
    if (isReferred && this.writes === "replace" && rules.updates && table.key.length > 0) {
      return void this.retries.push(asUpdate(due));
    }
    const rows = this.writes === "replace" && ending.state !== "committed" ? 0 : unit.rows;
    if (this.isUnfinished) return results.fail(table, unit.errors, { rows, dead });
    if (this.writes === "replace" && dead > 0) {
      errors.push({
        code: "job_failed",
        text: `it is not replaced, since ${dead} of its rows were refused: ${refusal}`,
      });
    }
    if (errors.length === 0) {
      for (const text of task.notes) results.note(text);
      await Promise.try(() => task.onEnded?.(rows)).catch((error) =>
        errors.push(results.describe(error))
      );
    }
    if (errors.length > 0) return results.fail(table, errors, { rows, dead });
    const deleted = countDeleted(this.#plans, due.rows.input);
    results.end(table, { action: task.action, rows: count ?? rows, dead, deleted });
  }

  #noteOutput(stageId: string, output: JobOutput): void {
    const { kept, targets: all } = this.#list;
    const targets = all.get(stageId) as SinkTargets;
    if (this.writes === "replace") {
      return targets.noteReplaced(this.units[0]!.due.task.load.id, output.filledTargets ?? []);
    }
    targets.addOutput(output);
    // A sink accepts equal rows of one key, but these were different rows of the source.
    const count = output.repeatedKeyCount ?? 0;
    if (count === 0) return;
    kept.warn(
      "target_lost_rows",
      `${this.parts.source.spec.id}/${stageId}: the steps give several rows the same key, so ` +
        `${count} of them are overwritten; keep keys distinct, as a mask with a hash does, or give the sink a key`,
    );
  }

  #inputOf({ table, method, rows: { input } }: DueTable): InputTable {
    if (method.kind === "replace") return input;
    return { ...input, shape: { ...input.shape, key: keyOf(table, this.parts.rules) } };
  }

  #idOf({ input }: TablePlan): string | undefined {
    const isOwn = ({ due }: TableUnit): boolean =>
      input === undefined || due.rows.input.metadata === input.metadata;
    return this.#planned.find(isOwn)?.due.task.load.id;
  }
}

function asUpdate(due: DueTable): DueTable {
  const { table, task } = due;
  const reason = "it has no cursor, and another table of the target refers to it";
  const notes = [`${subjectOf(table)} is read whole and keeps its deleted rows, since ${reason}`];
  return {
    ...due,
    method: { kind: "update", key: table.key, reason },
    task: { ...task, action: "reread", notes },
  };
}
