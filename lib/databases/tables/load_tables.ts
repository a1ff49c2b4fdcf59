/** Copies what is new in the tables of a database, from one snapshot. A table that fails does not stop the others. */
import type { Advice } from "../../steps/advice.ts";
import type { ProblemCode, Warning } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { loadIdOf, type TableLoad } from "../../steps/loads.ts";
import {
  type EarlierProgress,
  findFailureKind,
  type LoadResult,
  PermanentError,
  type Push,
  type TableIncrement,
  type TableOutcome,
  type TableStart,
} from "../../steps/step.ts";
import { findStopped } from "../changes/exposed_tables.ts";
import { CatalogChanged, type Run } from "../changes/ports.ts";
import { type Cursor, decodePosition } from "./cursor.ts";
import { countRows, CursorQueries } from "./cursor_queries.ts";
import {
  type Snapshot,
  type SnapshotTable,
  subjectOf,
  type TableDatabase,
  type TableRules,
} from "./snapshot.ts";
import { type Change, findChange, type TableFacts } from "./table_change.ts";
import { findStale } from "./stale_targets.ts";
import { type SyncHost, TablesSync } from "./sync_tables.ts";
import { metadataOf, TableRows } from "./table_rows.ts";
import {
  checkSync,
  chooseMethod,
  findColumns,
  hasName,
  keyOf,
  type Method,
  tickOf,
} from "./table_rules.ts";
import {
  cursorTask,
  replayTask,
  type ScanTask,
  scanTask,
  type TableTask,
  wholeTask,
} from "./table_tasks.ts";
import { alignEntry, toEntry } from "./stored_entry.ts";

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
/** All tables wait so long for open transactions, so that short ones hold no position back. */
const SHORT_WAIT_MS = 2_000;
/** The locks of a survey are released after so many tables, since a server has a limited number. */
const LOCKED_TABLES = 20;

/** Runs a source that has a list of loads. After a lost connection, it is run again for the remaining tables. */
export class TablesLoad {
  #snapshot!: Snapshot;
  #connection = new AsyncDisposableStack();
  #attemptCount = 0;
  #loads: ReadonlyMap<string, TableLoad> = new Map();
  #targets: ReadonlyMap<string, "empty" | "changed"> = new Map();
  /** The ids of the tables that have their result, and the names of skipped ones. */
  readonly #ended: Set<string>;
  /** The ids of the tables that equal their targets. */
  readonly #synced = new Set<string>();

  constructor(
    private readonly database: TableDatabase,
    private readonly list: TableIncrement,
    private readonly rules: TableRules,
    private readonly run: Run,
  ) {
    this.#ended = run.context.keep("ended tables", () => new Set());
  }

  async load(): Promise<void> {
    const { list, rules: { advice, overlapMs, updates }, run: { context: { mode } } } = this;
    if (overlapMs > 0 && !updates) {
      throw new PermanentError(
        `${advice.options.overlap} would write rows twice; give each sink a key, or remove it`,
      );
    }
    checkSync(this.rules, mode);
    if (mode.kind === "continuing_job") {
      const loads = await list.open((earlier) => convert(earlier, advice));
      this.#loads = new Map(loads.map((load) => [load.id, load]));
      this.#targets = await list.findChangedTargets();
    }
    await this.#loadAll().finally(() => this.#connection.disposeAsync());
    this.#warnOfStale();
  }

  #warnOfStale(): void {
    const { list, rules: { selection }, run: { context: { status } } } = this;
    const { tables, skipped } = this.#snapshot;
    const others = tables.filter((it) => !this.#synced.has(this.#idOf(it)))
      .map((it) => this.#nameOf(it)).concat(skipped.map(({ sqlName }) => sqlName));
    const names = findStale(list.listUnclaimed(), selection, others);
    if (names.length === 0) return;
    const text = `no table of the source fills ${names.join(", ")} in the target; remove what is ` +
      "stale, unless another job writes to it";
    status.report({ kind: "warning", code: "target_layout", key: "stale", text });
  }

  /** A row with a lower cursor can be committed after a higher one. So positions come from an earlier snapshot than rows. */
  async #loadAll(): Promise<void> {
    const { rules, run: { context: { mode, clock, timers }, signal } } = this;
    const first = await this.#open();
    const moving = first.flatMap(({ change }) =>
      change?.newest ? { ...change, newest: change.newest } : []
    );
    const safe = new Map(moving.map((it) => [signatureOf(it), it.newest]));
    if (moving.length === 0 || mode.job?.isDryRun) return await this.#load(first, safe);
    const version = await this.#snapshot.readVersion?.();
    await this.#snapshot.end();
    const ticks = moving.map((it) => tickOf(it.known.queries.order, it.newest, clock.wall()));
    await sleep(timers, Math.max(...ticks), signal);
    const hasTies = moving.some(({ newest }) => newest.length > 1);
    // A single table waits until the job's own timeout.
    const limitMs = rules.hasSeveralTables || !first.every(needsWait) ? SHORT_WAIT_MS : Infinity;
    const reason = await this.#snapshot.waitForTransactions(limitMs, hasTies);
    const second = await this.#renew(version) ? first : await this.#open();
    if (reason === undefined) return await this.#load(second, safe);
    const others = second.filter((it) => !needsWait(it));
    if (others.some(({ change }) => change?.newest)) {
      const text =
        "a transaction is still open in the source, so the next run reads the new rows again";
      this.run.context.status.report({ kind: "note", text });
    }
    await this.#load(others, new Map());
    if (others.length === second.length) return;
    // A table that has failed can leave its rows in the connection.
    await this.#connect();
    await this.#snapshot.end();
    const text = await this.#snapshot.waitForTransactions(rules.timeoutMs, hasTies);
    if (text === undefined) return await this.#load(await this.#open(), safe);
    for (const { table } of second.filter(needsWait)) {
      this.#fail(table, [{ code: "job_failed", text }]);
    }
  }

  async #connect(): Promise<Snapshot> {
    await this.#connection.disposeAsync();
    this.#connection = new AsyncDisposableStack();
    return this.#snapshot = await this.database.open(this.rules, this.#connection);
  }

  /** Returns whether a new snapshot equals the one with this version, so that its survey holds. */
  async #renew(version: string | undefined): Promise<boolean> {
    if (version === undefined) return false;
    await this.#snapshot.begin();
    return await this.#snapshot.readVersion?.() === version;
  }

  /** Takes a snapshot, and surveys the tables that have no result yet. */
  async #open(): Promise<Surveyed[]> {
    const { list, rules, run: { context: { status } } } = this;
    const snapshot = await this.#connect();
    const chosen = await this.#withoutExposed(snapshot, this.#chooseMethods(snapshot));
    if (list.replay !== undefined) return chosen.map(withoutReplace);
    const ordered = chosen.flatMap(({ table, method }) =>
      method.kind === "cursor" ? { table, method } : []
    );
    const facts = await snapshot.readFacts(
      ordered.map(({ table, method }) => [table, method.cursor[0]!.name]),
    );
    const changes = new Map<SnapshotTable, Pick<Surveyed, "change">>();
    for (const [i, { table, method }] of ordered.entries()) {
      const stored = this.#loads.get(this.#idOf(table));
      const earlier = stored && alignEntry(stored, method.cursor, table.included);
      const { target = "", columns } = earlier ?? {};
      const targetColumns = target && columns === undefined
        ? await list.readTargetColumns(target)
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
          target: this.#targets.get(this.#idOf(table)),
          targetColumns,
          rules,
          status,
        };
        const change = await findChange(known);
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

  /** Fails the tables that must stop for a mask. Throws DecisionError if all must. */
  async #withoutExposed({ tables, skipped }: Snapshot, chosen: Surveyed[]): Promise<Surveyed[]> {
    const methods = new Map(chosen.map(({ table, method }) => [table, method]));
    const keyed = tables.map((it) => ({ ...it, key: methods.get(it)?.key ?? [] }));
    const reasons = await findStopped(this.run.context, keyed, skipped);
    for (const [table, method] of methods) {
      const text = reasons[tables.indexOf(table)];
      if (text !== undefined) this.#fail(table, [this.#describe(new PermanentError(text))]);
      if (method.kind !== "cursor") continue;
      const columns = method.cursor.map(({ name }) => name);
      this.list.onCursor({ metadata: metadataOf(table), columns });
    }
    return chosen.filter(({ table }) => !this.#ended.has(this.#idOf(table)));
  }

  /** After a typo in `--cursor`, all tables would be replaced. Throws PermanentError. */
  #checkSelection({ tables, skipped }: Pick<Snapshot, "tables" | "skipped">): void {
    const { list, run: { context: { status } } } = this;
    const warn = (code: ProblemCode, text: string): void =>
      void status.report({ kind: "warning", code, key: text, text });
    for (const { sqlName: name, problem } of skipped) {
      if (this.#ended.has(name)) continue;
      this.#ended.add(name);
      list.addError(problem);
      list.addResult({ name, action: "failed" });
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
    const gone = this.#loads.values()
      .filter(({ id }) => !ids.has(id) && this.#targets.get(id) !== "empty");
    for (const { name } of this.rules.syncs ? [] : gone) {
      warn(
        "input_left_out",
        `table ${name} is no longer copied, since it is gone or left out; its target keeps its rows`,
      );
    }
  }

  async #load(surveyed: readonly Surveyed[], safe: ReadonlyMap<string, Cursor>): Promise<void> {
    const { list, run: { context } } = this;
    const snapshot = this.#snapshot;
    const prepared: Prepared[] = [];
    for (const it of surveyed) {
      const { table, method, change } = it;
      if (method.kind === "cursor" && change === undefined && list.replay === undefined) {
        this.#ended.add(this.#idOf(table));
        list.addResult({ name: this.#nameOf(table), action: "unchanged", rows: 0, dead: 0 });
        continue;
      }
      await this.#attempt(snapshot, table, async () => {
        const task = await this.#planTask(it, change && safe.get(signatureOf(change)));
        if (task === undefined) return;
        const where = task.scans.map((scan) => `(${scan.where})`).join(" or ") || "false";
        const count = context.mode.job?.isDryRun && method.kind !== "sync"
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
    await snapshot.reset();
    snapshot.release?.();
    const synced = prepared.filter(({ method }) => method.kind === "sync")
      .map(({ table, rows, task: { load, scans } }) => ({ table, rows, load, whole: scans[0]! }));
    const sync = new TablesSync(this.#syncHost(snapshot), synced);
    await sync.next();
    await this.#loadListed(snapshot, prepared.filter(({ method }) => method.kind !== "sync"));
    // A round can have failed for a row that refers to a new one of a table with a cursor.
    while (await sync.next());
  }

  async #loadListed(snapshot: Snapshot, prepared: Prepared[]): Promise<void> {
    const { list } = this;
    while (prepared.length > 0) {
      const outcomes = await list.startTables(prepared.map((it) => this.#startOf(it)));
      const started = prepared.splice(0, outcomes.length);
      let readCount = 0;
      try {
        for (const it of started) {
          const isLast = prepared.length === 0 && it === started.at(-1) && !this.rules.syncs;
          await this.#read(snapshot, it, outcomes[readCount++]!, isLast);
        }
      } finally {
        this.run.signal.throwIfAborted();
        await list.endTables();
        for (const [i, it] of started.slice(0, readCount).entries()) {
          const canUpdate = this.rules.updates && it.table.key.length > 0;
          if (outcomes[i]?.isReferred && canUpdate) prepared.unshift(asUpdate(it));
          else await this.#end(it, outcomes[i]!);
        }
      }
    }
  }

  #syncHost(snapshot: Snapshot): SyncHost {
    return {
      snapshot,
      list: this.list,
      run: this.run,
      read: ({ table, rows, load }, scans, errors) =>
        this.#read(snapshot, { table, rows, task: scanTask(load, scans) }, { errors }, false),
      count: async (table) => {
        await table.enter?.();
        return await countRows(snapshot, table, "true").finally(() => snapshot.reset());
      },
      end: (table, result, errors = []) => {
        if (result.action !== "failed") this.#synced.add(this.#idOf(table));
        this.#report(table, result, errors);
      },
    };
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
    if (this.list.replay !== undefined) return replayTask(table, method, entry, this.list.replay);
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
    { table, task, rows }: Pick<Prepared, "table" | "rows"> & { readonly task: ScanTask },
    { errors }: Pick<TableOutcome, "errors">,
    isLast: boolean,
  ): Promise<void> {
    const { list: { addPart }, run } = this;
    if (errors.length > 0 || run.context.mode.job?.isDryRun) return;
    const push: Push = async (records) => {
      await run.push(records);
      if (errors.length > 0) throw new PermanentError("a sink has failed");
    };
    try {
      await table.enter?.();
      await table.lock?.();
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
      await Promise.try(() => task.onEnded?.(rows)).catch((error) =>
        errors.push(this.#describe(error))
      );
    }
    if (errors.length > 0) return this.#fail(table, errors, { rows, dead });
    this.#ended.add(id);
    this.list.addResult({ name, action, rows: count ?? rows, dead });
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
    if (table.enter || ++this.#attemptCount % LOCKED_TABLES === 0) await snapshot.reset();
  }

  #fail(table: SnapshotTable, errors: readonly Warning[], counts = { rows: 0, dead: 0 }): void {
    this.#report(table, { action: "failed", ...counts }, errors);
  }

  #report(
    table: SnapshotTable,
    result: Omit<LoadResult, "name">,
    errors: readonly Warning[],
  ): void {
    this.#ended.add(this.#idOf(table));
    const { redact = String } = this.run.context;
    const subject = redact(subjectOf(table));
    for (const { code, text, failureKind } of errors) {
      this.list.addError(`${subject}: ${redact(text)}`, code, { subject, failureKind });
    }
    this.list.addResult({ name: this.#nameOf(table), ...result });
  }

  #describe(error: unknown): Warning {
    const code = "job_failed";
    if (error instanceof CatalogChanged) {
      return { code, text: "it was altered or truncated during the run; run the copy again" };
    }
    const failure = this.database.toError(error);
    return { code, text: failure.message, failureKind: findFailureKind(failure) };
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
    method: method.kind === "cursor" || method.kind === "update"
      ? method
      : { ...method, kind: "update", key: table.key },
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

/** Without a key, only the rows before a safe position can be copied. */
function needsWait({ method, change }: Surveyed): boolean {
  return method.key.length === 0 && change?.newest !== undefined;
}

/** A directory without a list has the position of one table or query. */
function convert({ points }: EarlierProgress, advice: Advice): TableLoad[] {
  const stored = points.get(0)?.position;
  if (!stored?.length) return [];
  const columns = Object.keys(JSON.parse(new TextDecoder().decode(stored)));
  return [{ ...toEntry(decodePosition(stored, columns, [], advice), columns), id: ONLY_ID }];
}
