/** Copies what is new in the tables of a database, from one snapshot. A table that fails does not stop the others. */
import type { WholeOptions } from "../whole/options.ts";
import { type Advice, adviceOf } from "../../steps/advice.ts";
import type { ProblemCode, Warning } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { loadIdOf, type TableLoad } from "../../steps/loads.ts";
import {
  type EarlierProgress,
  incrementOf,
  PermanentError,
  type Push,
  type TableIncrement,
  type TableOutcome,
  type TableStart,
} from "../../steps/step.ts";
import { CatalogChanged, type Run } from "../changes/ports.ts";
import { type Cursor, decodePosition } from "../polling/cursor.ts";
import { tickOf } from "../polling/reader.ts";
import { countRows, CursorQueries } from "./cursor_queries.ts";
import {
  type NightDatabase,
  type Snapshot,
  type SnapshotTable,
  subjectOf,
  type TableRules,
} from "./snapshot.ts";
import { type Change, findChange, relationOf, type TableFacts } from "./table_change.ts";
import { TableRows } from "./table_rows.ts";
import { chooseMethod, findColumns, hasName, keyOf, type Method } from "./table_rules.ts";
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

/** Runs a source that has a list of loads. After a lost connection, it is run again for the remaining tables. */
export async function copyTables(
  database: NightDatabase,
  options: WholeOptions,
  run: Run,
): Promise<void> {
  const { tables, cursor = [], cursors = [], key = [], overlap = 0 } = options;
  const night = incrementOf(run.context) as TableIncrement;
  const rules: TableRules = {
    ...night.rules,
    hasSeveralTables: tables !== undefined,
    cursors: [...cursor.length > 0 ? [{ columns: cursor }] : [], ...cursors],
    otherKey: key,
    overlapMs: overlap,
    timeoutMs: night.timeoutMs,
    advice: adviceOf(run.context.mode),
  };
  if (overlap > 0 && !rules.updates) {
    throw new PermanentError("overlap would write rows twice; give each sink a key, or remove it");
  }
  await new TablesCopy(database, night, rules, run).copy().catch((error: unknown) => {
    throw run.signal.aborted ? error : database.toError(error);
  });
}

class TablesCopy {
  #loads: ReadonlyMap<string, TableLoad> = new Map();
  #targets: ReadonlyMap<string, "empty" | "changed"> = new Map();
  /** The ids of the tables that have their result. */
  readonly #ended: Set<string>;

  constructor(
    private readonly database: NightDatabase,
    private readonly night: TableIncrement,
    private readonly rules: TableRules,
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
    const first = await database.open(this.rules, cleanUp);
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
    const second = await database.open(this.rules, later);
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
          this.rules.overlapMs,
        );
        const known = {
          table,
          method,
          queries,
          facts: facts[i]!,
          earlier,
          target: this.#targets.get(this.#idOf(table)),
          targetColumns,
        };
        const change = await findChange(known, this.rules, context);
        if (change !== undefined) changes.set(table, { change: { ...change, known } });
      });
    }
    return chosen.filter(({ table }) => !this.#ended.has(this.#idOf(table))).map((it) => ({
      ...it,
      ...changes.get(it.table),
    }));
  }

  #chooseMethods({ tables, skipped }: Snapshot): Surveyed[] {
    const { rules } = this;
    if (rules.hasSeveralTables) this.#checkSelection({ tables, skipped });
    const byTarget = Map.groupBy(tables, (it) => this.#nameOf(it).toLowerCase());
    return tables.filter((table) => !this.#ended.has(this.#idOf(table))).flatMap((table) => {
      const earlier = this.#loads.get(this.#idOf(table));
      const twin = byTarget.get(this.#nameOf(table).toLowerCase())?.find((it) => it !== table)
        ?.name;
      try {
        if (twin === undefined || earlier !== undefined) {
          return { table, method: chooseMethod(table, this.rules, earlier) };
        }
        throw new PermanentError(
          `${table.name?.schema}.${table.name?.name} would share its target with ${twin.schema}.${twin.name}; ` +
            `leave one out, or set ${rules.advice.options.into} to ` +
            "'${record.metadata.schema}_${record.metadata.table}'",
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
    for (const { table: name, columns } of this.rules.cursors) {
      if (tables.some((it) => name === undefined ? findColumns(it, columns) : hasName(it, name))) {
        continue;
      }
      const text = `${this.rules.advice.options.cursor}: no table of this copy has the ${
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
    while (prepared.length > 0) {
      const outcomes = await night.startTables(prepared.map((it) => this.#startOf(it)));
      const started = prepared.splice(0, outcomes.length);
      let readCount = 0;
      try {
        for (const it of started) {
          const isLast = prepared.length === 0 && it === started.at(-1);
          await this.#read(snapshot, it, outcomes[readCount++]!, isLast);
        }
      } finally {
        this.run.signal.throwIfAborted();
        await night.endTables();
        for (const [i, it] of started.slice(0, readCount).entries()) {
          const canUpdate = this.rules.updates && it.table.key.length > 0;
          if (outcomes[i]?.isReferred && canUpdate) prepared.unshift(asUpdate(it));
          else await this.#end(it, outcomes[i]!);
        }
      }
    }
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

  #startOf({ table, method, task: { load }, rows: { input } }: Prepared): TableStart {
    const replaces = method.kind === "replace";
    const shape = replaces ? input.shape : { ...input.shape, key: keyOf(table, this.rules) };
    return { load, input: { ...input, shape }, replaces };
  }

  /** Throws only if the snapshot is lost, or the job has ended. */
  async #read(
    snapshot: Snapshot,
    { table, task, rows }: Prepared,
    { errors }: TableOutcome,
    isLast: boolean,
  ): Promise<void> {
    const { night: { addPart }, run } = this;
    if (errors.length > 0 || run.context.mode.job?.isDryRun) return;
    const push: Push = async (records) => {
      await run.push(records);
      if (errors.length > 0) throw new PermanentError("a sink has failed");
    };
    try {
      await table.enter?.();
      await task.push(rows, { id: task.load.id, push, addPart });
    } catch (error) {
      run.signal.throwIfAborted();
      if (errors.length === 0) errors.push(this.#describe(error));
    }
    if (isLast) return;
    await rows.skipRest();
    await snapshot.reset();
  }

  async #end(
    { table, task, count }: Prepared,
    { errors, rows, dead }: TableOutcome,
  ): Promise<void> {
    const { load: { id, name }, action, notes } = task;
    if (errors.length === 0) {
      for (const text of notes) this.run.context.status.report({ kind: "note", text });
      await Promise.try(() => task.onEnded?.()).catch((error) =>
        errors.push(this.#describe(error))
      );
    }
    if (errors.length > 0) return this.#fail(table, errors, { rows, dead });
    this.#ended.add(id);
    this.night.addResult({ name, action, rows: count ?? rows, dead });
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
    return this.rules.hasSeveralTables
      ? loadIdOf("table", JSON.stringify([name?.schema, name?.name]))
      : ONLY_ID;
  }

  #nameOf({ name }: SnapshotTable): string {
    if (name === undefined) return "query";
    return this.rules.namesSchemas ? `${name.schema}.${name.name}` : name.name;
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
