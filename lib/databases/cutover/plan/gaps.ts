/** Names the parts of a table that have no translation, unless the target has its own. */
import type { Draft } from "./draft.ts";
import { hasChosenType, isSameColumns, namesakeOf, type Pair } from "./pair.ts";
import type { Gap } from "../../../steps/capabilities/cutover/schema.ts";
import { fitName } from "./sql.ts";

/** Call after the translated constraints have found their matches. */
export function planGaps(draft: Draft, pair: Pair): void {
  for (const gap of pair.from.gaps) {
    if (!hasReplacement(pair, gap)) draft.leaveOut(pair, gap, gap.reason);
  }
}

function hasReplacement(pair: Pair, { topic, name, columns, isOfType }: Gap): boolean {
  const { to, matched } = pair;
  const [column = ""] = columns;
  if (isOfType) return hasChosenType(pair, column);
  if (topic === "defaults") return namesakeOf(pair, column)?.default !== undefined;
  if (topic === "expressions") return namesakeOf(pair, column)?.generated !== undefined;
  const candidates = topic === "constraints"
    ? to.constraints
    : to.indexes.filter(({ isUnique, key, body }) =>
      topic === "search indexes"
        ? /^gi(n|st) /.test(body.text)
        : key === undefined && isUnique === (topic === "unique indexes")
    );
  const free = candidates.filter((it) => !matched.has(it.name));
  const own = free.find((it) => it.name === name || it.name === fitName(`${to.name}_${name}`)) ??
    free.find((it) => isSameColumns(pair, columns, it.body.columns));
  if (own !== undefined) matched.add(own.name);
  return own !== undefined;
}

/** Call last: every other part of the plan adds to `matched`. */
export function findSurplusConstraints(draft: Draft, { to, matched, label }: Pair): void {
  const kinds = {
    "constraint": to.constraints,
    "foreign key": to.foreignKeys,
    "unique index": to.indexes.filter((it) => it.isUnique && it.constraint !== "primary key"),
  };
  for (const [kind, all] of Object.entries(kinds)) {
    for (const { name } of all.filter((it) => !matched.has(it.name))) {
      draft.differ("surplus constraints", `${kind} ${name} of ${label}`, "is only in the target");
    }
  }
}
