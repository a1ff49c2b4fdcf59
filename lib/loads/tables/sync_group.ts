/**
 * Makes targets equal to the tables of a snapshot, in one transaction. If a table fails, that is rolled back, and the
 * others get another.
 */
import type { Warning } from "../../base/mod.ts";
import { type SnapshotTable, subjectOf } from "../../databases/tables/snapshot.ts";
import type { DeclaredTables, TableLink, TablePlan } from "../../steps/mod.ts";
import type { Ending, Group, Targets, Unit } from "../group.ts";
import { countDeleted, Refusal, type SinkPlan } from "../sinks/sinks.ts";
import { findEmptied, groupLinked } from "./linked_tables.ts";
import type { SyncTargets } from "./sync_targets.ts";
import { EQUAL, SyncedTable } from "./synced_table.ts";
import type { TableResult } from "./table_results.ts";
import type { DueTable, TableParts } from "./table_unit.ts";

export type SyncParts = TableParts & {
  readonly targets: SyncTargets;
  /** The ids of the tables that equal their targets. */
  readonly synced: Set<string>;
};

type Attempt = {
  /** Whether no table keeps rows. */
  readonly isWhole?: boolean;
  /** Set after a commit without an answer: the results that hold if the tables now turn out to be equal. */
  readonly unconfirmed?: ReadonlyMap<SnapshotTable, TableResult>;
};

/** The differing keys of all tables that are held in memory. A table with more is replaced. */
const MAX_KEYS = 250_000;

export class SyncGroup implements Group {
  readonly writes = "sync";
  readonly units: readonly SyncedTable[];
  /** After `end`: the groups of the tables that have no result yet. */
  readonly retries: SyncGroup[] = [];
  readonly #links: TableLink<SyncedTable>[] = [];
  #plans: readonly SinkPlan[] = [];

  constructor(
    private readonly parts: SyncParts,
    tables: readonly DueTable[],
    private readonly attempt: Attempt = {},
  ) {
    this.units = tables.map((it) => new SyncedTable(parts, it));
  }

  declare(units: readonly Unit[]): DeclaredTables {
    return { tables: (units as readonly SyncedTable[]).map(({ due }) => due.rows.input) };
  }

  /** Only the targets that differ are prepared, and so locked. */
  async adopt(plans: readonly SinkPlan[]): Promise<readonly Targets[] | undefined> {
    this.#plans = plans;
    for (const { id } of this.parts.source.sinks) await this.#hold(id);
    const tables = this.units.filter(({ errors }) => errors.length === 0);
    await this.#decide(tables);
    if (tables.every(({ write }) => write === undefined)) return undefined;
    return this.parts.source.sinks.map(({ id }) => ({
      stageId: id,
      tables: this.#plansOf(id).flatMap((plan) => {
        const { write } = this.#tableOf(plan);
        return write === undefined ? [] : write === "whole" ? plan : { ...plan, patch: write };
      }),
    }));
  }

  async end(ending: Ending): Promise<void> {
    const { results, targets } = this.parts;
    if (ending.cutShort === "stop") {
      const last = this.units.findLast(({ hasStarted }) => hasStarted);
      if (last) results.fail(last.due.table, last.errors, { dead: last.dead });
    }
    if (ending.cutShort) return;
    for (const [stageId, { filledTargets = [] }] of ending.outputs) {
      targets.claim(stageId, filledTargets);
    }
    if (ending.state === "committed") await this.#checkUnplanned(ending);
    const { failed = [], others = [] } = Object.groupBy(
      this.units,
      (it) => it.errors.length + it.dead > 0 ? "failed" : "others",
    );
    for (const table of failed) this.#fail(table);
    if (ending.state !== "committed") return await this.#retry(others, ending);
    for (const table of others) await this.#succeed(table, ending);
  }

  async #hold(stageId: string): Promise<void> {
    const { targets } = this.parts;
    const plans = this.#plansOf(stageId);
    const tables = new Map(plans.map((it) => [it.name, this.#tableOf(it)]));
    for (const { child, parent, isImmediate } of await targets.hold(stageId, [...tables.keys()])) {
      this.#links.push({ child: tables.get(child)!, parent: tables.get(parent)!, isImmediate });
    }
    for (const plan of plans) {
      const table = this.#tableOf(plan);
      table.isNew ||= plan.action === "create";
      if (plan.definition === undefined || table.way?.sinkId !== stageId) continue;
      table.target = targets.toComparable(
        stageId,
        plan.name,
        plan.definition,
        table.due.rows.input,
      );
    }
  }

  async #decide(tables: readonly SyncedTable[]): Promise<void> {
    let maxKeys = MAX_KEYS;
    for (const table of tables) {
      await table.compare(maxKeys);
      const { difference } = table;
      if (difference.kind === "equal") continue;
      table.write = "whole";
      if (difference.kind === "unknown") continue;
      maxKeys -= difference.keys.length + difference.counts.deleted;
      if (!this.attempt.isWhole) table.write = difference.patch;
    }
    const shrinking = tables.filter(({ write }) => write === "whole" || write?.conditions.length);
    const emptied = findEmptied(shrinking, this.#links);
    const tied = tables.filter((it) => emptied.has(it) && it.write !== "whole");
    for (const table of tied) table.write = "whole";
    if (tied.length === 0) return;
    const names = tied.map(({ due }) => due.task.load.name).join(", ");
    this.parts.results.warn(
      "database_setup",
      `foreign keys of the target are checked at once, so ${names} must be replaced; to write only what differs, ` +
        "make the keys deferrable and remove their actions, or let the role set session_replication_role",
    );
  }

  /** Behind a route, only a row empties a target. Fails a table that has sent none, if its target keeps old rows. */
  async #checkUnplanned({ outputs }: Ending): Promise<void> {
    const { job, targets } = this.parts;
    const filled = new Set(outputs.values().flatMap(({ filledTargets = [] }) => filledTargets));
    const planned = new Set(
      this.#plans.flatMap(({ tables }) => tables.map(({ input }) => input?.metadata)),
    );
    for (
      const { write, rows, errors, due: { rows: { input } } } of job.input.kind === "dry_run"
        ? []
        : this.units
    ) {
      if (write === undefined || rows > 0 || planned.has(input.metadata)) continue;
      try {
        const name = await targets.findUnwritten(input, filled);
        if (name === undefined) continue;
        const text =
          `it is not written, since no row has passed the steps, and ${name} keeps its ` +
          "old rows; correct the `when` or filter that drops them, exclude the table, or remove its target";
        errors.push({ code: "job_failed", text, failureKind: "setup" });
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        errors.push(...error.toWarnings());
      }
    }
  }

  async #succeed(table: SyncedTable, { outputs }: Ending): Promise<void> {
    const fired = outputs.values().find(({ hasFiredTriggers }) => hasFiredTriggers);
    const isChecked = this.parts.job.input.kind !== "dry_run" && !fired?.acceptsTriggers;
    const text = isChecked ? await table.check(fired !== undefined) : undefined;
    const errors: Warning[] = text === undefined ? [] : [{ code: "target_differs", text }];
    if (errors.length > 0 && table.write === undefined) {
      return this.parts.results.fail(table.due.table, errors);
    }
    this.#end(table, await table.toResult(countDeleted(this.#plans, table.due.rows.input)), errors);
  }

  #end(
    { due: { table } }: SyncedTable,
    result: TableResult,
    errors: readonly Warning[] = [],
  ): void {
    const { results, report, synced } = this.parts;
    const earlier = this.attempt.unconfirmed?.get(table);
    const rows = earlier?.rows ?? 0;
    report.unconfirmedCount -= rows;
    if (result !== EQUAL) report.discardedCount += rows;
    synced.add(results.idOf(table));
    results.end(table, result === EQUAL ? earlier ?? result : result, errors);
  }

  #fail({ due: { table }, errors, dead, refusal = "see the dlq" }: SyncedTable): void {
    const { results } = this.parts;
    const reason = `${
      dead === 1 ? "1 of its rows is" : `${dead} of its rows are`
    } refused: ${refusal}`;
    results.fail(table, errors, { dead, ...dead > 0 && { reason } });
    if (dead > 0) {
      results.warn("target_not_written", `${subjectOf(table)} is left as it was, since ${reason}`);
    }
  }

  /** After a lost commit, a second comparison shows what the target has. Any other error is narrowed down to the tables that foreign keys join. */
  async #retry(tables: readonly SyncedTable[], { state, errors }: Ending): Promise<void> {
    const isLost = state === "unknown" ||
      errors.some(({ failureKind }) => failureKind === "no_answer");
    if (isLost && this.attempt.unconfirmed === undefined) {
      const unconfirmed = new Map<SnapshotTable, TableResult>();
      for (const it of state === "unknown" ? tables : []) {
        unconfirmed.set(it.due.table, await it.toResult());
      }
      return this.#add(tables, { unconfirmed });
    }
    const isEqual = ({ difference }: SyncedTable): boolean => difference.kind === "equal";
    const open = groupLinked(tables, this.#links).filter((group) => !group.every(isEqual));
    const rest = tables.filter((it) => open.some((group) => group.includes(it)));
    for (const table of tables) if (!rest.includes(table)) this.#end(table, EQUAL);
    if (errors.length === 0) return this.#add(rest, { isWhole: false });
    if (open.length > 1 && !isLost) {
      return open.forEach((group) => this.#add(group, { isWhole: false }));
    }
    // MySQL finds a conflict with a kept row only at the end, where it makes no dead letter.
    if (!isLost && rest.some(({ write }) => typeof write === "object")) {
      return this.#add(rest, { isWhole: true });
    }
    for (const table of rest) {
      if (isEqual(table)) this.#end(table, EQUAL);
      else this.parts.results.fail(table.due.table, errors);
    }
  }

  #add(tables: readonly SyncedTable[], attempt: Attempt): void {
    if (tables.length === 0) return;
    this.retries.push(
      new SyncGroup(this.parts, tables.map(({ due }) => due), { ...this.attempt, ...attempt }),
    );
  }

  #plansOf(stageId: string): readonly TablePlan[] {
    return this.#plans.find((it) => it.stageId === stageId)?.tables ?? [];
  }

  #tableOf({ input }: TablePlan): SyncedTable {
    return this.units.find(({ due }) => due.rows.input.metadata === input?.metadata) ??
      this.units[0]!;
  }
}
