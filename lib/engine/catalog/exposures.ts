/** Checks the names that a pipeline hides against the tables of its source. Pure. */
import { closestMatch, didYouMean } from "../../base/config/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import {
  type Advice,
  columnIn,
  columnsIn,
  type Exposure,
  findStarts,
  findUnlisted,
  isForAnyTable,
  type TableColumns,
} from "../../steps/mod.ts";
import { hidingFrom, type HidingStage, previousOf } from "./hiding_stages.ts";
import { findStep } from "./steps.ts";

export type SourceTables = {
  readonly spec: PipelineSpec;
  readonly sourceId: string;
  readonly tables: readonly TableColumns[];
  /** The names of tables whose columns are not known. */
  readonly unread?: readonly string[];
  /** Whether earlier runs have read other tables, as with new files. */
  readonly isPartial?: boolean;
  readonly advice: Advice;
};

/** A name in `fields` that a table must not lose. */
export type NeededField = {
  readonly table: TableColumns;
  readonly stageId: string;
  readonly path: string;
  readonly isPresent: boolean;
};

export function findExposures(source: SourceTables): Exposure[] {
  const { spec, sourceId } = source;
  return hidingFrom(spec, sourceId).flatMap((hiding) => {
    const { names: { fields, columns, clearColumns }, stage } = hiding;
    const paths = getsOwnFields(spec, stage) ? fields : [];
    const texts = [
      ...columns.flatMap((entry) => checkColumn(entry, source)),
      ...clearColumns.flatMap((entry) => checkTable(entry, source)),
      ...paths.flatMap((path) => checkPath(path, source)),
    ];
    return [...texts.map((text): Exposure => ({ text })), ...findNewColumns(hiding, source)];
  });
}

export function listNeededFields(
  { spec, sourceId, tables }: Pick<SourceTables, "spec" | "sourceId" | "tables">,
): NeededField[] {
  return hidingFrom(spec, sourceId).filter(({ needsFields }) => needsFields)
    .flatMap(({ stage: { id: stageId }, names: { fields } }) =>
      tables.flatMap((table) =>
        fields.map((path) => {
          return { table, stageId, path, isPresent: findStarts(table.columns, path).length > 0 };
        })
      )
    );
}

/** `witness` says what shows that the table had the column. */
export function describeLost({ table, stageId, path }: NeededField, witness: string): string {
  return `${subjectOf(table)} has lost ${path}, which stage ${stageId} masks and ${witness}; ` +
    "after a rename it would pass in clear, so name each column with its table in `columns`, or " +
    `remove ${path} from \`fields\``;
}

function checkColumn(entry: string, source: SourceTables): string[] {
  const { tables, isPartial, advice: { options } } = source;
  const named = tables.filter(({ metadata }) => columnIn(entry, metadata) !== undefined);
  const pathIn = ({ metadata }: TableColumns): string => columnIn(entry, metadata) ?? "";
  const lacking = named.filter((it) => findStarts(it.columns, pathIn(it)).length === 0);
  const [first] = lacking;
  if (first === undefined) return checkTable(entry, source);
  if (isForAnyTable(entry) && first.metadata.has("table")) {
    if (lacking.length < named.length || isPartial || isUnread(entry, source)) return [];
  }
  const hint = didYouMean(closestMatch(pathIn(first), lacking.flatMap(({ columns }) => columns)));
  const problem = lacking.length > 1 && isForAnyTable(entry)
    ? "no table has a column"
    : `${subjectOf(first)} has no column`;
  return [`${options.maskColumns}: ${problem} ${pathIn(first)}${hint || "; correct it"}`];
}

function checkTable(entry: string, source: SourceTables): string[] {
  const { tables, isPartial, advice: { options } } = source;
  const isFound = tables.some(({ metadata }) => columnIn(entry, metadata) !== undefined);
  if (isFound || tables.length === 0 || isUnread(entry, source)) return [];
  const names = tables.flatMap(({ metadata }) => metadata.get("table") ?? []);
  if (names.length === 0) {
    const column = entry.slice(entry.lastIndexOf(".") + 1);
    return [`${options.maskColumns}: the input of ${entry} has no table; write *.${column}`];
  }
  if (isPartial) return [];
  const hint = didYouMean(closestMatch(entry.split(".").at(-2) ?? "", names)) || "; correct it";
  return [`${options.maskColumns}: ${entry} names no table that the source reads${hint}`];
}

function isUnread(entry: string, { unread = [] }: SourceTables): boolean {
  return unread.some((sqlName) => {
    const [table = "", schema = ""] = sqlName.replaceAll(/["`]/g, "").split(".").reverse();
    return columnIn(entry, new Map([["schema", schema], ["table", table]])) !== undefined;
  });
}

/** `customer.email` is a path, but looks like an entry of `excludeColumns`. */
function checkPath(path: string, { tables }: SourceTables): string[] {
  if (tables.some(({ columns }) => findStarts(columns, path).length > 0)) return [];
  const table = tables.find(({ metadata }) => columnIn(path, metadata) !== undefined);
  if (table === undefined) return [];
  return [
    `${path} in \`fields\` is a path, and hides nothing in ${subjectOf(table)}; write ` +
    `${
      columnIn(path, table.metadata)
    } for all tables, or \`mask: { columns: [${path}] }\` for that one`,
  ];
}

function findNewColumns(
  { names, others }: HidingStage,
  { tables, advice }: SourceTables,
): Exposure[] {
  return tables.flatMap((table) => {
    const { metadata, columns } = table;
    const clear = columnsIn(names.clearColumns, metadata);
    if (clear.length === 0) return [];
    const hidden = [names, ...others]
      .flatMap((it) => [...it.fields, ...columnsIn(it.columns, metadata)]);
    const added = findUnlisted(columns, hidden, clear);
    if (added.length === 0) return [];
    const text = `${subjectOf(table)} has columns that are neither masked nor listed as clear: ` +
      `${added.join(", ")}; ${advice.maskOrClear(`${metadata.get("table") ?? "*"}.${added[0]}`)}`;
    return { text, only: table };
  });
}

/** Whether no earlier step can have made a field, as a `lookup` does. */
function getsOwnFields(spec: PipelineSpec, stage: Stage): boolean {
  return previousOf(spec, stage).every((previous) => {
    if (previous.stageType === "source") return true;
    const { hides, keys, rows } = findStep("transform", previous.builtin) ?? {};
    return Boolean(hides ?? keys ?? rows?.keepsTables) && getsOwnFields(spec, previous);
  });
}

function subjectOf({ metadata }: TableColumns): string {
  return metadata.has("table") ? `table ${metadata.get("table")}` : "the input";
}
