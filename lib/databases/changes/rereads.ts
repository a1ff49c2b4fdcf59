/**
 * Reads the tables that the position lacks, while the changes of all tables flow.
 *
 * Rows and changes take turns. Each read sees all changes before it in the stream, so at worst some are
 * applied again. A table without a key cannot bear that: its changes are left out up to its snapshot.
 */
import { Semaphore } from "../../base/concurrency.ts";
import { STEP_LIMITS } from "../../base/mod.ts";
import { pollUntil, sleep } from "../../base/wait.ts";
import { fromRecordKey, toRecordKey } from "../mirror/keys.ts";
import type { Key, ReadRequest } from "../../steps/capabilities/mirror_ports.ts";
import { canSweep, sweep } from "../mirror/sweep.ts";
import { endsWithInput, PermanentError } from "../../steps/step.ts";
import { canResume, INTERRUPTED, scanIdOf, scanTable } from "./scan_table.ts";
import { ReadProgress } from "./first_read.ts";
import { ChangeMetadata } from "./metadata.ts";
import type { MirroredTables } from "./mirrored_tables.ts";
import type { ChangeBatcher } from "./change_batcher.ts";
import type { IsVisible, LoggedDatabase, LoggedTable, Run, Scanner } from "./ports.ts";
import { CatalogChanged, hasKey, isFirstRead } from "./ports.ts";
import { ReadPrefixes } from "./read_prefixes.ts";
import { listNames } from "./selection.ts";
import { checkReplaceable, hasRows } from "./target_rows.ts";

export type RereadPorts<T extends LoggedTable> = {
  readonly database: LoggedDatabase<T>;
  readonly run: Run;
  readonly batcher: ChangeBatcher;
  readonly tables: MirroredTables<T>;
  /** The option `tables` has had this table's name before. */
  readonly isListed: () => boolean;
  /** `targetRows` is `replace`. */
  readonly replacesRows: boolean;
};

type Job<T> = {
  readonly table: T;
  isCancelled: boolean;
  /** Of the snapshot of a table without a key. */
  isVisible?: IsVisible | undefined;
};

export const ALTERED = "it was altered";

const [POLL_MS, RETRY_MS] = [50, 1_000];
const [TURN_ROWS, LOOKUP_KEYS] = [5_000, 200];

export class Rereads<T extends LoggedTable> {
  /** The stream lock: it is held while records are added to the batcher. */
  readonly turn: Semaphore = new Semaphore(1);
  /** Tables that were scheduled in this run, and why. The others that the position lacks may be new. */
  readonly scheduled: Map<number, string> = new Map();
  /** Tables whose next read an operator or a sink has asked for. */
  readonly #requested = new Set<number>();
  #job: Job<T> | undefined;
  /** The last result of `pending`, which is asked after every batch of changes. */
  #pending:
    | { readonly oids: unknown; readonly catalog: unknown; readonly unread: readonly T[] }
    | undefined;
  /** Doubles when a table without a key has to start again. */
  #patienceMs: number = STEP_LIMITS.snapshotStallMs;

  constructor(private readonly ports: RereadPorts<T>) {}

  get pending(): readonly T[] {
    const { batcher, tables, database } = this.ports;
    const { tables: oids } = batcher.position;
    const { catalog } = tables;
    if (this.#pending?.oids !== oids || this.#pending.catalog !== catalog) {
      const read = new Set(oids);
      const unread = catalog.tables.filter((it) => database.isLogged(it) && !read.has(it.oid));
      this.#pending = { oids, catalog, unread };
    }
    return this.#pending.unread;
  }

  /** Has the table read from its beginning. `reason` follows "since". */
  schedule(table: T, reason: string): void {
    const [{ batcher, run }, { oid, sqlName }] = [this.ports, table];
    if (!hasKey(table) && this.ports.tables.isMerged(table)) {
      const warning =
        `table ${sqlName} can differ from its copy, and is not read again: it has no ` +
        "key, and other tables write to the same one; add a primary key";
      return void run.context.status.report({
        kind: "warning",
        code: "target_differs",
        key: `stays ${oid}`,
        text: warning,
      });
    }
    const { tables, copy } = batcher.position;
    if (this.#job?.table.oid === oid) this.#job.isCancelled = true;
    this.scheduled.set(oid, reason);
    ReadPrefixes.of(run).byTable.delete(this.#idOf(table));
    batcher.position = {
      ...batcher.position,
      tables: tables.filter((it) => it !== oid),
      copy: copy?.table.startsWith(`${oid} `) ? undefined : copy,
    };
  }

  /** Call when the catalog was read again. */
  cancelIfChanged(): void {
    const job = this.#job;
    const now = job && this.ports.tables.find(job.table.oid);
    if (job && (now === undefined || this.#idOf(now) !== this.#idOf(job.table))) {
      job.isCancelled = true;
    }
  }

  /** Whether the rows that are read have the changes of a transaction, or will. */
  covers(table: T, transaction: number | bigint): boolean {
    if (table.key.length > 0 || this.ports.batcher.position.tables.includes(table.oid)) {
      return false;
    }
    const job = this.#job?.table.oid === table.oid && !this.#job.isCancelled
      ? this.#job
      : undefined;
    return job?.isVisible?.(transaction) ?? true;
  }

  /** The caller must hold the stream lock. */
  async carryOut({ schema, name, keys }: ReadRequest): Promise<void> {
    const table = this.ports.tables.catalog.tables
      .find((it) => it.schema === schema && it.name === name);
    if (table === undefined) return await this.ports.tables.throwIfChanged({ name });
    const found = keys?.flatMap((key) => fromRecordKey(table.key, key) ?? []);
    if (!hasKey(table) || found === undefined || found.length !== keys?.length) {
      this.#requested.add(table.oid);
      this.schedule(table, "that was requested");
    } else await this.#readKeys(table, found);
  }

  /**
   * Sends one row, which carries the `added` columns to the sinks. A target table that has one already can have
   * the values of a dropped column in it, and needs all rows. The caller must hold the stream lock.
   */
  async announce(table: T, added: readonly string[]): Promise<void> {
    const hasOne = await this.ports.tables.withTargets(async (targetsOf) => {
      for (const target of (await targetsOf(table)).filter((it) => typeof it !== "string")) {
        const { columns } = await target.find();
        if (added.some((it) => columns.has(it))) return true;
      }
      return false;
    });
    if (hasOne) return this.schedule(table, ALTERED);
    const view = { table: table.sqlName, key: table.key, columns: [] };
    const [first] = hasKey(table) ? await this.ports.database.rows().list(view, {}, 1) : [];
    if (first === undefined) return this.schedule(table, ALTERED);
    await this.#readKeys(table, [first.key]);
  }

  /** Ends only with an error. A table that cannot be read holds up no other. */
  async run(): Promise<never> {
    const { batcher, tables, database, run: { context, signal } } = this.ports;
    for (let failures = 0;;) {
      const { copy } = batcher.position;
      const pending = isFirstRead(batcher.position) ? [] : this.pending;
      const begun = failures === 0 && pending.find((it) => copy?.table === this.#idOf(it));
      const table = begun || pending[failures % pending.length];
      const waiting = listNames(pending.filter((it) => it !== table));
      context.status.report({
        kind: "warning",
        code: "work_in_progress",
        key: "pending",
        text: waiting && context.mode.job === undefined
          ? `tables wait to be read: ${waiting}`
          : undefined,
      });
      if (table === undefined) {
        [failures] = [0, context.status.report({ kind: "wait", key: "reading", text: undefined })];
      }
      if (table === undefined || tables.isOutdated) {
        await sleep(context.timers, POLL_MS, signal);
        continue;
      }
      try {
        await this.#read(this.#job = { table, isCancelled: false });
        context.status.report({ kind: "wait", key: "reading", text: undefined });
        failures = 0;
      } catch (thrown) {
        this.#job = undefined;
        signal.throwIfAborted();
        await tables.inspect(table);
        if (tables.isOutdated || thrown instanceof CatalogChanged) {
          await sleep(context.timers, POLL_MS, signal);
          continue;
        }
        const error = database.toError(thrown);
        if (endsWithInput(context.mode) && error instanceof PermanentError) throw error;
        context.status.report({
          kind: "wait",
          key: "reading",
          text: `cannot read table ${table.sqlName}: ${error.message}`,
        });
        failures++;
        await sleep(context.timers, RETRY_MS, signal);
      } finally {
        this.#job = undefined;
      }
    }
  }

  async #read(job: Job<T>): Promise<void> {
    const { database, run, batcher, tables } = this.ports;
    const { table } = job;
    using progress = new ReadProgress(run, table, await database.estimateRows(table));
    progress.add(0);
    const isBegun = batcher.position.copy?.table === this.#idOf(table);
    const startsAgain = isBegun && !hasKey(table) && !canResume(run, table, database);
    const reason = startsAgain ? INTERRUPTED : this.scheduled.get(table.oid);
    if (reason !== undefined) tables.reportReadAgain(table, reason, this.#requested.has(table.oid));
    await database.waitForWriters(table, (names) => progress.show(`it waits for ${names}`));
    // Changes from before a gap must not be repeated on the rows.
    await this.#waitForStream(job);
    // A read that continues may have started without the option, so it ends with a sweep.
    const isContinued = isBegun && batcher.position.copy?.after.length !== 0;
    const isEmptied = this.ports.replacesRows && !isContinued;
    if (isEmptied) await checkReplaceable(tables, [table]);
    await tables.withTargets(async (targetsOf) => {
      const [mirrored, all] = [tables.toMirrored(table), await targetsOf(table)];
      const targets = all.filter((it) => typeof it !== "string");
      // Another pipeline may have come since the catalog was read.
      const isShared = tables.isMerged(table) || targets.some((it) => it.sharedWith !== undefined);
      const swept = targets.filter((target) => !isShared && canSweep(mirrored, target));
      const isReplaced = this.ports.isListed() &&
        (all.length === 0 || (swept.length === 0 && !isShared && !this.scheduled.has(table.oid)));
      const replaces = isEmptied || tables.truncatesFirst || isReplaced ||
        (!hasKey(table) && !isShared);
      for (const target of replaces && !isEmptied ? targets : []) {
        // The sink reports its own errors.
        if (await hasRows(table, target).catch(() => false)) {
          this.#warnOfDeletion(table, "all rows");
        }
      }
      await this.#readRows(job, progress, replaces);
      if (!hasKey(table)) await this.#waitForStream(job);
      progress.show("rows that are gone are deleted");
      if (!replaces && swept.length > 0 && !job.isCancelled) await batcher.commit();
      let stays = replaces ? 0 : all.length;
      let goneCount = 0;
      for (const target of replaces ? [] : swept) {
        const isSwept = await sweep(mirrored, target, this.ports.database.rows(), {
          isCancelled: () => job.isCancelled,
          onGone: async (keys) => {
            goneCount += await this.turn.run(() => this.#readKeys(table, keys, job));
            const rows = goneCount === 1 ? "1 row" : `${goneCount} rows`;
            if (goneCount > 0) this.#warnOfDeletion(table, `${rows} that the source lacks`);
          },
        });
        if (isSwept) stays--;
      }
      if (job.isCancelled) return;
      // It carries the definition to the sinks.
      const isEmpty = progress.count === 0 && batcher.position.copy?.after.length === 0;
      if (isEmpty && !replaces && swept.length > 0 && swept.length === all.length) {
        await this.#announceEmpty(job);
        stays = 0;
      }
      if (job.isCancelled) return;
      tables.warn(table, undefined);
      const cause = isShared
        ? "other tables write to its copy"
        : "its key or table there is not the source's";
      const warning =
        `rows that table ${table.sqlName} has lost can remain in the sink, since ${cause}; ` +
        "delete them there";
      run.context.status.report({
        kind: "warning",
        code: "target_differs",
        key: `stays ${table.oid}`,
        text: stays > 0 ? warning : undefined,
      });
      const wasRequested = this.#requested.delete(table.oid);
      if (wasRequested) {
        run.context.status.report({
          kind: "warning",
          key: `deleted ${table.oid}`,
          text: undefined,
        });
      }
      // The warning stays for a job to print, and where a sink keeps repeats that were not asked for.
      if (run.context.mode.job === undefined && (wasRequested || tables.hasCopies)) {
        tables.reportReadAgain(table, undefined);
      }
      batcher.markRead(table.oid, database.markOf(table), undefined);
    });
    await batcher.mark();
  }

  /** The source cannot tell the rows of another writer from those whose deletes it has missed. */
  #warnOfDeletion({ oid, sqlName }: T, rows: string): void {
    if (this.#requested.has(oid)) return;
    this.ports.run.context.status.report({
      kind: "warning",
      code: "table_read_again",
      key: `deleted ${oid}`,
      text:
        `table ${sqlName} was read again, which deleted ${rows} in the sink; if another program ` +
        "writes to that table, restore its rows and give it a table of its own",
    });
  }

  async #readRows(job: Job<T>, progress: ReadProgress, replaces: boolean): Promise<void> {
    const { database, run, batcher, tables } = this.ports;
    const { table } = job;
    const format = await tables.formatOf(table);
    const readPart = async (scanner: Scanner<T>) => {
      await database.waitUntilVisible();
      const isVisible = await scanner.begin(table);
      batcher.position = { ...batcher.position, isRereading: true };
      const result = await scanTable({
        ...{ database, scanner, run, batcher, table, format, replaces, maxRows: TURN_ROWS },
        keepsRows: tables.keepsRowsOf(table),
        onRestart: () => tables.reportReadAgain(table, INTERRUPTED),
        patienceMs: hasKey(table) ? STEP_LIMITS.snapshotStallMs : this.#patienceMs,
        onRows: (count) => progress.add(count),
        isCancelled: () => job.isCancelled,
      });
      if (result === "done") job.isVisible = isVisible;
      if (result !== "closed") await scanner.commit();
      return result;
    };
    for (let result = "more"; result !== "done" && !job.isCancelled;) {
      using scanner = await database.openScanner();
      try {
        do result = await this.turn.run(() => readPart(scanner)); while (
          result === "more" && !job.isCancelled
        );
      } catch (error) {
        if (!database.isLocked(error)) throw error;
        progress.show(`it waits for a lock; see ${database.locksView}`);
        await sleep(run.context.timers, RETRY_MS, run.signal);
      }
      if (result !== "closed" || hasKey(table) || job.isCancelled) continue;
      [this.#patienceMs, progress.count] = [2 * this.#patienceMs, 0];
      await batcher.commit();
    }
  }

  /** A row that has arrived since must stay. */
  #announceEmpty(job: Job<T>): Promise<void> {
    const { database, batcher, tables } = this.ports;
    const { table } = job;
    return this.turn.run(async () => {
      await database.waitUntilVisible();
      const format = await tables.formatOf(table);
      const found = await database.rows().list(
        { table: table.sqlName, key: table.key, columns: [] },
        {},
        1,
      );
      if (found.length === 0 && !job.isCancelled) batcher.addTruncate(table, format);
    });
  }

  /** Adds the rows as they are now, and deletes for the others, which it counts. It needs the stream lock. */
  async #readKeys(table: T, keys: readonly Key[], job?: Job<T>): Promise<number> {
    let deleteCount = 0;
    const { database, batcher, tables } = this.ports;
    const [format, details] = [await tables.formatOf(table), { lsn: batcher.lsn }];
    await database.waitUntilVisible();
    for (let from = 0; from < keys.length; from += LOOKUP_KEYS) {
      const some = keys.slice(from, from + LOOKUP_KEYS);
      const found = await database.find(table, some)
        .finally(() => tables.throwIfChanged(table));
      if (job?.isCancelled) break;
      for (const [i, key] of some.entries()) {
        const row = found[i];
        if (!row) deleteCount++;
        const recordKey = row ? format.keyOf(row) : toRecordKey(table.key, key);
        batcher.add({
          payload: row ? format.payloadOf(row) : recordKey,
          key: recordKey,
          metadata: new ChangeMetadata(row ? "read" : "delete", table, details),
          shape: format.shapeOf(row ?? []),
        });
      }
      await batcher.flush();
    }
    return deleteCount;
  }

  #idOf(table: T): string {
    return scanIdOf(table, this.ports.database);
  }

  async #waitForStream(job: Job<T>): Promise<void> {
    const { database, batcher, run: { context, signal } } = this.ports;
    const lsn = await database.currentLsn();
    await pollUntil(context.timers, () => batcher.position.lsn >= lsn || job.isCancelled, {
      signal,
    });
  }
}
