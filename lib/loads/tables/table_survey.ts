/** Finds what is new in the tables of a database. A table that fails does not stop the others. */
import { sleep } from "../../base/wait.ts";
import { findStopped } from "../../databases/changes/exposed_tables.ts";
import type { Cursor } from "../../databases/tables/cursor.ts";
import { countRows, CursorQueries } from "../../databases/tables/cursor_queries.ts";
import type { Snapshot, SnapshotTable } from "../../databases/tables/snapshot.ts";
import { alignEntry } from "../../databases/tables/stored_entry.ts";
import { type Change, findChange, type TableFacts } from "../../databases/tables/table_change.ts";
import { metadataOf, TableRows } from "../../databases/tables/table_rows.ts";
import {
  chooseMethod,
  findColumns,
  hasName,
  type Method,
  tickOf,
} from "../../databases/tables/table_rules.ts";
import type { TableOffer } from "../../databases/tables/table_source.ts";
import { hidesAny } from "../../engine/catalog/mod.ts";
import { PermanentError, type TableLoad } from "../../steps/mod.ts";
import type { KeyReplay } from "./key_replay.ts";
import { cursorTask, type TableTask, wholeTask } from "./table_tasks.ts";
import type { DueTable, TableParts } from "./table_unit.ts";

/** `change` is set for a table with a cursor that needs a job. */
type Surveyed = {
  readonly table: SnapshotTable;
  readonly method: Method;
  readonly change?: Change & { readonly known: TableFacts };
};

/** All tables wait so long for open transactions, so that short ones hold no position back. */
const SHORT_WAIT_MS = 2_000;
/** The locks of a survey are released after so many tables, since a server has a limited number. */
const LOCKED_TABLES = 20;

export class TableSurvey implements AsyncDisposable {
  /** The latest one. */
  snapshot!: Snapshot;
  #connection = new AsyncDisposableStack();
  #attemptCount = 0;
  readonly #loads: ReadonlyMap<string, TableLoad>;
  /** The tables whose targets differ from what the last run has left, by the ids of their entries. */
  readonly #targets = new Map<string, "empty" | "changed">();

  constructor(
    private readonly parts: TableParts,
    private readonly offer: TableOffer,
    private readonly replay: KeyReplay | undefined,
  ) {
    this.#loads = new Map(parts.list?.kept.list.ofKind("table").map((it) => [it.id, it]));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#connection.disposeAsync();
  }

  /**
   * Gives the due tables of one snapshot at a time. A row with a lower cursor can be committed after a higher one, so
   * positions come from an earlier snapshot than rows.
   */
  async *findDue(): AsyncGenerator<DueTable[]> {
    const { rules, results, job: { input, clock, timers, signal } } = this.parts;
    await this.#findChangedTargets();
    const first = await this.#open();
    const moving = first.flatMap(({ change }) =>
      change?.newest ? { ...change, newest: change.newest } : []
    );
    const safe = new Map(moving.map((it) => [signatureOf(it), it.newest]));
    if (moving.length === 0 || input.kind === "dry_run") {
      return yield await this.#prepare(first, safe);
    }
    const version = await this.snapshot.readVersion?.();
    await this.snapshot.end();
    const ticks = moving.map((it) => tickOf(it.known.queries.order, it.newest, clock.wall()));
    await sleep(timers, Math.max(...ticks), signal);
    const hasTies = moving.some(({ newest }) => newest.length > 1);
    // A single table waits until the job's own timeout.
    const limitMs = rules.hasSeveralTables || !first.every(needsWait) ? SHORT_WAIT_MS : Infinity;
    const reason = await this.snapshot.waitForTransactions(limitMs, hasTies);
    const second = await this.#renew(version) ? first : await this.#open();
    if (reason === undefined) return yield await this.#prepare(second, safe);
    const others = second.filter((it) => !needsWait(it));
    if (others.some(({ change }) => change?.newest)) {
      results.note(
        "a transaction is still open in the source, so the next run reads the new rows again",
      );
    }
    yield await this.#prepare(others, new Map());
    if (others.length === second.length) return;
    // A table that has failed can leave its rows in the connection.
    await this.#connect();
    await this.snapshot.end();
    const text = await this.snapshot.waitForTransactions(rules.timeoutMs, hasTies);
    if (text === undefined) return yield await this.#prepare(await this.#open(), safe);
    for (const { table } of second.filter(needsWait)) {
      results.fail(table, [{ code: "job_failed", text }]);
    }
  }

  async #connect(): Promise<Snapshot> {
    await this.#connection.disposeAsync();
    this.#connection = new AsyncDisposableStack();
    return this.snapshot = await this.offer.database.open(this.parts.rules, this.#connection);
  }

  /** Returns whether a new snapshot equals the one with this version, so that its survey holds. */
  async #renew(version: string | undefined): Promise<boolean> {
    if (version === undefined) return false;
    await this.snapshot.begin();
    return await this.snapshot.readVersion?.() === version;
  }

  async #findChangedTargets(): Promise<void> {
    for (const targets of this.parts.list?.targets.values() ?? []) {
      for (const [id, change] of await targets.findChanged()) {
        if (this.#targets.get(id) !== "empty") this.#targets.set(id, change);
      }
    }
  }

  /** Takes a snapshot, and surveys the tables that have no result yet. */
  async #open(): Promise<Surveyed[]> {
    const { parts: { rules, results }, offer: { context: { status } } } = this;
    const snapshot = await this.#connect();
    const chosen = await this.#withoutExposed(snapshot, this.#chooseMethods(snapshot));
    if (this.replay !== undefined) return chosen.map(withoutReplace);
    const ordered = chosen.flatMap(({ table, method }) =>
      method.kind === "cursor" ? { table, method } : []
    );
    const facts = await snapshot.readFacts(
      ordered.map(({ table, method }) => [table, method.cursor[0]!.name]),
    );
    const changes = new Map<SnapshotTable, Pick<Surveyed, "change">>();
    for (const [i, { table, method }] of ordered.entries()) {
      const stored = this.#loads.get(results.idOf(table));
      const earlier = stored && alignEntry(stored, method.cursor, table.included);
      const { target = "", columns } = earlier ?? {};
      const targetColumns = target && columns === undefined
        ? await this.#readTargetColumns(target)
        : undefined;
      await this.#attempt(snapshot, table, async () => {
        const order = await table.orderBy(method.cursor);
        const queries = new CursorQueries(snapshot, table, method.cursor, order, rules);
        const known = {
          table,
          method,
          queries,
          facts: facts[i]!,
          earlier,
          target: this.#targets.get(results.idOf(table)),
          targetColumns,
          rules,
          status,
        };
        const change = await findChange(known);
        if (change !== undefined) changes.set(table, { change: { ...change, known } });
      });
    }
    return chosen.filter(({ table }) => !results.has(table)).map((it) => ({
      ...it,
      ...changes.get(it.table),
    }));
  }

  async #readTargetColumns(name: string): Promise<readonly string[] | undefined> {
    const { source: { spec, rules }, list } = this.parts;
    // With a key, a column that a step removes only has the table read once more.
    if (spec.stages.length > 2 && !rules.updates) return undefined;
    return await list?.kept.withTable((table) => table.readColumns(name));
  }

  #chooseMethods({ tables, skipped }: Snapshot): Surveyed[] {
    const { rules, results } = this.parts;
    if (rules.hasSeveralTables) this.#checkSelection({ tables, skipped });
    const byTarget = Map.groupBy(tables, (it) => results.nameOf(it).toLowerCase());
    return tables.filter((table) => !results.has(table)).flatMap((table) => {
      const earlier = this.#loads.get(results.idOf(table));
      const twin = byTarget.get(results.nameOf(table).toLowerCase())?.find((it) => it !== table)
        ?.name;
      try {
        if (twin === undefined || earlier !== undefined) {
          return { table, method: chooseMethod(table, rules, earlier) };
        }
        throw new PermanentError(
          `${table.name?.schema}.${table.name?.name} would share its target with ${twin.schema}.${twin.name}; ` +
            `leave one out, or set ${rules.advice.options.into} to ` +
            "'${record.metadata.schema}_${record.metadata.table}'",
        );
      } catch (error) {
        results.fail(table, [results.describe(error)]);
        return [];
      }
    });
  }

  /** Fails the tables that must stop for a mask. Throws DecisionError if all must. */
  async #withoutExposed({ tables, skipped }: Snapshot, chosen: Surveyed[]): Promise<Surveyed[]> {
    const { source: { spec, stage }, list, results } = this.parts;
    const methods = new Map(chosen.map(({ table, method }) => [table, method]));
    const keyed = tables.map((it) => ({ ...it, key: methods.get(it)?.key ?? [] }));
    const reasons = await findStopped(this.offer.context, keyed, skipped);
    for (const [table, method] of methods) {
      const text = reasons[tables.indexOf(table)];
      if (text !== undefined) {
        results.fail(table, [{ code: "job_failed", text, failureKind: "mask" }]);
      }
      if (method.kind !== "cursor" || list === undefined) continue;
      const columns = method.cursor.map(({ name }) => name);
      list.kept.hasHiddenValues ||= hidesAny(spec, stage.id, {
        metadata: metadataOf(table),
        columns,
      });
    }
    return chosen.filter(({ table }) => !results.has(table));
  }

  /** After a typo in `--cursor`, all tables would be replaced. Throws PermanentError. */
  #checkSelection({ tables, skipped }: Pick<Snapshot, "tables" | "skipped">): void {
    const { rules, results } = this.parts;
    for (const table of skipped) results.skip(table);
    if (skipped.length > 0) return;
    for (const { table: name, columns } of rules.cursors) {
      if (tables.some((it) => name === undefined ? findColumns(it, columns) : hasName(it, name))) {
        continue;
      }
      const text = `${rules.advice.options.cursor}: no table of this copy has the ${
        name === undefined ? `column ${columns}` : `name ${name}`
      }`;
      if (this.#loads.size === 0) throw new PermanentError(`${text}; correct it`);
      results.warn("option_doubtful", text);
    }
    const ids = new Set(tables.map((it) => results.idOf(it)));
    const gone = this.#loads.values()
      .filter(({ id }) => !ids.has(id) && this.#targets.get(id) !== "empty");
    for (const { name } of rules.syncs ? [] : gone) {
      results.warn(
        "input_left_out",
        `table ${name} is no longer copied, since it is gone or left out; its target keeps its rows`,
      );
    }
  }

  async #prepare(
    surveyed: readonly Surveyed[],
    safe: ReadonlyMap<string, Cursor>,
  ): Promise<DueTable[]> {
    const { snapshot, parts: { job, results } } = this;
    const due: DueTable[] = [];
    for (const it of surveyed) {
      const { table, method, change } = it;
      if (method.kind === "cursor" && change === undefined && this.replay === undefined) {
        results.end(table, { action: "unchanged", rows: 0, dead: 0 });
        continue;
      }
      await this.#attempt(snapshot, table, async () => {
        const task = await this.#planTask(it, change && safe.get(signatureOf(change)));
        if (task === undefined) return;
        const where = task.scans.map((scan) => `(${scan.where})`).join(" or ") || "false";
        const count = job.input.kind === "dry_run" && method.kind !== "sync"
          ? await countRows(snapshot, table, where)
          : undefined;
        const rows = new TableRows(table, await table.prepare(task.scans));
        due.push({ snapshot, table, method, task, rows, count });
      });
    }
    await snapshot.reset();
    snapshot.release?.();
    return due;
  }

  async #planTask(
    { table, method, change }: Surveyed,
    safe: Cursor | undefined,
  ): Promise<TableTask | undefined> {
    const { results } = this.parts;
    const id = results.idOf(table);
    const entry: TableLoad = {
      kind: "table",
      id,
      rows: 0,
      cursor: [],
      ...this.#loads.get(id),
      name: results.nameOf(table),
    };
    if (this.replay !== undefined) return this.replay.taskOf(table, method, entry);
    if (method.kind !== "cursor") return wholeTask(table, method, entry);
    return change && await cursorTask(change.known, change, safe, entry);
  }

  /** An error is that of the table if the snapshot survives it. */
  async #attempt(
    snapshot: Snapshot,
    table: SnapshotTable,
    task: () => Promise<void>,
  ): Promise<void> {
    const { job, results } = this.parts;
    try {
      await table.enter?.();
      await task();
    } catch (error) {
      job.signal.throwIfAborted();
      await snapshot.reset().catch(() => Promise.reject(error));
      return results.fail(table, [results.describe(error)]);
    }
    if (table.enter || ++this.#attemptCount % LOCKED_TABLES === 0) await snapshot.reset();
  }
}

/** A replay delivers only some rows. */
function withoutReplace({ table, method }: Surveyed): Surveyed {
  return {
    table,
    method: method.kind === "cursor" || method.kind === "update"
      ? method
      : { ...method, kind: "update", key: table.key },
  };
}

/** A position holds in the second snapshot only if none of this has changed. */
function signatureOf(
  { known: { facts: { name, oid, files }, method }, last }: NonNullable<Surveyed["change"]>,
): string {
  return JSON.stringify([name, oid, files, method.cursor, last]);
}

/** Without a key, only the rows before a safe position can be copied. */
function needsWait({ method, change }: Surveyed): boolean {
  return method.key.length === 0 && change?.newest !== undefined;
}
