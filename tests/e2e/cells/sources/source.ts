import type { Rng } from "../../../../lib/base/rng.ts";
import type { Places } from "../places.ts";
import type { Repertoire, Table } from "../table.ts";
import type { Kind } from "../values.ts";

/** The argument FROM of `copy`, and the flags that belong to it. */
export type Input = { readonly location: string; readonly flags: readonly string[] };

export type Source = Repertoire & {
  /** Replaces the input of an earlier call. */
  create(table: Table, places: Places, rng: Rng): Promise<Input>;
};

export type SqlTypes = Partial<Record<Kind, string>>;

export function kindsOf(byKind: Partial<Record<Kind, unknown>>): Kind[] {
  return Object.keys(byKind) as Kind[];
}

export function quote(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** The statements that create the table `source` and fill it. */
export function statementsOf(
  { columns, rows, hasUniqueIds }: Table,
  types: SqlTypes,
  literalOf: (value: string, kind: Kind) => string,
): string {
  const definitions = columns.map(({ name, kind }) => `${name} ${types[kind]}`);
  if (hasUniqueIds) definitions.push("primary key (id)");
  const tuples = rows.map((row) => {
    const literals = columns.map(({ kind }, i) => {
      const value = row[i] ?? null;
      return value === null ? "null" : literalOf(value, kind);
    });
    return `(${literals})`;
  });
  return `drop table if exists source; create table source (${definitions});
    insert into source values ${tuples}`;
}
