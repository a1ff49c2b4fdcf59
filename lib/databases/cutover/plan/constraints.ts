/** Checks, exclusion constraints and foreign keys. */
import type { Draft } from "./draft.ts";
import {
  canClashWithOrphan,
  hasChosenType,
  isSameColumns,
  missesCascades,
  type Pair,
} from "./pair.ts";
import { probeForBooleans } from "./probes.ts";
import type { Constraint, ForeignKey } from "../../../steps/capabilities/cutover/schema.ts";
import { fitName, freeName, isSameSql, quoteName, quoteNames, rewrite } from "./sql.ts";
import { selectOrphans } from "./unchecked_keys.ts";

export function planConstraints(draft: Draft, pair: Pair): void {
  const { from, to, matched } = pair;
  const taken = new Set<string>();
  const all = from.constraints.map((constraint) => {
    const name = freeName(constraint.name, (it) => !taken.has(it));
    taken.add(name);
    const isSkipped = constraint.isOfType && hasChosenType(pair, constraint.body.columns[0] ?? "");
    return { constraint, name, isSkipped };
  });
  const wanted = all.filter((it) => !it.isSkipped);
  for (const { constraint, name } of wanted) {
    const { kind, isValidated, suffix = "" } = constraint;
    const what = `${kind === "check" ? kind : "constraint"} ${name}`;
    const unmatched = to.constraints.filter((it) => !matched.has(it.name));
    const known = unmatched.find((it) => it.name === name) ??
      unmatched.find((it) =>
        isOwnVersion(pair, constraint, it) && !wanted.some(({ name }) => name === it.name)
      );
    const body = known?.body.text ?? renderBody(draft, pair, what, constraint);
    if (body === undefined) continue;
    const present = known ?? unmatched.find((it) => isSameSql(it.body.text, body));
    if (present !== undefined) matched.add(present.name);
    if (present !== undefined && (present.isValidated || !isValidated)) continue;
    if (present === undefined && holdsForEveryBoolean(draft, pair, constraint, body)) {
      draft.leaveOut(pair, { topic: "needless checks", what }, "every boolean meets it");
      continue;
    }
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
  // After a cut-over, the columns of the sink pass for the user's, and still have their checks.
  for (const { name, isSkipped } of all) if (isSkipped) matched.add(name);
}

/** The application's own migrations write a check for each dialect, under any name. */
function isOwnVersion(pair: Pair, { body, isOfType }: Constraint, own: Constraint): boolean {
  return pair.isOwn && body.isTranslated === true && !isOfType && own.kind === "check" &&
    isSameColumns(pair, body.columns, own.body.columns);
}

function renderBody(
  draft: Draft,
  pair: Pair,
  what: string,
  { kind, body }: Constraint,
): string | undefined {
  const part = { topic: "constraints", what } as const;
  if (kind === "check") return draft.render(pair, part, body, { kind });
  // The parts of a key are columns, whatever their types.
  return draft.render({ ...pair, conversions: new Map() }, part, body);
}

/** Such as `f in (0, 1)`, which MySQL needs for a flag. To add it, the last step would read the whole table. */
function holdsForEveryBoolean(
  draft: Draft,
  pair: Pair,
  { kind, body: { columns } }: Constraint,
  text: string,
): boolean {
  const [name = "", ...others] = new Set(columns);
  if (kind !== "check" || others.length > 0) return false;
  if (pair.conversions.get(name)?.type !== "boolean") return false;
  const probe = probeForBooleans(text, pair.names.get(name) ?? name);
  draft.probes.add(probe);
  return !draft.input.refusals.has(probe);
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
  for (const key of pair.from.foreignKeys) {
    const part = { topic: "constraints", what: `foreign key ${key.name}` } as const;
    const parent = draft.pairs.get(key.parent);
    if (parent === undefined) {
      draft.leaveOut(pair, part, `table ${key.parent} is not mirrored`);
      continue;
    }
    if (
      !draft.hasColumns(pair, part, key.columns) ||
      !draft.hasColumns(parent, part, key.parentColumns)
    ) continue;
    const columns = key.columns.map((it) => pair.names.get(it) ?? it);
    const parentColumns = key.parentColumns.map((it) => parent.names.get(it) ?? it);
    const isUnique = keys.get(key.parent)?.some((it) =>
      it.length === parentColumns.length && it.every((name) => parentColumns.includes(name))
    );
    if (!isUnique) {
      draft.leaveOut(pair, part, `(${parentColumns.join(", ")}) is not unique in ${parent.label}`);
      continue;
    }
    const present = pair.to.foreignKeys.find((it) =>
      !pair.matched.has(it.name) && it.parent === parent.to.id &&
      quoteNames(it.columns) === quoteNames(columns) &&
      quoteNames(it.parentColumns) === quoteNames(parentColumns)
    );
    if (present !== undefined) {
      pair.matched.add(present.name);
      compareActions(draft, pair, key, present);
    }
    const name = present?.name ?? freeName(key.name, (it) => !hasConstraint(pair, key, it));
    // The rows that one key leaves behind can violate any other, and delay the unique index of a parent.
    const needsRepair = missesCascades(pair) || canClashWithOrphan(parent, key.parentColumns);
    const step = {
      phase: needsRepair ? "final" : draft.triggerPhase,
      needsRepair,
      subject: `foreign key ${name} of ${pair.label}`,
      tables: [pair.from.id, parent.from.id],
      reference: { columns, parentColumns },
      violations: key.isValidated || present?.isValidated
        ? selectOrphans(pair.sqlName, columns, parent.sqlName, parentColumns)
        : undefined,
    };
    // A session of the source can turn them off, and a collation can make `a` the parent of `A`.
    if (present || (step.phase === "prepare" && !draft.keeps(pair))) {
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
}

function compareActions(draft: Draft, pair: Pair, wanted: ForeignKey, own: ForeignKey): void {
  const [inSource, inTarget] = [wanted, own].map(({ suffix }) =>
    ["delete", "update"].flatMap((event) =>
      new RegExp(`on ${event} (cascade|set null|set default)`).exec(suffix.toLowerCase())?.[0] ?? []
    ).join(" ") || "no action"
  );
  if (inSource === inTarget) return;
  draft.differ(
    "actions of foreign keys",
    `foreign key ${own.name} of ${pair.label}`,
    `has ${inSource} in the source, and ${inTarget} in the target`,
  );
}

function hasConstraint({ from, to }: Pair, own: ForeignKey, name: string): boolean {
  return [
    ...from.constraints,
    ...from.foreignKeys,
    ...to.constraints,
    ...to.foreignKeys,
    ...to.indexes.filter(({ constraint }) => constraint !== undefined),
  ]
    .some((it) => it !== own && fitName(it.name) === name);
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
