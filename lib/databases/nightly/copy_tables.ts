/** Copies what is new in the tables of a database, from one snapshot. A table that fails does not stop the others. */
import { type Advice, adviceOf } from "../../steps/advice.ts";
import type { ProblemCode, Warning } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { loadIdOf, type TableLoad } from "../../steps/loads.ts";
import {
  type EarlierProgress,
  PermanentError,
  type TableIncrement,
  type TableJob,
} from "../../steps/step.ts";
import { CatalogChanged, type Run } from "../changes/ports.ts";
import { type Cursor, decodePosition } from "../polling/cursor.ts";
import { tickOf } from "../polling/reader.ts";
import { countRows, CursorQueries } from "./cursor_queries.ts";
import { type NightDatabase, type Snapshot, type SnapshotTable, subjectOf } from "./snapshot.ts";
import { type Change, findChange, relationOf, type TableFacts } from "./table_change.ts";
import { TableRows } from "./table_rows.ts";
import { chooseMethod, findColumns, hasName, type Method } from "./table_rules.ts";
import { cursorTask, replayTask, type TableTask, wholeTask } from "./table_tasks.ts";

/** `change` is set for a table with a cursor that needs a job. */
type Surveyed = {
  readonly table: SnapshotTable;
  readonly method: Method;
  readonly change?: Change & { readonly known: TableFacts };
};

type Prepared = Surveyed & {
  readonly task: TableTask;
  readonly rows: TableRows;
  readonly count: number | undefined;
};

/** The id of the entry of a copy that reads one table or query. */
const ONLY_ID = loadIdOf("table", "");
const DAY_MS = 86_400_000;

/** Runs the source of a job of `copy --data-dir`. After a lost connection, it is run again for the remaining tables. */
export async function copyTables(database: NightDatabase, run: Run): Promise<void> {
  const { mode: { job }, pipelineId, stageId } = run.context;
  if (job?.increment?.kind === "table") {
    await job.declare?.(pipelineId, stageId, { tables: [job.increment.input] });
    await job.waitForStart?.();
    await job.increment.read(run);
  } else if (job?.increment?.kind === "tables") {
    await new TablesCopy(database, job.increment.night, run).copy().catch((error: unknown) => {
      throw run.signal.aborted ? error : database.toError(error);
    });
  }
}

class TablesCopy {
  #loads: ReadonlyMap<string, TableLoad> = new Map();
  #targets: ReadonlyMap<string, "empty" | "changed"> = new Map();
  /** The ids of the tables that have their result. */
  readonly #ended: Set<string>;

  constructor(
    private readonly database: NightDatabase,
    private readonly night: TableIncrement,
    private readonly run: Run,
  ) {
    this.#ended = run.context.keep("ended tables", () => new Set());
  }

  /** A row with a lower cursor can be committed after a higher one. So positions come from an earlier snapshot than rows. */
  async copy(): Promise<void> {
    const { database, night, run: { context, signal } } = this;
    const advice = adviceOf(this.run.context.mode);
    const loads = await night.open((earlier) => convert(earlier, advice));
    this.#loads = new Map(loads.map((load) => [load.id, load]));
    this.#targets = await night.findChangedTargets();
    await using cleanUp = new AsyncDisposableStack();
    const first = await database.open(night.rules, cleanUp);
    const surveyed = await this.#survey(first);
    const moving = surveyed.flatMap(({ change }) =>
      change?.newest ? { ...change, newest: change.newest } : []
    );
    const safe = new Map(moving.map((it) => [signatureOf(it), it.newest]));
    if (moving.length === 0 || context.mode.job?.isDryRun) {
      return await this.#load(first, surveyed, safe);
    }
    await cleanUp.disposeAsync();
    await sleep(
      context.timers,
      Math.max(...moving.map((it) => tickFor(it, context.clock.wall()))),
      signal,
    );
    await database.waitForTransactions(moving.some(({ newest }) => newest.length > 1));
    await using later = new AsyncDisposableStack();
    const second = await database.open(night.rules, later);
    await this.#load(second, await this.#survey(second), safe);
  }

  async #survey(snapshot: Snapshot): Promise<Surveyed[]> {
    const { night, run: { context } } = this;
    const chosen = this.#chooseMethods(snapshot);
    if (night.replay !== undefined) return chosen.map(withoutReplace);
    const ordered = chosen.flatMap(({ table, method }) =>
      method.kind === "cursor" ? { table, method } : []
    );
    const facts = await snapshot.readFacts(
      ordered.map(({ table, method }) => [table, method.cursor[0]!.name]),
    );
    const changes = new Map<SnapshotTable, Pick<Surveyed, "change">>();
    for (const [i, { table, method }] of ordered.entries()) {
      const earlier = this.#loads.get(this.#idOf(table));
      const { target = "", columns } = earlier ?? {};
      const targetColumns = target && columns === undefined
        ? await night.readTargetColumns(target)
        : undefined;
      await this.#attempt(snapshot, table, async () => {
        const order = await table.orderBy(method.cursor);
        const queries = new CursorQueries(
          snapshot,
          table,
          method.cursor,
          order,
          night.rules.overlapMs,
        );
        const known = {
          table,
          method,
          queries,
          facts: facts[i]!,
          earlier,
          target: this.#targets.get(target),
          targetColumns,
        };
        const change = await findChange(known, night.rules, context);
        if (change !== undefined) changes.set(table, { change: { ...change, known } });
      });
    }
    return chosen.filter(({ table }) => !this.#ended.has(this.#idOf(table))).map((it) => ({
      ...it,
      ...changes.get(it.table),
    }));
  }

  #chooseMethods({ tables, skipped }: Snapshot): Surveyed[] {
    const { night, night: { rules } } = this;
    if (rules.hasSeveralTables) this.#checkSelection({ tables, skipped });
    const byTarget = Map.groupBy(tables, (it) => this.#nameOf(it).toLowerCase());
    return tables.filter((table) => !this.#ended.has(this.#idOf(table))).flatMap((table) => {
      const earlier = this.#loads.get(this.#idOf(table));
      const twin = byTarget.get(this.#nameOf(table).toLowerCase())?.find((it) => it !== table)
        ?.name;
      try {
        if (twin === undefined || earlier !== undefined) {
          return { table, method: chooseMethod(table, night.rules, earlier) };
        }
        throw new PermanentError(
          `${table.name?.schema}.${table.name?.name} would share its target with ${twin.schema}.${twin.name}; ` +
            "leave one out, or add --into '${record.metadata.schema}_${record.metadata.table}'",
        );
      } catch (error) {
        this.#fail(table, [this.#describe(error)]);
        return [];
      }
    });
  }

  /** After a typo in `--cursor`, all tables would be replaced. Throws PermanentError. */
  #checkSelection({ tables, skipped }: Pick<Snapshot, "tables" | "skipped">): void {
    const { night, run: { context: { status } } } = this;
    const warn = (code: ProblemCode, text: string): void =>
      void status.report({ kind: "warning", code, key: text, text });
    for (const { sqlName: name, problem } of skipped) {
      night.addError(problem);
      night.addResult({ name, action: "failed" });
    }
    if (skipped.length > 0) return;
    for (const { table: name, columns } of night.rules.cursors) {
      if (tables.some((it) => name === undefined ? findColumns(it, columns) : hasName(it, name))) {
        continue;
      }
      const text = `--cursor: no table of this copy has the ${
        name === undefined ? `column ${columns}` : `name ${name}`
      }`;
      if (this.#loads.size === 0) throw new PermanentError(`${text}; correct it`);
      warn("option_doubtful", text);
    }
    const ids = new Set(tables.map((it) => this.#idOf(it)));
    for (const { name } of this.#loads.values().filter(({ id }) => !ids.has(id))) {
      warn(
        "input_left_out",
        `table ${name} is no longer copied, since it is gone or left out; its target keeps its rows`,
      );
    }
  }

  async #load(
    snapshot: Snapshot,
    surveyed: readonly Surveyed[],
    safe: ReadonlyMap<string, Cursor>,
  ): Promise<void> {
    const { night, run: { context } } = this;
    const prepared: Prepared[] = [];
    for (const it of surveyed) {
      const { table, method, change } = it;
      if (method.kind === "cursor" && change === undefined && night.replay === undefined) {
        night.addResult({ name: this.#nameOf(table), action: "unchanged", rows: 0, dead: 0 });
        continue;
      }
      await this.#attempt(snapshot, table, async () => {
        const task = await this.#planTask(it, change && safe.get(signatureOf(change)));
        if (task === undefined) return;
        const where = task.scans.map((scan) => `(${scan.where})`).join(" or ") || "false";
        const count = context.mode.job?.isDryRun
          ? await countRows(snapshot, table, where)
          : undefined;
        prepared.push({
          ...it,
          task,
          count,
          rows: new TableRows(table, await table.prepare(task.scans)),
        });
      });
    }
    snapshot.release?.();
    for (const it of prepared) await this.#runTask(snapshot, it, it === prepared.at(-1));
  }

  async #planTask(
    { table, method, change }: Surveyed,
    safe: Cursor | undefined,
  ): Promise<TableTask | undefined> {
    const id = this.#idOf(table);
    const entry: TableLoad = {
      kind: "table",
      id,
      rows: 0,
      cursor: [],
      ...this.#loads.get(id),
      name: this.#nameOf(table),
    };
    if (this.night.replay !== undefined) return replayTask(table, method, entry, this.night.replay);
    if (method.kind !== "cursor") return wholeTask(table, method, entry);
    return change && await cursorTask(change.known, change, safe, entry);
  }

  async #runTask(
    snapshot: Snapshot,
    prepared: Prepared,
    isLast: boolean,
  ): Promise<void> {
    const { night, run: { context, signal } } = this;
    const { table, method, task, task: { load, action }, rows, count } = prepared;
    let hasReadFailed = false;
    const read: TableJob["read"] = (own, addPart) =>
      task.push(rows, { id: load.id, push: own.push, addPart }).catch((error: unknown) => {
        if (own.signal.aborted) throw error;
        hasReadFailed = true;
        throw new PermanentError(this.#describe(error));
      });
    await table.enter?.();
    const job = {
      load,
      input: rows.input,
      key: method.key,
      replaces: method.kind === "replace",
      read,
    };
    const { errors: jobErrors, isReferred, ...counts } = await night.runTable(job, signal);
    if (isReferred && table.key.length > 0) {
      return await this.#runTask(snapshot, asUpdate(prepared), isLast);
    }
    for (const text of jobErrors.length === 0 ? task.notes : []) {
      context.status.report({ kind: "note", text });
    }
    if (!isLast) await rows.skipRest();
    if (hasReadFailed) await snapshot.reset();
    const errors = [...jobErrors];
    if (errors.length === 0) {
      await Promise.try(() => task.onEnded?.()).catch((error) =>
        errors.push(this.#describe(error))
      );
    }
    if (errors.length > 0) this.#fail(table, errors, counts);
    else {
      this.#ended.add(load.id);
      night.addResult({ name: load.name, action, ...counts, rows: count ?? counts.rows });
    }
    if (!isLast && !hasReadFailed) await snapshot.reset();
  }

  /** An error is that of the table if the snapshot survives it. */
  async #attempt(
    snapshot: Snapshot,
    table: SnapshotTable,
    task: () => Promise<void>,
  ): Promise<void> {
    try {
      await table.enter?.();
      await task();
    } catch (error) {
      this.run.signal.throwIfAborted();
      await snapshot.reset().catch(() => Promise.reject(error));
      return this.#fail(table, [this.#describe(error)]);
    }
    await snapshot.reset();
  }

  #fail(table: SnapshotTable, errors: readonly Warning[], counts = { rows: 0, dead: 0 }): void {
    this.#ended.add(this.#idOf(table));
    for (const { code, text } of errors) this.night.addError(`${subjectOf(table)}: ${text}`, code);
    this.night.addResult({ name: this.#nameOf(table), action: "failed", ...counts });
  }

  #describe(error: unknown): Warning {
    const text = error instanceof CatalogChanged
      ? "it was altered or truncated during the run; run the copy again"
      : this.database.toError(error).message;
    return { code: "job_failed", text };
  }

  #idOf({ name }: SnapshotTable): string {
    return this.night.rules.hasSeveralTables
      ? loadIdOf("table", JSON.stringify([name?.schema, name?.name]))
      : ONLY_ID;
  }

  #nameOf({ name }: SnapshotTable): string {
    if (name === undefined) return "query";
    return this.night.rules.namesSchemas ? `${name.schema}.${name.name}` : name.name;
  }
}

/** A replay delivers only some rows. */
function withoutReplace({ table, method }: Surveyed): Surveyed {
  return {
    table,
    method: method.kind === "replace" ? { ...method, kind: "update", key: table.key } : method,
  };
}

function asUpdate(prepared: Prepared): Prepared {
  const { table, task } = prepared;
  const reason = "it has no cursor, and another table of the target refers to it";
  const notes = [`${subjectOf(table)} is read whole and keeps its deleted rows, since ${reason}`];
  return {
    ...prepared,
    method: { kind: "update", key: table.key, reason },
    task: { ...task, action: "reread", notes },
  };
}

/** A position holds in the second snapshot only if none of this has changed. */
function signatureOf(
  { known: { facts: { name, oid, files }, method }, last }: NonNullable<Surveyed["change"]>,
): string {
  return JSON.stringify([name, oid, files, method.cursor, last]);
}

/** No row still gets a time of the day before yesterday from the clock. */
function tickFor(
  { known, newest }: { readonly known: TableFacts; readonly newest: Cursor },
  nowMs: number,
): number {
  const dayMs = Date.parse(/\d{4}-\d\d-\d\d/.exec(newest[0] ?? "")?.[0] ?? "");
  return nowMs - dayMs > 2 * DAY_MS ? 0 : tickOf(relationOf(known), newest);
}

/** 0.6.0 has the position of one table or query. */
function convert({ points }: EarlierProgress, advice: Advice): TableLoad[] {
  const stored = points.get(0)?.position;
  if (!stored?.length) return [];
  const columns = Object.keys(JSON.parse(new TextDecoder().decode(stored)));
  const { cursor: position, origin } = decodePosition(stored, columns, [], advice);
  return [{
    kind: "table",
    id: ONLY_ID,
    name: origin?.name ?? "",
    rows: 0,
    cursor: columns,
    position,
    origin,
  }];
}
