/** A source of tables reads no row while a masked column could pass in clear. */
import type { MirrorSource } from "../../steps/capabilities/mirror_ports.ts";
import {
  DecisionError,
  type Exposure,
  type SourceContext,
  type TableColumns,
} from "../../steps/step.ts";
import {
  findParents,
  type Inherited,
  metadataOfTable,
  refuseUnusedExcludes,
  type SkippedTable,
} from "./selection.ts";

type Table = {
  /** A query has no name. */
  readonly name: Inherited | undefined;
  readonly columns: readonly { readonly name: string }[];
  /** See `TableColumns.key`. */
  readonly key: readonly string[];
};

type Skipped = Pick<SkippedTable, "sqlName" | "isMissing">;
type Context = Pick<SourceContext, "mode" | "findExposures">;

type Catalog = {
  readonly tables: readonly (Inherited & Omit<Table, "name">)[];
  readonly skipped: readonly Skipped[];
  readonly unusedExcludes?: readonly string[] | undefined;
};

/** Throws DecisionError if a source of changes would read what must be left out or masked. */
export async function refuseExposedCatalog(
  { tables, skipped, unusedExcludes = [] }: Catalog,
  context: Context,
): Promise<void> {
  refuseUnusedExcludes(unusedExcludes, tables, context);
  await refuseExposed(context, tables.map((it) => ({ ...it, name: it })), skipped);
}

/** Reads the tables of a mirror that does not run. Throws DecisionError if one would pass its mask or exclusion. */
export async function checkMirrorSource(source: MirrorSource, context: Context): Promise<void> {
  const tables = (await source.tables())
    .map((it) => ({ ...it, columns: it.shape.fields, key: it.shape.key }));
  const { skipped, unusedExcludes } = source;
  await refuseExposedCatalog({ tables, skipped, unusedExcludes }, context);
}

/** Returns for each table why it must stop, if it must. Throws DecisionError if none may be read. */
export async function findStopped(
  { findExposures }: Context,
  tables: readonly Table[],
  skipped: readonly Skipped[],
): Promise<(string | undefined)[]> {
  const parentsOf = findParents(tables.flatMap(({ name }) => name ?? []));
  const described = tables.map(({ name, columns, key }): TableColumns => ({
    metadata: metadataOfTable(name),
    columns: columns.map((it) => it.name),
    key,
    parents: name === undefined ? [] : parentsOf(name).map(metadataOfTable),
  }));
  const unread = skipped.filter((it) => !it.isMissing).map(({ sqlName }) => sqlName);
  const exposures = await findExposures?.(described, unread) ?? [];
  refuseAll(exposures.filter(({ only }) => only === undefined));
  return described.map((table) => exposures.find(({ only }) => only === table)?.text);
}

/** For a source that cannot leave a table behind. Throws DecisionError. */
export async function refuseExposed(
  context: Context,
  tables: readonly Table[],
  skipped: readonly Skipped[],
): Promise<void> {
  const text = (await findStopped(context, tables, skipped)).find(Boolean);
  if (text !== undefined) throw new DecisionError({ text, failureKind: "mask" });
}

function refuseAll([first, ...others]: readonly Exposure[]): void {
  if (first === undefined) return;
  const more = others.length > 0 ? ` (and ${others.length} more)` : "";
  throw new DecisionError({ text: first.text + more, failureKind: "mask" });
}
