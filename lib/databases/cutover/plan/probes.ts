/** Statements that fail if the target refuses a translated expression. They read no table, and change nothing. */
import { quoteName } from "./sql.ts";

/** Where the expression stands. An `index` is `METHOD (PARTS)`. */
export type Use =
  | { readonly kind: "check" | "index" }
  | { readonly kind: "default" | "generated"; readonly type: string };

export type ProbeColumn = { readonly name: string; readonly type: string };

const TABLE = "conveyor_probe";
const RESULT = '"conveyor probe"';

/** Only the real statement tests that an expression is immutable, or that its type can be assigned. */
export function probeOf(
  use: Use,
  text: string,
  columns: readonly ProbeColumn[],
  mayCreateTemporary: boolean,
): string {
  const create = (...more: string[]) => {
    const all = [...columns.map(({ name, type }) => `${quoteName(name)} ${type}`), ...more];
    return `create temporary table ${TABLE} (${all.join(", ")}) on commit drop`;
  };
  const select = (list: string) => {
    const row = columns.map(({ name, type }) => `null::${type} as ${quoteName(name)}`);
    return `select ${list} from (select ${row.join(", ")}) t limit 0`;
  };
  switch (use.kind) {
    case "check":
      return select(`not (${text})`);
    case "index":
      return mayCreateTemporary
        ? `${create()}; create index on ${TABLE} using ${text}`
        : select(`row${text.slice(text.indexOf("(")).replaceAll(/ DESC(?=, |\)$)/g, "")}`);
    case "default":
    case "generated": {
      if (!mayCreateTemporary) return select(`(${text})::${use.type}`);
      const clause = use.kind === "default"
        ? `default ${text}`
        : `generated always as (${text}) stored`;
      return create(`${RESULT} ${use.type} ${clause}`);
    }
    default: {
      const rest: never = use;
      return rest;
    }
  }
}

/** Fails, with a division by zero, if the check refuses any value of a boolean column. */
export function probeForBooleans(check: string, column: string): string {
  const values = `(values (true), (false), (null)) t (${quoteName(column)})`;
  return `select 1 / (count(*) = 0)::integer from ${values} where not (${check})`;
}
