/** The result of `--dry-run`. */
import { shortTypeName } from "../../../model/values/mod.ts";
import type { SinkPlan } from "../../../loads/mod.ts";
import type { ColumnPlan, TablePlan } from "../../../steps/mod.ts";
import { escapeControlCharacters, formatCount } from "../output/format.ts";

export type PlannedColumn = {
  readonly source: string;
  readonly sourceType: string;
  readonly name: string;
  /** The database's name of the type, if the column exists. */
  readonly type: string;
  readonly change: "new" | "none" | "retype";
  readonly conversion: "none" | "text" | "parse";
};

export type PlannedTable = {
  readonly source: string | null;
  readonly name: string;
  readonly action: TablePlan["action"];
  /** The rows that a replaced table of a database has now. */
  readonly deleted: number | undefined;
  readonly columns: readonly PlannedColumn[];
};

const ACTIONS: Readonly<Record<TablePlan["action"], string>> = {
  create: "create",
  append: "append to",
  update: "update",
  replace: "replace",
};

export function plannedTables(plans: readonly SinkPlan[]): PlannedTable[] {
  const all = plans.flatMap(({ tables, oldRows }) =>
    tables.map((it) => ({ ...it, deleted: oldRows?.get(it.name) }))
  );
  return all.map(({ input, name, action, deleted, columns }) => {
    const types = new Map(input?.shape.fields.map((it) => [it.name, shortTypeName(it.type)]));
    return {
      source: input?.metadata.get("table") ?? null,
      name: name || "standard output",
      action,
      deleted,
      columns: columns.map((it) => plannedColumn(it, types.get(it.source) ?? "")),
    };
  });
}

export function formatPlan(tables: readonly PlannedTable[]): string[] {
  return tables.flatMap(({ name, action, deleted, columns }) => {
    const rows = columns.map((it) =>
      [it.name, it.type || "no type", describe(it, action)].map(escapeControlCharacters)
    );
    const widthOf = (i: number) => Math.max(0, ...rows.map((row) => row[i]?.length ?? 0));
    const nameWidth = widthOf(0);
    const typeWidth = widthOf(1);
    const lines = rows.map(([name = "", type = "", remark]) =>
      `  ${name.padEnd(nameWidth)}  ${type.padEnd(typeWidth)}  ${remark}`.trimEnd()
    );
    const loss = deleted ? `, which deletes ${formatCount(deleted, "row")}` : "";
    return [`${ACTIONS[action]} ${escapeControlCharacters(name)}${loss}`, ...lines];
  });
}

function plannedColumn(plan: ColumnPlan, sourceType: string): PlannedColumn {
  const { source, field, type, target, conversion } = plan;
  return {
    source,
    sourceType,
    name: target.kind === "new" ? field : target.name,
    type: target.kind === "existing" ? target.typeName : shortTypeName(type),
    change: ({ new: "new", existing: "none", retyped: "retype" } as const)[target.kind],
    conversion: conversion.kind,
  };
}

function describe(column: PlannedColumn, action: TablePlan["action"]): string {
  const { source, name, change, conversion } = column;
  return [
    source !== name && `from ${JSON.stringify(source)}`,
    change === "new" && action !== "create" && "new",
    change === "retype" && "gets this type",
    conversion === "text" && "the text of the file",
    conversion === "parse" && "read from text",
  ].filter(Boolean).join(", ");
}
