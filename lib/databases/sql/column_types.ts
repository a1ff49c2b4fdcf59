/** Types of columns for the JSON members that are stored in them. */

export type ValueType = "number" | "string" | "timestamp" | "boolean" | "json";

const TIMESTAMP = /^"\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:?\d\d)"$/;

/** The type of a JSON value; undefined for null, which fits every column. */
export function typeOfValue(json: string): ValueType | undefined {
  switch (json[0]) {
    case "n":
      return undefined;
    case '"':
      return TIMESTAMP.test(json) ? "timestamp" : "string";
    case "t":
    case "f":
      return "boolean";
    case "{":
    case "[":
      return "json";
    default:
      return "number";
  }
}

/** Quotes a name as standard SQL does. */
export function quoteName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** Why a database that compares names by `fold` cannot have these columns; undefined if it can. */
export function checkLetterCase(
  names: readonly string[],
  fold: (name: string) => string,
  database: string,
): string | undefined {
  const same = Map.groupBy(new Set(names), fold).values().find(({ length }) => length > 1);
  if (same === undefined) return undefined;
  const listed = same.map((name) => JSON.stringify(name)).join(" and ");
  return `two fields differ only in case, which ${database} ignores: ${listed}; rename one`;
}

/** Placeholder for a dot that is part of a name. */
export const DOT_IN_NAME = "\u2024";

/** Quotes `table` or `schema.table`. */
export function quoteTable(name: string): string {
  return name.split(".").map((part) => quoteName(part.replaceAll(DOT_IN_NAME, "."))).join(".");
}

/** Follows the error of a database that finds no index for `onConflict`. */
export const NO_UNIQUE_KEY =
  "; give the table a primary key or unique index on the columns of the key";

/** The clause of an insert that sets the columns `updated` in a row whose key exists. */
export function onConflict(key: readonly string[], updated: readonly string[]): string {
  if (key.length === 0) return "";
  const updates = updated.map(quoteName).map((name) => `${name} = excluded.${name}`);
  const action = updates.length === 0 ? "nothing" : `update set ${updates.join(", ")}`;
  return `on conflict (${key.map(quoteName).join(", ")}) do ${action}`;
}
