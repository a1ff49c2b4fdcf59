/**
 * Makes targets equal to the tables of a snapshot. All tables share one transaction. If one fails, that is rolled
 * back, and the others get another.
 */
import { messageOf, type Warning } from "../../base/mod.ts";
import type { TableLoad } from "../../steps/loads.ts";
import type {
  LoadResult,
  SyncedTable,
  SyncRound,
  TableIncrement,
  TablePatch,
} from "../../steps/step.ts";
import type { Run } from "../changes/ports.ts";
import { findEmptied, groupLinked } from "./linked_tables.ts";
import { type Scan, type Snapshot, type SnapshotTable, subjectOf } from "./snapshot.ts";
import { type Difference, TableComparison, UNKNOWN } from "./table_difference.ts";
import type { TableRows } from "./table_rows.ts";

/** `whole` is the scan of all rows. */
export type TableToSync = {
  readonly table: SnapshotTable;
  readonly rows: TableRows;
  readonly load: TableLoad;
  readonly whole: Scan;
};

/** What the reader of tables does for each table, whatever its method is. */
export type SyncHost = {
  readonly snapshot: Snapshot;
  readonly list: TableIncrement;
  readonly run: Run;
  /** Pushes the rows of the scans, and adds a failure to `errors`. */
  read(table: TableToSync, scans: readonly Scan[], errors: Warning[]): Promise<void>;
  count(table: SnapshotTable): Promise<number>;
  end(table: SnapshotTable, result: Omit<LoadResult, "name">, errors?: readonly Warning[]): void;
};

/** `isWhole`: no table keeps rows. */
type Group = { readonly tables: readonly TableToSync[]; readonly isWhole: boolean };

type Work = TableToSync & {
  readonly synced: SyncedTable;
  difference: Difference;
  /** Undefined if the target is left alone. */
  write?: TablePatch | "whole" | undefined;
};

/** The differing keys of all tables that are held in memory. A table with more is replaced. */
const MAX_KEYS = 250_000;

export class TablesSync {
  readonly #groups: Group[] = [];

  constructor(private readonly host: SyncHost, tables: readonly TableToSync[]) {
    this.#add(tables, false);
  }

  /** Runs one round. Returns false if none was left. */
  async next(): Promise<boolean> {
    const group = this.#groups.shift();
    if (group === undefined) return false;
    const round = await this.host.list.startSync(
      group.tables.map(({ load, rows: { input } }) => ({ load, input, replaces: true })),
    );
    const all = group.tables.map((it, i): Work => {
      return { ...it, synced: round.tables[i]!, difference: UNKNOWN };
    });
    try {
      await this.#write(round, all.filter(({ synced }) => synced.errors.length === 0), group);
    } catch (error) {
      if (!this.host.run.signal.aborted) await round.end(false);
      throw error;
    }
    const isCommitted = await round.end(true);
    const failed = all.filter(({ synced: { errors, dead } }) => errors.length + dead > 0);
    const others = all.filter((it) => !failed.includes(it));
    for (const it of failed) this.#fail(it);
    if (!isCommitted) this.#retry(round, others);
    else for (const it of others) await this.#succeed(it, round);
    return true;
  }

  async #write(round: SyncRound, tables: readonly Work[], { isWhole }: Group): Promise<void> {
    if (round.error !== undefined) return;
    let maxKeys = MAX_KEYS;
    for (const it of tables) {
      const difference = it.difference = await this.#compare(it, maxKeys);
      if (difference.kind === "equal") continue;
      it.write = "whole";
      if (difference.kind === "unknown") continue;
      maxKeys -= difference.keys.length + difference.counts.deleted;
      if (!isWhole) it.write = difference.patch;
    }
    const shrinking = tables.filter(({ write }) => write === "whole" || write?.conditions.length);
    const emptied = findEmptied(shrinking.map(({ synced }) => synced), round.links);
    const tied = tables.filter((it) => emptied.has(it.synced) && it.write !== "whole");
    for (const it of tied) it.write = "whole";
    if (tied.length > 0) this.#warnOfKeys(tied);
    if (this.#isDryRun) return;
    await round.start(new Map(tables.flatMap((it) => it.write ? [[it.synced, it.write]] : [])));
    for (const it of tables) {
      const scans = scansOf(it);
      if (round.error !== undefined || scans.length === 0) continue;
      await round.write(it.synced, () => this.host.read(it, scans, it.synced.errors));
    }
  }

  #warnOfKeys(tables: readonly Work[]): void {
    const text = `foreign keys of the target are checked at once, so ${
      tables.map(({ load }) => load.name).join(", ")
    } must be replaced; to write only what differs, make the keys deferrable, or let the role set session_replication_role`;
    this.host.run.context.status.report({
      kind: "warning",
      code: "database_setup",
      key: text,
      text,
    });
  }

  async #compare(work: Work, maxKeys: number): Promise<Difference> {
    const subject = `${subjectOf(work.table)} is replaced, since it cannot be compared`;
    return await this.#withComparison(work, subject, (it) => it.findDifference(maxKeys)) ?? UNKNOWN;
  }

  /** An error is a warning if the snapshot survives it. */
  async #withComparison<T>(
    { table, rows: { input }, synced: { target } }: Work,
    subject: string,
    task: (comparison: TableComparison) => Promise<T>,
  ): Promise<T | undefined> {
    const { snapshot, run: { signal, context: { status } } } = this.host;
    if (table.rows === undefined || target === undefined) return undefined;
    let result: T | undefined;
    try {
      await table.lock?.();
      result = await task(new TableComparison(table.rows, input, target));
    } catch (error) {
      signal.throwIfAborted();
      await snapshot.reset().catch(() => Promise.reject(error));
      const text = `${subject}: ${messageOf(error)}`;
      status.report({ kind: "warning", code: "check_unavailable", key: text, text });
    }
    await snapshot.reset();
    return result;
  }

  async #succeed(work: Work, { firedTriggers }: SyncRound): Promise<void> {
    const { table, difference, write, synced: { target } } = work;
    const keys = write !== "whole" && difference.kind === "rows" ? difference.keys : undefined;
    // A sample finds what a created table changes, since its types are the same for all rows.
    const checksAll = firedTriggers !== undefined || (write === "whole" && !target?.isCreated);
    const isChecked = !this.#isDryRun && firedTriggers !== "accepted" &&
      (checksAll || write !== undefined);
    const text = !isChecked ? undefined : await this.#withComparison(
      work,
      `the new rows of ${subjectOf(table)} cannot be compared`,
      (it) => checksAll ? it.checkTable() : it.checkRows(keys),
    );
    if (text === undefined) return this.host.end(table, await this.#resultOf(work));
    const result = write === undefined ? FAILED : await this.#resultOf(work);
    this.host.end(table, result, [{ code: "target_differs", text }]);
  }

  async #resultOf({ table, difference, write, synced }: Work): Promise<Omit<LoadResult, "name">> {
    const counts = difference.kind === "rows" ? difference.counts : {};
    if (write === undefined) return EQUAL;
    if (write !== "whole") return { action: "synced", ...counts, rows: synced.rows, dead: 0 };
    const rows = this.#isDryRun ? await this.host.count(table) : synced.rows;
    return { action: synced.isNew ? "new" : "replaced", ...counts, rows, dead: 0 };
  }

  #fail({ table, synced: { errors, dead, refusal = "see the dlq" } }: Work): void {
    this.host.end(table, { action: "failed", rows: 0, dead }, errors);
    if (dead === 0) return;
    const rows = dead === 1 ? "1 of its rows is" : `${dead} of its rows are`;
    const text = `${subjectOf(table)} is left as it was, since ${rows} refused: ${refusal}`;
    const { status } = this.host.run.context;
    status.report({ kind: "warning", code: "target_not_written", key: text, text });
  }

  /** An error of the whole round is narrowed down to the tables that foreign keys join. */
  #retry({ error, links }: SyncRound, tables: readonly Work[]): void {
    const groups = groupLinked(tables.map(({ synced }) => synced), links)
      .map((group) => tables.filter(({ synced }) => group.includes(synced)));
    const open: Work[][] = [];
    for (const group of groups) {
      if (group.some(({ difference }) => difference.kind !== "equal")) open.push(group);
      else for (const { table } of group) this.host.end(table, EQUAL);
    }
    const rest = tables.filter((it) => open.some((group) => group.includes(it)));
    if (error === undefined) return this.#add(rest, false);
    if (open.length > 1) return open.forEach((group) => this.#add(group, false));
    // MySQL finds a conflict with a kept row only at the end, where it makes no dead letter.
    if (rest.some(({ write }) => typeof write === "object")) return this.#add(rest, true);
    for (const { table, difference } of rest) {
      if (difference.kind === "equal") this.host.end(table, EQUAL);
      else this.host.end(table, FAILED, [{ ...error, code: "job_failed" }]);
    }
  }

  #add(tables: readonly TableToSync[], isWhole: boolean): void {
    const own = tables.map(({ table, rows, load, whole }) => ({ table, rows, load, whole }));
    if (own.length > 0) this.#groups.push({ tables: own, isWhole });
  }

  get #isDryRun(): boolean {
    return this.host.run.context.mode.job?.isDryRun === true;
  }
}

const EQUAL = { action: "equal", rows: 0, dead: 0 } as const;
const FAILED = { action: "failed", rows: 0, dead: 0 } as const;

function scansOf({ write, difference, whole }: Work): readonly Scan[] {
  if (write === "whole") return [whole];
  return difference.kind === "rows"
    ? difference.conditions.map((where) => ({ ...whole, where }))
    : [];
}
