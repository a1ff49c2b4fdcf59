/** Compares the definition of a table that a job replaces with that of its source's table. */
import type { Message, Warning } from "../../../base/mod.ts";
import type { Field, Shape } from "../../../model/record/mod.ts";
import type { Advice } from "../../../steps/advice.ts";
import type { InputTable } from "../../../steps/plan/facts.ts";
import { type Route, routeOf, sourceColumnsOf } from "../conversions.ts";
import type { Alteration, Dialect, NewColumn, Session } from "../dialect.ts";
import type { SqlOptions } from "../options.ts";
import type { Column, TableShape } from "../table_shape.ts";
import { narrowed } from "../widening.ts";

export type DefinitionChange = {
  /** In the order in which they run, on the emptied table. */
  readonly alterations: readonly Alteration[];
  /** Whether the table then has an index on the key of the source. */
  readonly hasKey: boolean;
  readonly isCreated: boolean;
  readonly refusals: readonly Message[];
  readonly warnings: readonly Warning[];
  readonly notes: readonly Message[];
};

export type DefinedTable<C extends Column> = {
  readonly dialect: Dialect<C>;
  readonly options: SqlOptions;
  readonly session: Session<C>;
  readonly advice: Advice;
  readonly name: string;
  readonly table: TableShape<C>;
  readonly input: InputTable;
  /** A sync also drops columns, and changes no table of someone else. */
  readonly syncs: boolean;
};

/** A field with its column, and the types that a new column would get: the usual one, then a widened one. */
type Pair<C> = {
  readonly field: Field;
  readonly column: C | undefined;
  readonly types: readonly [string, string];
};

export async function compareDefinition<C extends Column>(
  defined: DefinedTable<C>,
): Promise<DefinitionChange> {
  const { table, options, syncs } = defined;
  const pairs = await pairColumns(defined);
  // Columns are added at the end, so the first shows who has created the table.
  const isOwn = options.create && table.isCreated(table.columns[0] as C);
  if (!isOwn) return syncs ? compareForeign(defined, pairs) : onlyAdding(defined, pairs);
  const key = planKey(defined, pairs);
  const planned = planAlterations(defined, pairs, key);
  const alterations: Alteration[] = [];
  const obstacles: string[] = [];
  for (const it of planned) {
    const obstacle = await findObstacle(defined, it);
    if (obstacle === undefined) alterations.push(it);
    else obstacles.push(obstacle);
  }
  const changes = alterations.flatMap((it) => syncs || it.kind !== "add" ? describe(it) : []);
  return {
    alterations,
    isCreated: true,
    hasKey: key !== undefined ? key.length > 0 : hasSourceKey(defined, pairs),
    refusals: syncs ? obstacles.map((text) => ({ text })) : [],
    warnings: syncs
      ? warnOfExtra(defined, pairs, (it) => !table.isCreated(it))
      : obstacles.map((text) => ({ code: "type_doubtful", text })),
    notes: changes.length === 0
      ? []
      : [{ text: `table ${defined.name} follows its source: ${changes.join(", ")}` }],
  };
}

/** Returns the columns that a new table gets for the fields. */
export async function newColumnsOf<C extends Column>(
  { conversions }: Dialect<C>,
  session: Session<C>,
  route: Route,
  shape: Shape,
): Promise<NewColumn[]> {
  const types = await session.typesOf(shape.fields.map(narrowed));
  return sourceColumnsOf(route, shape).map((it, i) => ({
    name: it.name,
    type: conversions?.forNewColumn(it)?.type ?? types[i] as string,
  }));
}

async function pairColumns<C extends Column>(
  { dialect, session, name, table, input: { shape, metadata } }: DefinedTable<C>,
): Promise<Pair<C>[]> {
  const created = await newColumnsOf(dialect, session, routeOf(metadata, name), shape);
  const widened = await session.typesOf(shape.fields);
  const columns = table.columnsFor(shape);
  return shape.fields.map((field, i) => {
    const { type } = created[i] as NewColumn;
    const isWidened = JSON.stringify(narrowed(field).type) !== JSON.stringify(field.type);
    return {
      field,
      column: columns.get(field.name),
      types: [type, isWidened ? widened[i]! : type],
    };
  });
}

/** Returns the new primary key; undefined if the table keeps its own. */
function planKey<C extends Column>(
  { options, table: { table: { primaryKey } }, input, syncs }: DefinedTable<C>,
  pairs: readonly Pair<C>[],
): readonly string[] | undefined {
  if (!options.createKey || options.key.length > 0) return undefined;
  const wanted = keyNamesOf(input.shape, pairs);
  if (isSameSet(wanted, primaryKey)) return undefined;
  // A step can hide the key, and the user can have given one to the copy of a query.
  const isKnown = wanted.length > 0 || (!input.isTransformed && input.metadata.has("table"));
  return isKnown && (syncs || (wanted.length > 0 && primaryKey.length > 0)) ? wanted : undefined;
}

function planAlterations<C extends Column>(
  { dialect, table, input, syncs }: DefinedTable<C>,
  pairs: readonly Pair<C>[],
  newKey: readonly string[] | undefined,
): Alteration[] {
  const oldKey = table.table.primaryKey;
  const key = newKey ?? oldKey;
  const alterations: Alteration[] = planAdded(pairs);
  if (newKey !== undefined) alterations.push({ kind: "rekey", key: newKey });
  for (const { field, column, types } of pairs) {
    if (column === undefined || !table.isCreated(column) || field.isDerived) continue;
    const { name } = column;
    const stored = types.map((it) =>
      key.includes(name) ? dialect.keyTypeOf?.(it, key.length) ?? it : it
    );
    const isForDurations = field.type.kind === "time" && dialect.valuesOf(column).readsSeconds;
    if (isForDurations) continue;
    if (!stored.includes(column.type)) alterations.push({ kind: "retype", name, type: types[0] });
  }
  // A step can add the field of a column that the shape lacks.
  const mayHaveField = ({ name }: C): boolean =>
    input.isTransformed === true &&
    (input.untypedFields?.some((it) => it.toLowerCase() === name.toLowerCase()) ?? true);
  const isDropped = (column: C): boolean =>
    syncs && !mayHaveField(column) && table.isCreated(column) && !key.includes(column.name) &&
    pairs.every((it) => it.column !== column);
  for (const column of table.columns) {
    const { name } = column;
    if (isDropped(column)) alterations.push({ kind: "drop", name });
    else if (oldKey.includes(name) && !key.includes(name) && column.isNotNull) {
      alterations.push({ kind: "allowNull", name });
    }
  }
  return alterations;
}

function planAdded<C>(pairs: readonly Pair<C>[]): Alteration[] {
  const columns = pairs.filter(({ column, field }) => column === undefined && !field.isDerived)
    .map(({ field, types }) => ({ name: field.name, type: types[0] }));
  return columns.length > 0 ? [{ kind: "add", columns }] : [];
}

/** The database would refuse such a change, or drop an index with the column. */
async function findObstacle<C extends Column>(
  { session, name }: DefinedTable<C>,
  alteration: Alteration,
): Promise<string | undefined> {
  if (alteration.kind !== "drop" && alteration.kind !== "retype") return undefined;
  const users = await session.findUsers?.(name, alteration.name, alteration.kind) ?? [];
  if (users.length === 0) return undefined;
  const column = `column "${alteration.name}" of table ${name}`;
  const used = `${users.join(", ")} ${users.length === 1 ? "uses" : "use"} it`;
  return alteration.kind === "drop"
    ? `${column} is gone from the source, but ${used}; drop that, or rename the column as the source has`
    : `${column} cannot become ${alteration.type}, since ${used}; drop that for one run`;
}

function onlyAdding<C extends Column>(
  { options }: DefinedTable<C>,
  pairs: readonly Pair<C>[],
): DefinitionChange {
  const alterations = options.create ? planAdded(pairs) : [];
  return { alterations, isCreated: false, hasKey: false, refusals: [], warnings: [], notes: [] };
}

function compareForeign<C extends Column>(
  defined: DefinedTable<C>,
  pairs: readonly Pair<C>[],
): DefinitionChange {
  const { dialect, advice, name, table, input } = defined;
  const run = (alteration: Alteration): string =>
    `run \`${dialect.statementOf(name, table.table, alteration)}\``;
  const refusals = planAdded(pairs).map((it) => ({
    text:
      `table ${name} lacks columns of the source, and is not altered, since no copy has created it; ` +
      `${run(it)}, or leave them out with ${advice.options.excludeColumns}`,
  }));
  const texts = pairs.flatMap((pair) => {
    const { column, types: [type] } = pair;
    if (column === undefined || !isRetyped(dialect, pair, column)) return [];
    return `column "${column.name}" of table ${name} is ${column.type}, but the source's type is ` +
      `${type}; to follow it, ${run({ kind: "retype", name: column.name, type })}`;
  });
  const hasKey = hasSourceKey(defined, pairs);
  if (!hasKey && input.shape.key.length > 0 && refusals.length === 0) {
    const key = keyNamesOf(input.shape, pairs);
    texts.push(
      `table ${name} lacks the key of its source, so any change replaces all rows; ` +
        run({ kind: "rekey", key }),
    );
  }
  const warnings = texts.map((text): Warning => ({ code: "target_layout", text }));
  warnings.push(...warnOfExtra(defined, pairs, () => true));
  return { alterations: [], isCreated: false, hasKey, refusals, warnings, notes: [] };
}

/** Between two kinds of databases, most types differ by design. Text in place of another type sorts in another way. */
function isRetyped<C extends Column>(
  dialect: Dialect<C>,
  { field, types }: Pair<C>,
  column: C,
): boolean {
  if (types.includes(column.type) || column.isGenerated) return false;
  if (field.native?.dialect === dialect.name) return field.native.name !== column.type;
  const { type, holds } = dialect.valuesOf(column);
  const isText = type?.kind === "string" || holds === "text";
  return isText && field.type.kind !== "string" && field.type.kind !== "uuid";
}

function warnOfExtra<C extends Column>(
  { name, table, input }: DefinedTable<C>,
  pairs: readonly Pair<C>[],
  stays: (column: C) => boolean,
): Warning[] {
  const names = table.columns
    .filter((column) => stays(column) && !column.isGenerated)
    .filter((column) => pairs.every((it) => it.column !== column))
    .map((it) => JSON.stringify(it.name));
  if (names.length === 0 || input.isTransformed) return [];
  const text = `table ${name} has ${names.join(", ")}, which the source lacks; a row that is ` +
    "written gets the default there, so drop such a column, or keep it in another table";
  return [{ code: "target_layout", text }];
}

function hasSourceKey<C extends Column>(
  { table: { table: { primaryKey, uniqueKeys = [] } }, input: { shape } }: DefinedTable<C>,
  pairs: readonly Pair<C>[],
): boolean {
  const key = keyNamesOf(shape, pairs);
  // No range of keys has a row with a null.
  const isRequired = pairs.every(({ column }) =>
    !key.includes(column?.name ?? "") || column?.isNotNull
  );
  return key.length > 0 && isRequired &&
    [primaryKey, ...uniqueKeys].some((it) => isSameSet(it, key));
}

/** A column can have another letter case than its field. */
function keyNamesOf<C extends Column>({ key }: Shape, pairs: readonly Pair<C>[]): string[] {
  return key.map((name) => pairs.find(({ field }) => field.name === name)?.column?.name ?? name);
}

function isSameSet(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((it) => b.includes(it));
}

function describe(alteration: Alteration): string[] {
  switch (alteration.kind) {
    case "add":
      return alteration.columns.map(({ name }) => `"${name}" is added`);
    case "drop":
      return [`"${alteration.name}" is dropped`];
    case "retype":
      return [`"${alteration.name}" becomes ${alteration.type || "untyped"}`];
    case "rekey":
      return [
        alteration.key.length > 0 ? `the key is (${alteration.key.join(", ")})` : "it has no key",
      ];
    default:
      return [];
  }
}
