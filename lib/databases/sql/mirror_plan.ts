/** The plan of a mirror for one table: that of a job, and the alterations that the table's first row would need. */
import type { Shape } from "../../model/record/mod.ts";
import type {
  SentTable,
  TargetObstacle,
  TargetTablePlan,
} from "../../steps/capabilities/mirror_ports.ts";
import { planLoad } from "../../steps/plan/plan_load.ts";
import { findObjections, type Route, routeOf, sourceColumnsOf } from "./conversions.ts";
import { roundedFields } from "./declarations.ts";
import type { Alteration, Dialect, Session } from "./dialect.ts";
import { TargetReader } from "./job/target_facts.ts";
import { asRead, inTableCase, planMigration } from "./migration.ts";
import type { SqlOptions } from "./options.ts";
import type { Column, Table, TableShape } from "./table_shape.ts";

type Target<C extends Column> = {
  readonly dialect: Dialect<C>;
  readonly options: SqlOptions;
  readonly session: Session<C>;
  readonly name: string;
  readonly table: TableShape<C>;
};

export async function planTargetTable<C extends Column>(
  target: Target<C>,
  sent: SentTable,
): Promise<TargetTablePlan> {
  const { dialect, options, session, name, table } = target;
  const { obstacles } = findObjections(
    dialect.conversions,
    routeOf(sent.metadata, name),
    sent.shape,
    table,
  );
  // With `create`, the sink adapts a table to its source.
  if (!options.create) {
    obstacles.push(...await planAsJob(target, sent), ...await planAlterations(target, sent));
  }
  const firing = table.columns.length > 0 ? await session.readFiringKeys?.(name) : undefined;
  return { obstacles, firing };
}

async function planAsJob<C extends Column>(
  { dialect, options, session }: Target<C>,
  sent: SentTable,
): Promise<TargetObstacle[]> {
  const reader = new TargetReader(dialect, options, session, false);
  const rules = await reader.readRules();
  const { refusals } = planLoad({ tables: [sent] }, await reader.readTargets([sent], rules), rules);
  return refusals.map(({ text }) => ({ text, stops: "rows" }));
}

async function planAlterations<C extends Column>(
  target: Target<C>,
  sent: SentTable,
): Promise<TargetObstacle[]> {
  const { dialect, options, session, name, table } = target;
  const shape = asRead(sent.shape);
  const types = await typesFor(dialect, session, routeOf(sent.metadata, name), shape, table);
  const describe = (alterations: readonly Alteration[]): string =>
    describeMisfit(
      dialect,
      name,
      table.table,
      sent.sqlName,
      foldNewColumns(alterations, shape.fields, table.table),
    );
  const existing = table.columnsFor(shape);
  const columns = shape.fields.map(({ name }, i) => ({ name, type: types[i] as string })).filter((
    it,
  ) => !existing.has(it.name));
  if (table.columns.length === 0) {
    const key = options.key.length > 0 ? options.key : shape.key;
    return [{ text: describe([{ kind: "create", columns, key }]), stops: "records" }];
  }
  const obstacles: TargetObstacle[] = [];
  if (columns.length > 0) {
    obstacles.push({
      text: describe([{ kind: "add", columns }]),
      stops: columns.map((it) => it.name),
    });
  }
  const changes = planMigration({
    dialect,
    table: table.table,
    types,
    options,
    mayRound: roundedFields(options.convert, routeOf(sent.metadata, name)),
    ...inTableCase(shape, undefined, table),
  });
  if (changes.length > 0) obstacles.push({ text: describe(changes), stops: "records" });
  return obstacles;
}

/** Returns the type of a column for each field. A converted column keeps its own. */
export async function typesFor<C extends Column>(
  { conversions }: Dialect<C>,
  session: Session<C>,
  route: Route,
  shape: Shape,
  table: TableShape<C>,
): Promise<string[]> {
  const types = await session.typesOf(shape.fields);
  const columns = table.columnsFor(shape);
  return sourceColumnsOf(route, shape).map((source, i) => {
    const column = columns.get(source.name);
    const isCreated = column !== undefined && table.isCreated(column);
    const { kind } = column && conversions?.treat(source, column, isCreated) || {};
    if (kind === "converted" && !isCreated) return column?.type as string;
    const conversion = column === undefined || kind === "converted"
      ? conversions?.forNewColumn(source)
      : undefined;
    return conversion?.type ?? types[i] as string;
  });
}

/** A table that has the source's names in lower case gets its new columns in lower case too. */
export function foldNewColumns(
  alterations: readonly Alteration[],
  fields: Shape["fields"],
  table: Pick<Table<Column>, "columns">,
): readonly Alteration[] {
  const own = new Set(table.columns.map(({ name }) => name));
  const names = fields.map(({ name }) => name);
  const mixed = names.filter((it) => it !== it.toLowerCase());
  const areDistinct = new Set(names.map((it) => it.toLowerCase())).size === names.length;
  const isFolded = mixed.some((it) => own.has(it.toLowerCase())) &&
    !mixed.some((it) => own.has(it));
  if (!areDistinct || !isFolded) return alterations;
  return alterations.map((alteration) => {
    if (alteration.kind !== "add") return alteration;
    const columns = alteration.columns.map((it) => ({ ...it, name: it.name.toLowerCase() }));
    return { ...alteration, columns };
  });
}

/** Describes the alterations that a sink without `create` leaves to the user. */
export function describeMisfit<C extends Column>(
  dialect: Dialect<C>,
  name: string,
  table: Table<C>,
  sourceName: string | undefined,
  alterations: readonly Alteration[],
): string {
  const statements = alterations.map((it) => dialect.statementOf(name, table, it));
  const remedy = `run \`${statements.join("; ")}\`, or set \`create: true\``;
  return table.columns.length === 0
    ? `there is no table ${name}; ${remedy}, or add the table to the source's exclude`
    : `table ${name} does not fit the source's table ${sourceName}; ${remedy}`;
}
