/** Conversions of the values of a column, for a database that has them. */
import type { Message, Warning } from "../../base/mod.ts";
import { cachedByShape, type Field, type Shape } from "../../model/record/mod.ts";
import { matchesPattern } from "../../steps/names.ts";
import type {
  ColumnConversion,
  Shortcut,
  TargetObstacle,
} from "../../steps/capabilities/mirror_ports.ts";
import type { Column, TableShape } from "./table_shape.ts";

/** The table that rows come from, and the sink's table for them. */
export type Route = { readonly schema: string; readonly table: string; readonly target: string };

export type SourceColumn = Route & {
  readonly name: string;
  /** The field, if its type is known. */
  readonly field: Field | undefined;
  /** The values are those of a database. A file can have any notation. */
  readonly isStored: boolean;
};

export type Treatment =
  | { readonly kind: "plain" }
  | {
    readonly kind: "converted";
    readonly conversion: ColumnConversion;
    /** Takes and returns JSON other than null. Throws WriteError. */
    readonly convert: (json: string, field: string) => string;
    /** The result is a string with the text of a JSON value, so JSON null stays apart from SQL null. */
    readonly givesJsonText: boolean;
  }
  /** The sink has created the column before its conversion was declared. Values stay plain until it is altered. */
  | { readonly kind: "pending"; readonly conversion: ColumnConversion; readonly message: Message }
  /** Values would change their meaning. */
  | {
    readonly kind: "refused";
    readonly message: Message;
    readonly shortcut?: Shortcut | undefined;
  }
  /** The types are no safe pair, but some values can arrive. They stay plain, with a warning. */
  | {
    readonly kind: "doubtful";
    readonly message: Message;
    /** The end of the message. */
    readonly remedy: string;
    /** Whether the database would refuse or misread this JSON, which is not null. */
    readonly isWrong: (json: string) => boolean;
    readonly shortcut: Shortcut | undefined;
  };

export interface Conversions<C> {
  /** `isCreated`: by the sink. */
  treat(source: SourceColumn, column: C, isCreated: boolean): Treatment;
  forNewColumn(source: SourceColumn): ColumnConversion | undefined;
  /** Returns the keys of the option that name the table of these columns, but none of them. */
  findMisspelled(sources: readonly SourceColumn[]): string[];
  /** Returns the keys of the option that select none of these columns. */
  findUnused(sources: readonly SourceColumn[]): string[];
}

export function routeOf(metadata: ReadonlyMap<string, string>, target: string): Route {
  return { schema: metadata.get("schema") ?? "", table: metadata.get("table") ?? target, target };
}

/** Whether `table.column` or `schema.table.column` names the column, in any letter case and with `*`. */
export function isNamedBy(pattern: string, { schema, table, target, name }: SourceColumn): boolean {
  return [table, `${schema}.${table}`, target]
    .some((it) => matchesPattern(pattern.toLowerCase(), `${it}.${name}`.toLowerCase()));
}

export function sourceColumnsOf(route: Route, shape: Shape): SourceColumn[] {
  return shape.fields.map((field) => sourceColumnOf(route, shape, field.name, field));
}

export function sourceColumnOf(
  { schema, table, target }: Route,
  shape: Shape | undefined,
  name: string,
  field: Field | undefined,
): SourceColumn {
  // SQLite has no native type for a column with mixed values.
  const isStored = shape !== undefined && field !== undefined && !field.isDerived &&
    (schema !== "" || hasNativeTypes(shape));
  return { schema, table, target, name, field, isStored };
}

const hasNativeTypes = cachedByShape(({ fields }) => fields.some((it) => it.native !== undefined));

type Objections = {
  readonly refusals: Message[];
  readonly warnings: Warning[];
  /** For the plan of a mirror: the refusals, and the columns whose values decide. */
  readonly obstacles: TargetObstacle[];
};

/** Returns what the columns of the table cannot do with the fields of the shape. */
export function findObjections<C extends Column>(
  conversions: Conversions<C> | undefined,
  route: Route,
  shape: Shape,
  table: TableShape<C>,
): Objections {
  const found: Objections = { refusals: [], warnings: [], obstacles: [] };
  if (conversions === undefined) return found;
  const columns = table.columnsFor(shape);
  for (const source of sourceColumnsOf(route, shape)) {
    const column = columns.get(source.name);
    const treatment = column && conversions.treat(source, column, table.isCreated(column));
    if (treatment === undefined || !("message" in treatment)) continue;
    const { text } = treatment.message;
    if (treatment.kind === "refused") {
      found.refusals.push(treatment.message);
      found.obstacles.push({ text, stops: "records", shortcut: treatment.shortcut });
      continue;
    }
    found.warnings.push({ ...treatment.message, code: "type_doubtful" });
    if (treatment.kind !== "doubtful") continue;
    const { isWrong, shortcut } = treatment;
    found.obstacles.push({ text, stops: [source.name], isWrong, shortcut });
  }
  return found;
}
