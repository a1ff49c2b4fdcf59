/** What a table of a sink needs in order to follow the table of its source. */
import * as z from "zod";
import { tryParseJson } from "../../base/mod.ts";
import { cachedByShape, type Field, mapFields, type Shape } from "../../model/record/mod.ts";
import { inAnyCase } from "../../steps/names.ts";
import type { Alteration, Dialect, Note } from "./dialect.ts";
import type { Column, Table, TableShape } from "./table_shape.ts";

const DEFINITION = z.object({
  v: z.literal(1),
  id: z.string(),
  name: z.string(),
  /** The source's table has a copy with another name now, so a rename does not concern this one. */
  isLeftBehind: z.boolean().optional(),
  key: z.array(z.string()),
  fields: z.array(z.object({
    name: z.string(),
    id: z.number().optional(),
    type: z.string(),
    isNullable: z.boolean(),
  })),
});

/** Of a source's table, as a sink remembers it. */
export type Definition = z.output<typeof DEFINITION>;

/** As JSON; equal for the records of one definition. Undefined unless they are changes of a table. */
export const definitionOf: (shape: Shape) => string | undefined = cachedByShape(
  ({ table, key, fields }) =>
    table && JSON.stringify(
      {
        ...{ v: 1, id: table.id, name: table.name, key: [...key] },
        fields: fields.filter(({ isDerived }) => !isDerived).map(
          ({ name, id, native, type, isNullable }) => {
            return { name, id, type: native?.name ?? JSON.stringify(type), isNullable };
          },
        ),
      } satisfies Definition,
    ),
);

/** With only the columns of the source. */
export function asRead(shape: Shape): Shape {
  return { ...shape, fields: shape.fields.filter(({ isDerived }) => !isDerived) };
}

export function parseDefinition(text: string | undefined): Definition | undefined {
  return DEFINITION.safeParse(tryParseJson(text ?? "")).data;
}

/** Whether the note is of the table of `shape`, from before a rename. */
export function hasEarlierName({ definition }: Note, { table }: Shape): boolean {
  if (table === undefined || !definition.includes(JSON.stringify(table.id))) return false;
  const before = parseDefinition(definition);
  return before?.id === table.id && before.name !== table.name && !before.isLeftBehind;
}

export function leftBehind({ name, definition }: Note): Note {
  return {
    name,
    definition: JSON.stringify({ ...parseDefinition(definition), isLeftBehind: true }),
  };
}

/** As JSON, for the time in which `plan` runs: the columns that it retypes can have either type. */
export function unsettled(
  before: Definition,
  shape: Shape,
  plan: readonly Alteration[],
): string | undefined {
  const retyped = shape.fields.filter(({ name }) =>
    plan.some((it) => it.kind === "retype" && it.name === name)
  );
  if (retyped.length === 0) return undefined;
  const fields = before.fields.map((old) =>
    retyped.some(({ name }) => name === old.name) ? { ...old, type: "" } : old
  );
  return JSON.stringify({ ...before, fields } satisfies Definition);
}

/** Gives the fields of both definitions the names of their columns, which can have another letter case. */
export function inTableCase<C extends Column>(
  shape: Shape,
  before: Definition | undefined,
  table: TableShape<C>,
): Pick<Migration<C>, "shape" | "before"> {
  const spellerOf = (fields: readonly Field[]) => {
    const columns = table.columnsFor({ ...shape, fields });
    return (name: string): string => columns.get(name)?.name ?? name;
  };
  const spellOld = spellerOf(
    before?.fields.map(({ name }) => ({ name, type: { kind: "json" }, isNullable: true })) ?? [],
  );
  const spell = spellerOf(shape.fields);
  // The source has renamed such a field only in its case, and the column follows.
  const isRenamed = ({ id, name }: Field): boolean =>
    before?.fields.some((it) =>
      id !== undefined && it.id === id && it.name !== name && it.name === spell(name)
    ) ??
      false;
  return {
    shape: mapFields(shape, (it) => isRenamed(it) ? it : { ...it, name: spell(it.name) }),
    before: before && {
      ...before,
      key: before.key.map(spellOld),
      fields: before.fields.map((it) => ({ ...it, name: spellOld(it.name) })),
    },
  };
}

export type Migration<C extends Column> = {
  readonly dialect: Pick<Dialect<C>, "normalize" | "rounds" | "convertsValues">;
  readonly table: Table<C>;
  readonly shape: Shape;
  /** Whether the user has allowed the column of a field to round its values. */
  readonly mayRound?: (field: Field) => boolean;
  /** For the fields of `shape`. */
  readonly types: readonly string[];
  /** What the table was last migrated to. */
  readonly before: Definition | undefined;
  readonly options: {
    readonly key: readonly string[];
    readonly create: boolean;
    readonly deletes: boolean;
    readonly dropColumns: boolean;
  };
};

/**
 * In the order in which they have to run. A difference that is older than `before` is the user's choice,
 * unless it would change rows.
 */
export function planMigration<C extends Column>(migration: Migration<C>): Alteration[] {
  const { dialect: { normalize, rounds, convertsValues }, table, shape, types, before, options } =
    migration;
  const isSameTable = before?.id === shape.table?.id;
  const { renames, columns } = planRenames(migration, isSameTable ? before : undefined);
  const key = [...columns].filter(([, it]) => table.primaryKey.includes(it.name)).map(([it]) => it);
  const changes: Alteration[] = [];
  const mayClear = options.create && shape.table?.isComplete === true;
  const isRenamed = (id: number | undefined) =>
    isSameTable && id !== undefined && shape.fields.some((it) => it.id === id);
  const added = shape.fields.flatMap((field, i) => {
    const [column, type = ""] = [columns.get(normalize(field.name)), types[i]];
    const old = before?.fields.find(({ id }) => isSameTable && id === field.id) ??
      before?.fields.find(({ name, id }) => name === field.name && !isRenamed(id));
    if (column === undefined) {
      // Otherwise the first value that is not null says that the column is missing.
      const isNew = before === undefined ? options.create : old === undefined;
      return isNew ? [{ name: field.name, type }] : [];
    }
    if (column.isGenerated) return [];
    const isRetyped = old !== undefined &&
      old.type !== (field.native?.name ?? JSON.stringify(field.type));
    const isLeftOver = mayClear && before !== undefined && old === undefined &&
      table.createdFields.some((it) => normalize(it) === normalize(field.name));
    const follows = isLeftOver || (isRetyped && (options.create || column.type === old.type));
    // The source would take an old key for the new one, and the row would stay beside its successor.
    const isRespelled = isRetyped && !convertsValues && key.includes(normalize(field.name)) &&
      field.type.kind !== "integer" && field.type.kind !== "string";
    if (mayClear && isRespelled) changes.push({ kind: "clear" });
    const isTooCoarse = rounds(column, field) && !migration.mayRound?.(field);
    if (column.type !== type && (follows || isTooCoarse)) {
      changes.push({ kind: "retype", name: field.name, type });
    }
    return [];
  });
  if (added.length > 0) changes.push({ kind: "add", columns: added });
  const newKey = planKey(migration, key);
  if (newKey !== undefined) changes.push({ kind: "rekey", key: newKey });
  const fields = new Map(shape.fields.map((field) => [normalize(field.name), field]));
  const staysInKey = (name: string) => (newKey?.map(normalize) ?? key).includes(name);
  for (const [name, column] of options.create ? columns : []) {
    const field = fields.get(name);
    const old = before?.fields.find((it) => normalize(it.name) === name);
    if (staysInKey(name) || old === undefined) continue;
    // A transform that sets the field takes it out of the shape, but not out of the records.
    const isDropped = field === undefined && !shape.table?.columns.includes(old.id ?? NaN);
    if (isDropped && options.dropColumns && isSameTable) changes.push({ kind: "drop", name });
    else if (
      (column.isNotNull || key.includes(name)) && (field === undefined || field.isNullable)
    ) {
      changes.push({ kind: "allowNull", name });
    }
  }
  return [...renames, ...changes];
}

/** The columns that keep the values of a dropped one, and that a new column of the source is about to fill. */
export function findReusedColumns<C extends Column>(
  { dialect: { normalize }, table, shape, before, options }: Migration<C>,
): string[] {
  if (!options.create || options.dropColumns || before?.id !== shape.table?.id) return [];
  const created = new Set(table.createdFields.map(normalize))
    .intersection(new Set(table.columns.map(({ name }) => normalize(name))));
  const isKnown = ({ id, name }: Field): boolean =>
    before?.fields.some((it) => it.id === id || normalize(it.name) === normalize(name)) ?? true;
  return shape.fields.filter((it) => created.has(normalize(it.name)) && !isKnown(it))
    .map(({ name }) => name);
}

/** `columns`: by their normalized names after the renames. */
function planRenames<C extends Column>(
  { dialect: { normalize }, table, shape, options }: Migration<C>,
  before: Definition | undefined,
): { readonly renames: Alteration[]; readonly columns: ReadonlyMap<string, C> } {
  const columns = new Map(table.columns.map((column) => [normalize(column.name), column]));
  const renames: Alteration[] = [];
  const rename = (name: string, to: string) => {
    const column = columns.get(normalize(name)) as C;
    columns.delete(normalize(name));
    columns.set(normalize(to), column);
    renames.push({ kind: "rename", name, to });
  };
  const moves = shape.fields.flatMap(({ name: to, id }) => {
    const from = before?.fields.find((it) => id !== undefined && it.id === id)?.name ?? to;
    const isMoved = normalize(from) !== normalize(to) && columns.has(normalize(from));
    // Without `create`, the user may have done it already.
    return isMoved && (options.create || !columns.has(normalize(to))) ? [{ from, to }] : [];
  });
  for (const move of moves) {
    if (columns.has(normalize(move.to))) {
      let count = 1;
      const aside = () => `${[...move.to].slice(0, 12).join("")}_old_${count}`;
      while (columns.has(normalize(aside()))) count++;
      const [other, name] = [moves.find(({ from }) => from === move.to), aside()];
      rename(move.to, name);
      if (other !== undefined) other.from = name;
    }
    rename(move.from, move.to);
    move.from = "";
  }
  return { renames, columns };
}

/** Returns the columns of a unique index on the source's `key`, if a mirror uses it in place of a primary key. */
export function findUniqueKey(
  { columns, primaryKey, uniqueKeys = [] }: Table<Column>,
  key: readonly string[],
  options: Pick<Migration<Column>["options"], "key" | "create" | "deletes">,
): readonly string[] | undefined {
  if (!options.deletes || options.key.length > 0) return undefined;
  if (options.create && primaryKey.length > 0) return undefined;
  const wanted = key.map((name) => inAnyCase(columns.map((it) => it.name), name));
  const covers = (names: readonly string[]): boolean => wanted.every((it) => names.includes(it));
  if (covers(primaryKey)) return undefined;
  return uniqueKeys.find((names) => names.length === wanted.length && covers(names));
}

/** Undefined if the primary key `key` can stay. */
function planKey<C extends Column>(
  { dialect: { normalize }, table, shape, before, options }: Migration<C>,
  key: readonly string[],
): readonly string[] | undefined {
  if (!options.deletes || options.key.length > 0) return undefined;
  const wanted = shape.key.map(normalize);
  if (wanted.length === key.length && wanted.every((name) => key.includes(name))) return undefined;
  const oldKey = before?.key ?? [];
  if (wanted.length === 0) {
    return shape.table?.hasKey === false && oldKey.length > 0 ? [] : undefined;
  }
  const hasChanged = before !== undefined && oldKey.map(normalize).join() !== wanted.join();
  if ((key.length === 0 || !hasChanged) && findUniqueKey(table, shape.key, options)) {
    return undefined;
  }
  const mergesRows = wanted.some((name) => !key.includes(name));
  return hasChanged || mergesRows ? shape.key : undefined;
}
