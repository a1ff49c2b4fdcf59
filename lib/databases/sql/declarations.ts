/** The option `convert`, and the columns that its keys select. */
import * as z from "zod";
import type { Field } from "../../model/record/mod.ts";
import { isNamedBy, type Route, type SourceColumn, sourceColumnOf } from "./conversions.ts";

/** The conversions of all SQL sinks. Each allows what would otherwise be a dead letter. */
export const ALLOWED_CHANGES = [
  "round",
  "number",
  "finite",
  "bytes",
  "json_string",
  "json_or_string",
  "none",
] as const;

export type ConvertOption = Readonly<Record<string, string>>;

export function convertOption(conversion: z.ZodType<string>): z.ZodType<Record<string, string>> {
  return z.record(z.string().min(1), conversion, {
    error: "must be a map, such as { orders.total: round }",
  });
}

export const CONVERT_DESCRIPTION =
  "[Conversions](../types.md#conversions) by `table.column`, which can have `*`, or by a type of the source";

export type Declaration = {
  readonly key: string;
  /** The name of a conversion, or the pattern of a time. */
  readonly name: string;
  /** A pattern or a type also selects columns that the conversion does not fit, and skips those. */
  readonly isExact: boolean;
  readonly selects: (column: SourceColumn) => boolean;
};

/** Returns the declarations in the order of their precedence: names, patterns, types. */
export function parseDeclarations(option: ConvertOption): Declaration[] {
  const rankOf = (key: string): number => !key.includes(".") ? 2 : key.includes("*") ? 1 : 0;
  return Object.entries(option).toSorted(([a], [b]) => rankOf(a) - rankOf(b))
    .map(([key, name]) => ({ key, name, isExact: rankOf(key) === 0, selects: selectorOf(key) }));
}

/** Returns the names of all conversions whose keys select the column. */
export function declaredFor(
  option: ConvertOption | undefined,
  column: SourceColumn,
): ReadonlySet<string> {
  const selected = parseDeclarations(option ?? {}).filter(({ selects }) => selects(column));
  return new Set(selected.map(({ name }) => name));
}

/** Returns a test for the fields whose columns have the conversion `round`. */
export function roundedFields(
  option: ConvertOption | undefined,
  route: Route,
): (field: Field) => boolean {
  return (field) =>
    declaredFor(option, sourceColumnOf(route, undefined, field.name, field)).has("round");
}

/** A key without a dot is a type, or a column of any table. */
function selectorOf(key: string): Declaration["selects"] {
  if (key.includes(".")) return (column) => isNamedBy(key, column);
  const word = key.toLowerCase();
  return ({ name, field }) =>
    name.toLowerCase() === word || field?.native?.name.toLowerCase() === word ||
    field?.native?.aliases?.includes(word) === true;
}
