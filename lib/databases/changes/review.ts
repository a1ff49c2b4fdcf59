/** Keeps the position true to the catalog: a table whose copies can differ leaves it, and is read again. */
import { PermanentError } from "../../steps/step.ts";
import type { ChangeLog, Difference, Gap } from "./change_log.ts";
import type { ChangeBatcher } from "./change_batcher.ts";
import { isFirstRead, type LoggedTable, type LogPosition, type Run } from "./ports.ts";
import { ALTERED, type Rereads } from "./rereads.ts";
import { listNames } from "./selection.ts";

export type ReviewPorts<T extends LoggedTable, P extends LogPosition> = {
  readonly log: ChangeLog<T, P>;
  readonly batcher: ChangeBatcher<P>;
  readonly rereads: Rereads<T>;
  readonly run: Run;
  /** The option. */
  readonly snapshot: boolean;
};

type Doubts<T> = (before: readonly T[]) => Iterable<readonly [T, Difference]>;

export class Review<T extends LoggedTable, P extends LogPosition> {
  /** Columns that the sinks have yet to get, by table. */
  readonly #added = new Map<number, readonly string[]>();

  constructor(private readonly ports: ReviewPorts<T, P>) {}

  /** Reads the catalog again. `names` and `doubts` are those of a statement in the log. */
  async refresh(names?: ReadonlySet<string>, doubts?: Doubts<T>): Promise<void> {
    const { log } = this.ports;
    await log.tables.refresh(names, ({ tables: before }) => {
      this.#compareAll(before);
      for (const [table, difference] of doubts?.(before) ?? []) this.#follow(table, difference);
    });
    await log.checkCatalog();
  }

  /** Brings new columns to the sinks. The caller must hold the stream lock. */
  async announce(): Promise<void> {
    const { log, rereads } = this.ports;
    for (const [oid, added] of this.#added) {
      const table = log.tables.find(oid);
      if (table === undefined) continue;
      await rereads.announce(table, added).catch(() => rereads.schedule(table, ALTERED));
    }
    this.#added.clear();
  }

  /** A mirror reads the tables again, which replaces the changes. Any other pipeline would lack them. */
  closeGap({ tables, cause, remedy }: Gap<T>): void {
    const { log, batcher, rereads, run } = this.ports;
    const names = listNames(tables);
    if (!log.tables.isComplete) {
      throw new PermanentError(
        `changes of ${names} after ${batcher.lsn} are missing: ${cause}; ` +
          `${remedy}${remedy && ", then "}${log.startAgain}`,
      );
    }
    for (const table of tables) rereads.schedule(table, "the log lacks some of its changes");
    run.context.status.report({
      kind: "warning",
      code: log.tables.hasCopies ? "table_read_again" : "input_missed",
      isEvent: true,
      key: `gap ${cause}`,
      text: `${cause}, so ${names} had to be read again${remedy && "; "}${remedy}`,
    });
  }

  #compareAll(before: readonly T[]): void {
    const { log, batcher, rereads, snapshot } = this.ports;
    rereads.cancelIfChanged();
    const logged = log.tables.catalog.tables.filter((it) => log.database.isLogged(it));
    const { position } = batcher;
    const read = new Set(position.tables);
    const isAskedFor = (oid: number): boolean =>
      snapshot || rereads.scheduled.has(oid) || position.copy?.table.startsWith(`${oid} `) === true;
    const tables = logged.map(({ oid }) => oid).filter((oid) => read.has(oid) || !isAskedFor(oid));
    batcher.position = { ...position, tables };
    // The marks stay, so that a difference shows once the first read has ended.
    if (isFirstRead(position) && snapshot) return;
    batcher.position = {
      ...batcher.position,
      marks: new Map(logged.map((it) => [it.oid, log.database.markOf(it)])),
      copy: isFirstRead(position) ? undefined : position.copy,
    };
    const earlier = new Map(before.map((it) => [it.oid, it]));
    for (const table of logged.filter(({ oid }) => read.has(oid))) {
      const mark = position.marks?.get(table.oid);
      this.#follow(table, log.compare(mark, earlier.get(table.oid), table));
    }
  }

  #follow(table: T, difference: Difference): void {
    const { log: { tables }, rereads, snapshot } = this.ports;
    if (difference.kind === "extended" && tables.isComplete) {
      this.#added.set(table.oid, [...this.#added.get(table.oid) ?? [], ...difference.added]);
    }
    if (difference.kind === "none" || difference.kind === "extended") return;
    if (difference.kind === "altered" && !tables.hasCopies) return tables.warnOfPlainFiles(table);
    this.#added.delete(table.oid);
    if (snapshot) rereads.schedule(table, "it has changed without rows in the log");
    else tables.warn(table, "has changed without rows in the log, so its copies can differ");
  }
}
