/**
 * What has happened to a table. The catalog decides that; a statement only says which tables to look at, and
 * where the catalog cannot be trusted to show it.
 */
import type { Difference, Operation } from "../../../databases/changes/change_log.ts";
import type { TableName } from "../../../databases/changes/selection.ts";
import type { MysqlColumn } from "../columns/table.ts";
import type { Table } from "./catalog.ts";
import type { LoggedTables, ReaderOptions } from "./logged_tables.ts";
import type { Position } from "./position.ts";
import {
  type Aliases,
  limit,
  MAX_ALIASES,
  tableHash,
  withRenamedColumns,
  withRenamedTable,
} from "./stable_ids.ts";
import type { Effect } from "./statements.ts";

type Migration = Pick<Operation<Table, Position> & { type: "schema" }, "place" | "doubts">;

const NONE: Difference = { kind: "none" };
const ALTERED: Difference = { kind: "altered" };
const MISSED: Difference = { kind: "missed" };
const LIST_PARTITIONS = /\bPARTITION BY LIST\b/;

/** Without `before`, the statements in the log show the differences. */
export function compare(
  _mark: string | undefined,
  before: Table | undefined,
  table: Table,
): Difference {
  if (before === undefined || before.facts === table.facts) return NONE;
  const isOld = ({ name }: Table["columns"][number]): boolean =>
    before.columns.some((it) => it.name === name);
  const describe = ({ name, type, collation, id }: Table["columns"][number]): unknown => {
    return [name, type, collation, id];
  };
  const isSame = JSON.stringify([before.key, before.columns.map(describe)]) ===
    JSON.stringify([table.key, table.columns.filter(isOld).map(describe)]);
  return isSame && !table.columns.some((it) => !isOld(it) && isFilled(it)) ? NONE : ALTERED;
}

/** Whether the rows that exist get a value when it is added. */
function isFilled({ hasDefault, isNotNull, isGenerated }: MysqlColumn): boolean {
  return hasDefault || isNotNull || isGenerated;
}

/** Undefined if the statement defines no table near those of the source. `seed`: see `withRenamedColumns`. */
export function planMigration(
  effects: readonly Effect[],
  tables: LoggedTables,
  options: ReaderOptions,
  aliases: Aliases,
  seed: bigint,
): Migration | undefined {
  const isOurs = (effect: Effect): boolean =>
    effect.kind !== "truncate" && namesOf(effect).some((it) => tables.isNear(it));
  if (!effects.some(isOurs)) return undefined;
  const all = tables.isComplete ? rename(effects, tables, aliases, seed) : aliases;
  const renamed = limit(all, MAX_ALIASES);
  function* doubts(before: readonly Table[]): Generator<readonly [Table, Difference]> {
    const { tables: now } = tables.catalog;
    for (const table of now) if (renamed.dropped.includes(table.oid)) yield [table, ALTERED];
    for (const effect of effects) {
      const found = effect.kind === "droppedSchema"
        ? now.filter(({ schema }) => schema === effect.schema)
        : namesOf(effect).flatMap((name) => tables.named(name) ?? []);
      for (const table of found) {
        const doubt = doubtOf(effect, before.find(({ oid }) => oid === table.oid), table);
        // Without the existing rows, a new table lacks nothing.
        const isNew = doubt === MISSED && !options.snapshot && options.tables === undefined;
        if (!isNew) yield [table, doubt];
      }
    }
  }
  return { place: { aliases: renamed.aliases }, doubts };
}

function doubtOf(effect: Effect, before: Table | undefined, table: Table): Difference {
  switch (effect.kind) {
    case "truncate":
    case "kept":
      return NONE;
    case "reindexed":
      return table.facts.primaryKey.length === 0 ? ALTERED : NONE;
    case "repartitioned":
      // Ranges must cover all rows, but a list can lose a value.
      return LIST_PARTITIONS.test(table.facts.version + before?.facts.version) ? MISSED : NONE;
    case "added": {
      const column = findColumn(table, effect.column);
      if (column?.isVirtual) return NONE;
      return column === undefined || isFilled(column)
        ? ALTERED
        : { kind: "extended", added: [column.name] };
    }
    case "lostDefault": {
      // A catalog that was ahead of the log may have hidden the default with which the column was added.
      const old = before && findColumn(before, effect.column);
      const column = findColumn(table, effect.column);
      const isSeen = old?.hasDefault === true && column?.hasDefault === false;
      return isSeen || column?.isNotNull ? NONE : ALTERED;
    }
    case "altered":
    case "renamedColumns":
      return ALTERED;
    case "replaced":
    case "renamed":
    case "droppedSchema":
      return MISSED;
  }
}

function findColumn({ facts }: Table, name: string): MysqlColumn | undefined {
  return facts.columns.find((it) => it.name.toLowerCase() === name.toLowerCase());
}

function namesOf(effect: Effect): TableName[] {
  if (effect.kind === "droppedSchema") return [{ schema: effect.schema, name: "" }];
  return effect.kind === "renamed" ? [effect.table, effect.to] : [effect.table];
}

function rename(
  effects: readonly Effect[],
  tables: LoggedTables,
  aliases: Aliases,
  seed: bigint,
): Aliases {
  const hashOf = (name: TableName): number => tableHash(tables.fold(name));
  let all = aliases;
  for (const effect of effects.filter((it) => namesOf(it).some((name) => tables.selects(name)))) {
    if (effect.kind === "renamedColumns") {
      all = withRenamedColumns(all, hashOf(effect.table), effect.names, seed);
    } else if (effect.kind === "renamed") {
      all = withRenamedTable(all, hashOf(effect.table), hashOf(effect.to), seed);
    }
  }
  return all;
}
