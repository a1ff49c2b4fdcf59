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
  pathsOf,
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

export function findExposures(source: SourceTables): Exposure[] {
  const { spec, sourceId } = source;
  return hidingFrom(spec, sourceId).flatMap((hiding) => {
    const { names: { fields, columns, clearColumns }, stage } = hiding;
    const paths = getsOwnFields(spec, stage) ? fields : [];
    const texts = [
      ...columns.flatMap((entry) => checkColumn(entry, source)),
      ...clearColumns.flatMap((entry) => checkTable(entry, source)),
      ...paths.flatMap((path) => checkPath(path, source)),
      ...source.tables.flatMap((table) => checkKey(table, hiding)),
      ...source.tables.flatMap((table) => checkParents(table, hiding, source)),
    ];
    return [...texts.map((text): Exposure => ({ text })), ...findNewColumns(hiding, source)];
  });
}

/** Whether a step behind the source hides a part of one of these columns. */
export function hidesAny(
  spec: PipelineSpec,
  sourceId: string,
  { metadata, columns }: TableColumns,
): boolean {
  return hidingFrom(spec, sourceId).some(({ names }) =>
    names.hasReference ||
    pathsOf(names, metadata).some((path) => findStarts(columns, path).length > 0)
  );
}

function checkColumn(entry: string, source: SourceTables): string[] {
  const { tables, isPartial, advice: { options } } = source;
  const named = tables.filter(({ metadata }) => columnIn(entry, metadata) !== undefined);
  const pathIn = ({ metadata }: TableColumns): string => columnIn(entry, metadata) ?? "";
  const lacking = named.filter((it) =>
    findStarts(it.columns, pathIn(it)).length === 0 || it.lacksPath?.(pathIn(it))
  );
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

/** Rows with equal stars in their key would overwrite and delete each other. */
function checkKey(table: TableColumns, { names, stage }: HidingStage): string[] {
  const paths = names.mergesValues ? pathsOf(names, table.metadata) : [];
  return paths.flatMap((path) => findStarts(table.key ?? [], path)).map((column) =>
    `${column} is in the key of ${
      subjectOf(table)
    }, so the stars of stage ${stage.id} would make ` +
    "its rows overwrite each other; mask it with a hash"
  );
}

/** A query of the parent returns the rows of its children, so users take them for its own. */
function checkParents(
  table: TableColumns,
  { names, others }: HidingStage,
  { advice }: SourceTables,
): string[] {
  const { metadata, parents = [] } = table;
  const own = [names, ...others].flatMap((it) => {
    return [...pathsOf(it, metadata), ...columnsIn(it.ignore, metadata)];
  }).map((path) => path.toLowerCase());
  return parents.flatMap((parent) =>
    columnsIn(names.columns, parent).filter((path) => !own.includes(path.toLowerCase())).map((
      path,
    ) =>
      `${subjectOf(table)} inherits ${path} from ${parent.get("table")}, but is not masked; ` +
      advice.hideOrIgnore(`${metadata.get("table")}.${path}`)
    )
  );
}

function findNewColumns(
  { names, others }: HidingStage,
  { tables, advice }: SourceTables,
): Exposure[] {
  return tables.flatMap((table) => {
    const { metadata, columns } = table;
    const clear = columnsIn(names.clearColumns, metadata);
    if (clear.length === 0) return [];
    const hidden = [names, ...others].flatMap((it) => pathsOf(it, metadata));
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

export function subjectOf({ metadata }: TableColumns): string {
  return metadata.has("table") ? `table ${metadata.get("table")}` : "the input";
}
