/** A source of tables reads no row while a masked column could pass in clear. */
import type { MirrorSource } from "../../steps/capabilities/mirror_ports.ts";
import { DecisionError, type Exposure, type SourceContext } from "../../steps/step.ts";
import { refuseUnusedExcludes, type SkippedTable, type TableName } from "./selection.ts";

/** A query has no name. */
type Table = {
  readonly name: TableName | undefined;
  readonly columns: readonly { readonly name: string }[];
};

type Skipped = Pick<SkippedTable, "sqlName" | "isMissing">;
type Context = Pick<SourceContext, "mode" | "findExposures">;

type Catalog = {
  readonly tables: readonly (TableName & Pick<Table, "columns">)[];
  readonly skipped: readonly Skipped[];
  readonly unusedExcludes?: readonly string[] | undefined;
};

/** Throws DecisionError if a source of changes would read what must be left out or masked. */
export function checkCatalog(
  { tables, skipped, unusedExcludes = [] }: Catalog,
  context: Context,
): void {
  refuseUnusedExcludes(unusedExcludes, tables, context);
  refuseExposed(context, tables.map((it) => ({ name: it, columns: it.columns })), skipped);
}

/** As `checkCatalog`, for a source that does not run. */
export async function checkMirrorSource(source: MirrorSource, context: Context): Promise<void> {
  const tables = (await source.tables()).map((it) => ({ ...it, columns: it.shape.fields }));
  checkCatalog({ tables, skipped: source.skipped, unusedExcludes: source.unusedExcludes }, context);
}

/** Returns why some tables must stop. Throws DecisionError if none may be read. */
export function findStopped<T extends Table>(
  { findExposures }: Context,
  tables: readonly T[],
  skipped: readonly Skipped[],
): Map<T, string> {
  const described = tables.map(({ name, columns }) => ({
    metadata: new Map(name && [["schema", name.schema], ["table", name.name]]),
    columns: columns.map((it) => it.name),
  }));
  const unread = skipped.filter((it) => !it.isMissing).map(({ sqlName }) => sqlName);
  const exposures = findExposures?.(described, unread) ?? [];
  refuseExposures(exposures.filter(({ only }) => only === undefined));
  return new Map(
    described.flatMap((it, i) =>
      exposures.filter(({ only }) => only === it).map(({ text }) => [tables[i] as T, text] as const)
    ),
  );
}

/** For a source that cannot leave a table behind. Throws DecisionError. */
export function refuseExposed(
  context: Context,
  tables: readonly Table[],
  skipped: readonly Skipped[],
): void {
  for (const text of findStopped(context, tables, skipped).values()) throw new DecisionError(text);
}

function refuseExposures([first, ...others]: readonly Exposure[]): void {
  if (first === undefined) return;
  const more = others.length > 0 ? ` (and ${others.length} more)` : "";
  throw new DecisionError(first.text + more);
}
