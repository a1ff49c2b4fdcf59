/** The sink of a mirror mutes triggers, and so the checks of foreign keys and deferrable keys. */
import type { Draft, PlanStep } from "./draft.ts";
import { missesCascades, type Pair } from "./pair.ts";
import { quoteName, quoteNames } from "./sql.ts";

/** Has the rows checked for such keys that only the target has. Call after the others have found their matches. */
export function planUncheckedKeys(draft: Draft, pair: Pair): void {
  const { from, to, matched, label, sqlName } = pair;
  const recheck = (
    what: string,
    parent: Pair | undefined,
    violations: string,
    more: Partial<PlanStep> = {},
  ): void => {
    draft.rechecks.push({
      phase: "final",
      needsRepair: missesCascades(pair),
      subject: `${what} of ${label}`,
      tables: parent === undefined ? [from.id] : [from.id, parent.from.id],
      statements: [],
      violations,
      remedy: "the source lacks this constraint; correct the rows there, or drop it in the target",
      ...more,
    });
  };
  for (const key of to.foreignKeys.filter((it) => it.isValidated && !matched.has(it.name))) {
    const parent = draft.pairs.values().find((it) => it.to.id === key.parent);
    // A parent that is not mirrored has its name in SQL.
    const orphans = selectOrphans(
      sqlName,
      key.columns,
      parent?.sqlName ?? key.parent,
      key.parentColumns,
    );
    recheck(`foreign key ${key.name}`, parent, orphans, { reference: key });
  }
  for (const { name, key } of to.constraints) {
    if (key === undefined || matched.has(name)) continue;
    const columns = quoteNames(key);
    const repeats = `select ${columns} from ${sqlName} where (${columns}) is not null ` +
      `group by ${columns} having count(*) > 1`;
    recheck(`constraint ${name}`, undefined, repeats);
  }
}

/** `child` and `parent` are names in SQL. */
export function selectOrphans(
  child: string,
  columns: readonly string[],
  parent: string,
  parentColumns: readonly string[],
): string {
  const own = columns.map((it) => `c.${quoteName(it)}`);
  const hasValues = own.map((it) => `${it} is not null`).join(" and ");
  const matches = parentColumns.map((it, i) => `p.${quoteName(it)} = ${own[i]}`).join(" and ");
  return `select ${own.join(", ")} from ${child} c where ${hasValues} ` +
    `and not exists (select from ${parent} p where ${matches})`;
}
