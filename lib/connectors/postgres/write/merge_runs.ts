/** Records with optional fields would need a statement each. Where order cannot matter, they share one. */
import { isPartial } from "../../../databases/sql/rows.ts";
import type { Row, Run } from "../../../databases/sql/rows.ts";
import type { PostgresColumn } from "./table.ts";

/** Types of keys, with a notation in which different JSON texts are different values. */
const UNIQUE_NOTATIONS: readonly (readonly [definition: RegExp, json: RegExp])[] = [
  [/^(smallint|integer|bigint|numeric)$/, /^(0|-?[1-9]\d*)$/],
  [/^(text|character varying(\(\d+\))?)$/, /^"[^\\]*(?<! )"$/],
  [/^uuid$/, /^"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"$/],
];

/**
 * Merges runs with the same columns, unless a key occurs again between them. If that violates a
 * constraint, the write fails and is halved, which restores the order.
 */
export function mergeRuns(
  runs: readonly Run<PostgresColumn>[],
  allColumns: readonly PostgresColumn[],
  key: readonly string[],
): readonly Run<PostgresColumn>[] {
  if (runs.length <= 2 || !canReorder(runs.flatMap(({ rows }) => rows), allColumns, key)) {
    return runs;
  }
  const merged: Run<PostgresColumn>[] = [];
  const open = new Map<string, Row[]>();
  const keys = new Set<string | undefined>();
  for (const { columns, rows } of runs) {
    const names = [isPartial(rows[0]), ...columns.map((it) => `${it.isLiteral} ${it.name}`)].join(
      "\0",
    );
    for (const row of rows) {
      if (keys.has(row.key)) {
        open.clear();
        keys.clear();
      }
      if (row.key !== undefined) keys.add(row.key);
      const group = open.get(names) ?? [];
      if (group.push(row) > 1) continue;
      open.set(names, group);
      merged.push({ columns, rows: group });
    }
  }
  return merged;
}

export function canReorder(
  rows: readonly Row[],
  allColumns: readonly PostgresColumn[],
  key: readonly string[],
): boolean {
  return allColumns.every(({ name, definition, hasTriggers, hasRisingDefault }) => {
    if (hasTriggers) return false;
    if (!key.includes(name)) return !hasRisingDefault;
    const [, notation] = UNIQUE_NOTATIONS.find(([type]) => type.test(definition)) ?? [];
    return rows.every((row) =>
      notation?.test((key.length === 1 ? row.key : row.object.get(name)) ?? "")
    );
  });
}
