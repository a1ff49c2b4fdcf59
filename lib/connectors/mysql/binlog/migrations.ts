/** Follows the statements of the log that define tables. */
import { ChangeMetadata, type Details } from "../../../steps/database/changes/metadata.ts";
import type { Outbox } from "../../../steps/database/changes/outbox.ts";
import type { Rereads } from "../../../steps/database/changes/rereads.ts";
import type { Table } from "./catalog.ts";
import type { LoggedTables, ReaderOptions } from "./logged_tables.ts";
import type { Position } from "./position.ts";
import { limit, tableHash, withRenamedColumns, withRenamedTable } from "./stable_ids.ts";
import type { Effect, TableName } from "./statements.ts";

export type MigrationPorts = {
  readonly options: ReaderOptions;
  readonly outbox: Outbox<Position>;
  readonly tables: LoggedTables;
  readonly rereads: Rereads<Table>;
  /** Reads the catalog again, and makes the position match it. */
  readonly refresh: () => Promise<void>;
};

/** Its transaction. */
export type Commit = {
  readonly lsn: bigint;
  readonly details: Details;
  readonly eventTimeMs: number;
};

export class Migrations {
  /** Columns that the sinks have yet to get, by table. */
  readonly #added = new Map<number, string[]>();

  constructor(private readonly ports: MigrationPorts) {}

  /** Call in the turn. */
  async follow(effects: readonly Effect[], commit: Commit): Promise<void> {
    const { outbox, tables, rereads, refresh, options } = this.ports;
    const schemas = new Set([
      tables.server.database,
      ...tables.catalog.tables.map(({ schema }) => schema),
    ]);
    const isNear = (it: TableName) => schemas.has(tables.fold(it).schema);
    const isOurs = (it: Effect) =>
      "table" in it
        ? isNear(it.table) || ("to" in it && isNear(it.to))
        : "schema" in it && schemas.has(it.schema);
    if (!effects.some(isOurs)) return;
    const { aliases } = outbox.position;
    const dropped = this.#rename(effects, commit.lsn);
    for (const table of tables.catalog.tables) if (dropped.includes(table.oid)) this.#alter(table);
    await refresh().catch((error: unknown) => {
      // The statement is read again.
      outbox.position = { ...outbox.position, aliases };
      throw error;
    });
    for (const effect of effects) {
      if (effect.kind === "written") continue;
      const names = effect.kind === "renamed"
        ? [effect.table, effect.to]
        : "table" in effect
        ? [effect.table]
        : [];
      const found = effect.kind === "droppedSchema"
        ? tables.catalog.tables.filter(({ schema }) => schema === effect.schema)
        : names.flatMap((name) => tables.named(name) ?? []);
      for (const table of found) {
        if (effect.kind === "truncate") {
          if (rereads.covers(table, commit.lsn)) continue;
          const [metadata, { shape }] = [
            new ChangeMetadata("truncate", table, commit.details),
            await tables.formatOf(table),
          ];
          outbox.add({ payload: "{}", key: "", metadata, shape, eventTimeMs: commit.eventTimeMs });
        } else if (effect.kind === "extended") {
          if (tables.isComplete) {
            this.#added.set(table.oid, [...this.#added.get(table.oid) ?? [], effect.column]);
          }
        } else if (effect.kind === "reindexed") {
          if (table.facts.primaryKey.length === 0) this.#alter(table);
        } else if (effect.kind === "altered" || effect.kind === "renamedColumns") {
          this.#alter(table);
        } else if (effect.kind !== "kept" && (options.tables !== undefined || options.snapshot)) {
          this.miss(table);
        }
      }
    }
  }

  /** `announce` has to come before the next event. */
  get hasNews(): boolean {
    return this.#added.size > 0;
  }

  /** Call outside of the turn. */
  async announce(): Promise<void> {
    const { tables, rereads } = this.ports;
    for (const [oid, added] of this.#added) {
      const table = tables.find(oid);
      if (table !== undefined) {
        await rereads.announce(table, added).catch(() => rereads.schedule(table));
      }
    }
    this.#added.clear();
  }

  /** The table has changes that are in no record. */
  miss(table: Table): void {
    const { options, tables, rereads } = this.ports;
    if (options.snapshot) rereads.schedule(table);
    else tables.warn(table, "has changed without rows in the binary log, so its copies can differ");
  }

  #alter(table: Table): void {
    if (this.ports.tables.hasCopies) this.miss(table);
    else this.ports.tables.warnOfPlainFiles(table);
  }

  /** Returns the tables that have lost their aliases. */
  #rename(effects: readonly Effect[], seed: bigint): readonly number[] {
    const { outbox, tables, options } = this.ports;
    const hashOf = (name: TableName) => tableHash(tables.fold(name));
    // Without `tables`, the new name can be that of a table which the catalog does not have yet.
    const isRead = (name: TableName) =>
      tables.named(name) !== undefined ||
      (options.tables === undefined && name.schema === tables.server.database);
    let all = outbox.position.aliases;
    for (const effect of tables.isComplete ? effects : []) {
      if (effect.kind === "renamedColumns" && isRead(effect.table)) {
        all = withRenamedColumns(all, hashOf(effect.table), effect.names, seed);
      } else if (effect.kind === "renamed" && (isRead(effect.to) || isRead(effect.table))) {
        all = withRenamedTable(all, hashOf(effect.table), hashOf(effect.to), seed);
      }
    }
    const { aliases, dropped } = limit(all);
    outbox.position = { ...outbox.position, aliases };
    return dropped;
  }
}
