/** The result of `verify`. This file has no imports, so that the web page can use it. */

export type Verification = { readonly equal: boolean; readonly tables: Table[] };

type Table = Record<Counts, number> & {
  readonly table: string;
  readonly stage_id: string;
  readonly problem: string;
  readonly differences: { readonly key: string; readonly kind: string }[];
  readonly ignored_columns: string[];
  readonly differing_columns: string[];
};

type Counts = "rows" | "differing" | "repaired" | "unsettled";

const KINDS: Readonly<Record<string, string>> = {
  changed: "differs",
  missing: "is missing in the sink",
  extra: "is only in the sink",
};

/** From the gRPC response. */
export function toVerification(response: {
  readonly equal: boolean;
  readonly tables: readonly (Omit<Table, Counts> & Record<Counts, unknown>)[];
}): Verification {
  const tables = response.tables.map((it) => ({
    ...it,
    ...{ rows: Number(it.rows), differing: Number(it.differing) },
    ...{ repaired: Number(it.repaired), unsettled: Number(it.unsettled) },
  }));
  return { equal: response.equal, tables };
}

export function describeResult(table: Table): string {
  const { problem, differing, repaired, unsettled, differences, ignored_columns: ignored } = table;
  const rows = differences.length === 0
    ? "differs"
    : differing === 1
    ? "1 row differs"
    : `${differing} rows differ`;
  const columns = table.differing_columns.length > 0
    ? ` in ${table.differing_columns.join(", ")}`
    : "";
  return [
    differing > 0 ? rows + columns : problem === "" && "equal",
    problem !== "" && `cannot be compared: ${problem}`,
    repaired > 0 && (repaired === differing ? "repaired" : `${repaired} repaired`),
    unsettled > 0 && `${unsettled} changed too often to be compared`,
    ignored.length > 0 && `without ${ignored.join(", ")}, which a transform changes`,
  ].filter(Boolean).join("; ");
}

export function describeDifferences({ table, differing, differences }: Table): string[] {
  const lines = differences.map(({ key, kind }) => `${table} ${key} ${KINDS[kind] ?? kind}`);
  const more = lines.length === 0 ? 0 : differing - lines.length;
  return more > 0 ? [...lines, `${table} and ${more} more`] : lines;
}
