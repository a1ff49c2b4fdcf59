/** Reads the rows of all tables, before any change. */
import { STEP_LIMITS } from "../../../base/mod.ts";
import { keyViewOf } from "../mirror/keys.ts";
import { copyIdOf, copyTable } from "./copy_table.ts";
import { type MirroredTables, toMirrored } from "./mirrored_tables.ts";
import type { ChangeBatcher } from "./change_batcher.ts";
import { hasKey, type LoggedDatabase, type LoggedTable, type Run, type Scanner } from "./ports.ts";

export const NOT_STARTED = { table: "", after: [] };
/** A first read that ends sooner shows no progress. */
const QUIET_MS = 2_000;

export type FirstRead<T extends LoggedTable> = {
  readonly database: LoggedDatabase<T>;
  /** In a transaction. */
  readonly scanner: Scanner<T>;
  readonly run: Run;
  readonly batcher: ChangeBatcher;
  readonly tables: MirroredTables<T>;
  /** `exact`: the changes start at the snapshot. `alone`: none follow. */
  readonly snapshot: "exact" | "newer" | "alone";
  /** Tables that `create` has yet to make. */
  readonly missing: ReadonlySet<number>;
};

/** Returns early, with `copy` still in the position, if it had to close the scanner. */
export async function readFirst<T extends LoggedTable>(read: FirstRead<T>): Promise<void> {
  const { database, scanner, run, batcher, tables, snapshot, missing } = read;
  const startMs = run.context.clock.monotonic();
  for (const table of tables.catalog.tables) {
    const { tables: done, copy } = batcher.position;
    const isChanged = copy?.table.startsWith(`${table.oid} `) &&
      copy.table !== copyIdOf(table, database);
    const isRepeated = snapshot === "newer" || (snapshot === "exact" && table.lacksSnapshots);
    // These are read later, between the changes. A table without a key cannot bear repeated ones.
    if (done.includes(table.oid) || isChanged || (isRepeated && !hasKey(table))) continue;
    const format = await tables.formatOf(table);
    using progress = new ReadProgress(
      run,
      table,
      await database.estimateRows(table),
      startMs + QUIET_MS,
    );
    const result = await copyTable({
      database,
      scanner,
      run,
      batcher,
      table,
      format,
      replaces: tables.truncatesFirst,
      patienceMs: snapshot === "alone" ? Infinity : STEP_LIMITS.snapshotStallMs,
      onRows: (count) => progress.add(count),
    });
    if (result === "closed") return;
    // It carries the definition to the sink.
    if (progress.count === 0 && missing.has(table.oid)) batcher.addTruncate(table, format);
    batcher.markRead(table.oid, database.markOf(table), NOT_STARTED);
    await batcher.mark();
  }
  batcher.position = { ...batcher.position, copy: undefined };
  await batcher.mark();
}

/** Returns the tables that `create` has yet to make. `isNew`: warns of those that have rows already. */
export function inspectCopies<T extends LoggedTable>(
  tables: MirroredTables<T>,
  isNew: boolean,
): Promise<Set<number>> {
  return tables.withCopies(async (copiesOf) => {
    const missing = new Set<number>();
    for (const table of tables.catalog.tables) {
      const copies = (await copiesOf(table)).filter((it) => typeof it !== "string");
      const exist = await Promise.all(copies.map((copy) =>
        copy.read(async (reader) => {
          const [column] = (await reader.columns(copy.table)).keys();
          if (column === undefined) return !copy.creates;
          const key = hasKey(table) ? keyViewOf(toMirrored(table), copy)?.key : [column];
          if (!isNew || key === undefined) return true;
          // Not every column can be sorted.
          const rows = await reader.list({ table: copy.table, key, columns: [] }, {}, 1)
            .catch(() => []);
          const result = hasKey(table)
            ? "those that the source lacks stay"
            : "has no key, so they stay beside those that are read";
          if (rows.length > 0) tables.warn(table, `had rows in the sink before, and ${result}`);
          return true;
        })
      ));
      if (copies.length > 0 && !exist.includes(true)) missing.add(table.oid);
    }
    return missing;
    // The sink reports its own errors.
  }).catch(() => new Set());
}

/** Shows how many rows of a table were read. */
export class ReadProgress implements Disposable {
  count = 0;

  constructor(
    private readonly run: Run,
    private readonly table: LoggedTable,
    private readonly total: number,
    private readonly shownFromMs = 0,
  ) {}

  add(count: number): void {
    this.count += count;
    const total = this.total >= this.count ? ` of about ${this.total}` : "";
    this.show(`${this.count}${total} rows`);
  }

  show(text: string): void {
    const { status, clock, job } = this.run.context;
    // A job prints each warning, and has its own line of progress.
    if (job !== undefined || clock.monotonic() < this.shownFromMs) return;
    status.setWarning("reading", `table ${this.table.sqlName} is being read: ${text}`);
  }

  [Symbol.dispose](): void {
    this.run.context.status.setWarning("reading", undefined);
  }
}
