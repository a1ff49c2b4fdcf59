/** Finds the clear columns that can be a hidden one after a rename, although its old name is in use again. Pure. */
import {
  type Advice,
  columnsIn,
  type Exposure,
  findStarts,
  findUnlisted,
  isSimilarName,
  pathsOf,
  type TableColumns,
} from "../../steps/mod.ts";
import { type SourceTables, subjectOf } from "./exposures.ts";
import { hidingFrom } from "./hiding_stages.ts";

/** A column that a stage hides, with the clear columns of its table whose names are similar. */
export type HiddenColumn = {
  readonly table: TableColumns;
  readonly stageId: string;
  readonly name: string;
  readonly similar: readonly string[];
  /** What the entries of the stage have before the name of a column: `TABLE.`, or nothing in `fields`. */
  readonly prefix: string;
};

export function listHiddenColumns(
  { spec, sourceId, tables }: Pick<SourceTables, "spec" | "sourceId" | "tables">,
): HiddenColumn[] {
  return hidingFrom(spec, sourceId).flatMap(({ stage, names, others }) =>
    tables.flatMap((table) => {
      const { metadata, columns } = table;
      const all = [names, ...others];
      const decided = all.flatMap((it) => {
        return [...pathsOf(it, metadata), ...it.ignore, ...columnsIn(it.ignore, metadata)];
      });
      const clear = all.flatMap((it) => columnsIn(it.clearColumns, metadata));
      return pathsOf(names, metadata).flatMap((path) =>
        findStarts(columns, path).map((name) => ({
          table,
          stageId: stage.id,
          name,
          similar: findUnlisted(columns, decided, clear).filter((it) => isSimilarName(name, it)),
          prefix: names.fields.includes(path) ? "" : `${metadata.get("table") ?? "*"}.`,
        }))
      );
    })
  );
}

export function describeSimilar(
  { table, name, prefix }: HiddenColumn,
  added: string,
  advice: Advice,
): Exposure {
  const text = `${subjectOf(table)} has the new column ${added}, which can have the values of ` +
    `${name} and would pass in clear; ${advice.hideOrIgnore(prefix + added)}`;
  return { text, only: table };
}
