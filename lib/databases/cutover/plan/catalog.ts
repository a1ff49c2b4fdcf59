/** Compares what both catalogs have beside their tables, and names what the target lacks. */
import type { Draft } from "./draft.ts";
import type { Grant, IdRange, SchemaObject } from "../../../steps/capabilities/cutover/schema.ts";
import { rewrite } from "./sql.ts";

const MATERIALIZED = "materialized view ";

export function compareCatalogs(draft: Draft): void {
  const { source, target } = draft.input;
  const present = new Map(target.objects.map((it) => [it.id, it]));
  for (const object of source.objects) {
    const { id, topic, reason = "" } = object;
    if (topic === "comments") continue;
    const own = present.get(id);
    if (own !== undefined) compareObjects(draft, object, own);
    else if (isLacking(draft, object)) draft.leftOut.push({ topic, name: id, reason });
  }
  if (
    source.objects.some((it) => it.topic === "comments" && present.get(it.id)?.body !== it.body)
  ) draft.leftOut.push({ topic: "comments", name: "comments", reason: "" });
  compareGrants(draft);
  compareLargeObjects(draft);
}

function isLacking(draft: Draft, { id, topic, name, isImplied, partOf }: SchemaObject): boolean {
  const { source, target } = draft.input;
  if (isImplied || draft.objects.has(id)) return false;
  // All partitions of a table are named at once.
  if (partOf !== undefined && !draft.pairs.get(partOf)?.to.isPartitioned) return false;
  return !source.isForeign ||
    !target.objects.some((it) =>
      it.topic === topic && it.name?.toLowerCase() === name?.toLowerCase()
    );
}

function compareObjects(draft: Draft, wanted: SchemaObject, own: SchemaObject): void {
  const { source, target } = draft.input;
  if (wanted.state !== own.state) {
    const reason = `is ${wanted.state} in the source, and ${own.state} in the target`;
    draft.differ("definitions", wanted.id, reason);
  }
  const hasOtherQuery = source.release === target.release && wanted.query !== own.query;
  if (wanted.body !== own.body || hasOtherQuery) {
    draft.differ("definitions", wanted.id, "has another definition in the target");
  }
}

function compareGrants(draft: Draft): void {
  const { source, target } = draft.input;
  for (const [role, grants] of findUnmatched(source.grants, target.grants)) {
    const reason = `the target does not grant ${grants}`;
    draft.leftOut.push({ topic: "privileges", name: `privileges of role ${role}`, reason });
  }
  for (const [role, grants] of findUnmatched(target.grants, source.grants)) {
    // Everyone has some privileges by default, so the source has revoked them. Other roles can be the target's own.
    if (role === "public") {
      const reason = `only the target grants ${grants}; run \`revoke\` there`;
      draft.leftOut.push({ topic: "privileges", name: "revocations from role public", reason });
    } else draft.differ("surplus privileges", `role ${role}`, `has only in the target ${grants}`);
  }
}

/** Describes the grants that the other side lacks, by role. An object that it lacks is named by itself. */
function findUnmatched(own: readonly Grant[], others: readonly Grant[]): [string, string][] {
  const keyOf = ({ role, object, privilege }: Grant) => JSON.stringify([role, object, privilege]);
  const granted = new Set(others.map(keyOf));
  const objects = new Set(others.map(({ object }) => object));
  const unmatched = own.filter((it) =>
    !it.isImplied && objects.has(it.object) && !granted.has(keyOf(it))
  );
  return Array.from(Map.groupBy(unmatched, (it) => it.role), ([role, [first, ...more]]) => {
    const rest = more.length === 0 ? "" : `, and ${more.length} more`;
    return [role, `${first?.privilege} on ${first?.object}${rest}`];
  });
}

function compareLargeObjects(draft: Draft): void {
  const { source, target } = draft.input;
  const name = "large objects";
  const all = countShared(source.largeObjects, source.largeObjects);
  const shared = countShared(source.largeObjects, target.largeObjects);
  if (shared < all) {
    const reason = `the target has ${shared} of ${all}, and the mirror copies none`;
    draft.leftOut.push({ topic: name, name, reason });
  } else if (all > 0) {
    const reason = "are compared only by their ids; the mirror does not follow their contents";
    draft.differ("contents of large objects", name, reason);
  }
}

function countShared(a: readonly IdRange[], b: readonly IdRange[]): number {
  let count = 0;
  let i = 0;
  let j = 0;
  for (;;) {
    const x = a[i];
    const y = b[j];
    if (x === undefined || y === undefined) return count;
    count += Math.max(0, Math.min(x[1], y[1]) - Math.max(x[0], y[0]) + 1);
    if (x[1] < y[1]) i++;
    else j++;
  }
}

/** A dump of the schema creates materialized views without rows, and reading such a view is an error. */
export function planRefreshes(draft: Draft): void {
  const { source, target } = draft.input;
  const wanted = new Set(source.materializedViews.flatMap((it) => it.isPopulated ? it.id : []));
  for (const { id, isPopulated, mayRefresh } of target.materializedViews) {
    const refresh = `refresh ${id}`;
    if (!isPopulated && !wanted.has(id)) continue;
    if (!isPopulated && !mayRefresh) {
      const reason = `the sink's role does not own it; run \`${refresh}\` in the target`;
      draft.leftOut.push({ topic: "views", name: `rows of ${id}`, reason });
      continue;
    }
    if (!isPopulated) {
      const view = rewrite(id.slice(MATERIALIZED.length), new Map(), new Map());
      const statements = [`refresh ${MATERIALIZED}${view}`];
      draft.steps.push({ phase: "prepare", subject: `rows of ${id}`, tables: [], statements });
    }
    draft.differ(
      "materialized views",
      id,
      `lacks the changes since its refresh; run \`${refresh}\``,
    );
  }
}
