/** Reads the rows of all tables, before any change. */
import { STEP_LIMITS } from "../../base/mod.ts";
import { PermanentError } from "../../steps/step.ts";
import { canResume, INTERRUPTED, scanIdOf, scanTable } from "./scan_table.ts";
import type { MirroredTables } from "./mirrored_tables.ts";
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
  /** `targetRows` is `replace`. */
  readonly replacesRows: boolean;
};

/** Returns early, with `copy` still in the position, if it had to close the scanner. */
export async function readFirst<T extends LoggedTable>(read: FirstRead<T>): Promise<void> {
  const { database, scanner, run, batcher, tables, snapshot, missing, replacesRows } = read;
  const startMs = run.context.clock.monotonic();
  const { copy } = batcher.position;
  const isBegun = ({ oid }: T): boolean => copy?.table.startsWith(`${oid} `) === true;
  // Reading another table first would overwrite the place in the one that was begun.
  const sorted = tables.catalog.tables.toSorted((a, b) => Number(isBegun(b)) - Number(isBegun(a)));
  for (const table of sorted) {
    const { tables: done } = batcher.position;
    const isChanged = isBegun(table) && copy?.table !== scanIdOf(table, database);
    const startsAgain = isBegun(table) &&
      (isChanged || !(hasKey(table) || canResume(run, table, database)));
    if (startsAgain && snapshot === "alone") checkRestart(tables, table, isChanged);
    if (startsAgain) tables.reportReadAgain(table, isChanged ? "it was altered" : INTERRUPTED);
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
    const replaces = replacesRows || tables.truncatesFirst || startsAgain;
    const result = await scanTable({
      database,
      scanner,
      run,
      batcher,
      table,
      format,
      replaces,
      keepsRows: snapshot !== "alone" && tables.keepsRowsOf(table),
      patienceMs: snapshot === "alone" ? Infinity : STEP_LIMITS.snapshotStallMs,
      onRows: (count) => progress.add(count),
    });
    if (result === "closed") return;
    // It carries the definition to the sink.
    if (progress.count === 0 && missing.has(table.oid) && !replacesRows) {
      batcher.addTruncate(table, format);
    }
    batcher.markRead(table.oid, database.markOf(table), NOT_STARTED);
    await batcher.mark();
  }
  batcher.position = { ...batcher.position, copy: undefined };
  await batcher.mark();
}

/** Without changes that follow, only a `truncate` can remove the rows of an interrupted read. */
function checkRestart<T extends LoggedTable>(
  tables: MirroredTables<T>,
  table: T,
  isChanged: boolean,
): void {
  if (!isChanged && !tables.keepsRowsOf(table)) return;
  throw new PermanentError(
    `the read of table ${table.sqlName} was interrupted, and cannot continue, since it ` +
      `${
        isChanged ? "was altered" : "has no key"
      }; remove its rows from the sink, and run the job again`,
  );
}

/** Returns the tables that `create` has yet to make. */
export function findMissing<T extends LoggedTable>(
  tables: MirroredTables<T>,
): Promise<Set<number>> {
  return tables.withTargets(async (targetsOf) => {
    const missing = new Set<number>();
    for (const table of tables.catalog.tables) {
      const targets = (await targetsOf(table)).filter((it) => typeof it !== "string");
      const exist = await Promise.all(
        targets.map(async (target) => !target.creates || (await target.find()).exists),
      );
      if (targets.length > 0 && !exist.includes(true)) missing.add(table.oid);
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
    const { status, clock, mode } = this.run.context;
    // A job prints each warning, and has its own line of progress.
    if (mode.job !== undefined || clock.monotonic() < this.shownFromMs) return;
    status.report({
      kind: "warning",
      code: "work_in_progress",
      key: "reading",
      text: `table ${this.table.sqlName} is being read: ${text}`,
    });
  }

  [Symbol.dispose](): void {
    this.run.context.status.report({ kind: "warning", key: "reading", text: undefined });
  }
}
