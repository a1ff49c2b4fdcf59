/** Checks, exclusion constraints and foreign keys. */
import type { Draft, Pair } from "./draft.ts";
import type { Constraint, ForeignKey } from "./schema.ts";
import { fitName, freeName, isSameSql, quoteName, quoteNames, rewrite } from "./sql.ts";

export function planConstraints(draft: Draft, pair: Pair): void {
  const unmatched = new Set(pair.to.constraints);
  const taken = new Set<string>();
  for (const constraint of pair.from.constraints) {
    const { kind, isValidated, suffix = "" } = constraint;
    const name = freeName(constraint.name, (it) => !taken.has(it));
    taken.add(name);
    const what = `${kind === "check" ? kind : "constraint"} ${name}`;
    const named = [...unmatched].find((it) => it.name === name);
    const body = named?.body.text ??
      draft.render(pair, what, constraint.body, (it) => `not (${it})`);
    if (body === undefined) continue;
    const present = named ?? [...unmatched].find((it) => isSameSql(it.body.text, body));
    if (present !== undefined) unmatched.delete(present);
    if (present !== undefined && (present.isValidated || !isValidated)) continue;
    const own = present?.name ?? (kind === "check" ? name : draft.takeName(pair.to.schema, name));
    const definition = kind === "check" ? `check (${body})${suffix}` : body;
    const violations = kind === "check" && isValidated
      ? `select * from ${pair.sqlName} where not (${body})`
      : undefined;
    const phase = holdsForEveryChange(constraint) ? "prepare" : "final";
    const { statements, undo } = statementsOf(pair, own, definition, {
      isPresent: present !== undefined,
      isValidated,
      isOnline: phase === "prepare",
    });
    draft.add(phase, pair, what, statements, { undo, violations });
  }
  for (const { name } of unmatched) {
    draft.differences.push(`constraint ${name} of ${pair.label} is only in the target`);
  }
}

function holdsForEveryChange({ kind, isValidated, body }: Constraint): boolean {
  return kind === "check" && isValidated && !body.isTranslated;
}

/** `keys`: the unique keys in the target, by the id of the source's table. */
export function planForeignKeys(
  draft: Draft,
  pair: Pair,
  keys: ReadonlyMap<string, readonly (readonly string[])[]>,
): void {
  const unmatched = new Set(pair.to.foreignKeys);
  for (const key of pair.from.foreignKeys) {
    const what = `foreign key ${key.name}`;
    const parent = draft.pairs.get(key.parent);
    if (parent === undefined) {
      draft.leaveOut(pair, what, `table ${key.parent} is not mirrored`);
      continue;
    }
    if (
      !draft.hasColumns(pair, what, key.columns) ||
      !draft.hasColumns(parent, what, key.parentColumns)
    ) continue;
    const columns = key.columns.map((it) => pair.names.get(it) ?? it);
    const parentColumns = key.parentColumns.map((it) => parent.names.get(it) ?? it);
    const isUnique = keys.get(key.parent)?.some((it) =>
      it.length === parentColumns.length && it.every((name) => parentColumns.includes(name))
    );
    if (!isUnique) {
      draft.leaveOut(pair, what, `(${parentColumns.join(", ")}) is not unique in ${parent.label}`);
      continue;
    }
    const present = [...unmatched].find((it) =>
      it.parent === parent.to.id && quoteNames(it.columns) === quoteNames(columns) &&
      quoteNames(it.parentColumns) === quoteNames(parentColumns)
    );
    if (present !== undefined) unmatched.delete(present);
    const name = present?.name ?? freeName(key.name, (it) => !hasConstraint(pair, key, it));
    const step = {
      phase: draft.triggerPhase,
      subject: `foreign key ${name} of ${pair.label}`,
      tables: [pair.from.id, parent.from.id],
      violations: key.isValidated ? orphansOf(pair, columns, parent, parentColumns) : undefined,
    };
    // A session of the source can turn them off, and a collation can make `a` the parent of `A`.
    if (present || step.phase === "prepare") {
      draft.rechecks.push({ ...step, statements: [] });
    }
    if (present !== undefined && (present.isValidated || !key.isValidated)) continue;
    const definition = `foreign key (${quoteNames(columns)}) references ${parent.sqlName} ` +
      `(${quoteNames(parentColumns)})${rewrite(key.suffix, pair.names, new Map())}`;
    draft.steps.push({
      ...step,
      ...statementsOf(pair, name, definition, {
        isPresent: present !== undefined,
        isValidated: key.isValidated,
        isOnline: step.phase === "prepare" && !pair.to.isPartitioned,
      }),
    });
  }
  for (const { name } of unmatched) {
    draft.differences.push(`foreign key ${name} of ${pair.label} is only in the target`);
  }
}

function hasConstraint({ from, to }: Pair, own: ForeignKey, name: string): boolean {
  return [
    ...from.constraints,
    ...from.foreignKeys,
    ...to.constraints,
    ...to.foreignKeys,
    ...to.indexes,
  ]
    .some((it) => it !== own && fitName(it.name) === name);
}

function orphansOf(
  child: Pair,
  columns: readonly string[],
  parent: Pair,
  parentColumns: readonly string[],
): string {
  const own = columns.map((it) => `c.${quoteName(it)}`);
  const matches = parentColumns.map((it, i) => `p.${quoteName(it)} = ${own[i]}`).join(" and ");
  return `select ${own.join(", ")} from ${child.sqlName} c where ${
    own.map((it) => `${it} is not null`).join(" and ")
  } ` +
    `and not exists (select from ${parent.sqlName} p where ${matches})`;
}

/** `isOnline`: the rows are checked under a lock that lets changes flow. */
function statementsOf(
  { sqlName }: Pair,
  name: string,
  definition: string,
  state: { readonly isPresent: boolean; readonly isValidated: boolean; readonly isOnline: boolean },
): { readonly statements: readonly string[]; readonly undo?: string } {
  const add = `alter table ${sqlName} add constraint ${quoteName(name)} ${definition}`;
  const validate = `alter table ${sqlName} validate constraint ${quoteName(name)}`;
  if (state.isPresent) return { statements: [validate] };
  if (!state.isValidated) return { statements: [`${add} not valid`] };
  if (!state.isOnline) return { statements: [add] };
  const undo = `alter table ${sqlName} drop constraint if exists ${quoteName(name)}`;
  return { statements: [`${add} not valid`, validate], undo };
}
