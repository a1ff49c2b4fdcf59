/** Indexes, and the constraints that they enforce. */
import type { Draft, Pair } from "./draft.ts";
import type { Index } from "./schema.ts";
import { fitName, isSameSql, qualify, quoteName } from "./sql.ts";

/** Returns the unique keys that the table has afterwards. */
export function planIndexes(draft: Draft, pair: Pair): (readonly string[])[] {
  const { to } = pair;
  const concurrently = to.isPartitioned ? "" : " concurrently";
  const unmatched = new Set(to.indexes);
  const keys = to.indexes.flatMap((it) => it.isUnique && !it.isInvalid && it.key ? [it.key] : []);
  for (const index of pair.from.indexes) {
    const body = draft.render(pair, `index ${index.name}`, index.body, expressionsOf);
    if (body === undefined) continue;
    const key = index.key?.map((it) => pair.names.get(it) ?? it);
    const names = namesFor(draft, pair, index);
    const present = findIndex(unmatched, index, body, names);
    if (present !== undefined) unmatched.delete(present);
    if (index.isUnique && key !== undefined) keys.push(key);
    const name = present?.name ?? draft.takeName(
      to.schema,
      names.find((it) => !draft.hasName(to.schema, it)) ?? names.at(-1) ?? "",
      (it) => ![...pair.from.foreignKeys, ...pair.from.constraints].some(({ name }) => name === it),
    );
    const drop = `drop index${concurrently} if exists ${qualify({ schema: to.schema, name })}`;
    if (present === undefined || present.isInvalid) {
      const kind = index.isUnique ? "unique index" : "index";
      draft.add("prepare", pair, `${kind} ${name}`, [
        ...present === undefined ? [] : [drop],
        `create ${kind}${concurrently} ${quoteName(name)} on ${pair.sqlName} using ${body}`,
      ], { undo: drop });
    }
    if (index.constraint === "primary key" && present?.constraint === "primary key") {
      planKeyName(draft, pair, index.name, present.name);
    }
    if (index.constraint === undefined || present?.constraint !== undefined || to.isPartitioned) {
      continue;
    }
    const hasKey = to.indexes.some(({ constraint }) => constraint === "primary key");
    // A new primary key would change how the sink finds its rows.
    const phase = index.constraint === "primary key" && !hasKey ? "final" : "prepare";
    const kind = phase === "final" ? "primary key" : "unique";
    draft.add(phase, pair, `constraint ${name}`, [
      `alter table ${pair.sqlName} add constraint ${quoteName(name)} ${kind} using index ${
        quoteName(name)
      }`,
    ]);
  }
  for (const { name, isUnique, constraint } of unmatched) {
    if (!isUnique || constraint === "primary key") continue;
    draft.differences.push(`unique index ${name} of ${pair.label} is only in the target`);
  }
  return keys;
}

/** `on conflict on constraint` needs it. A key that has not got the default name is the user's. */
function planKeyName(draft: Draft, pair: Pair, wanted: string, present: string): void {
  const { to } = pair;
  const isKept = draft.input.source.hasLocalNames || !/_pkey\d*$/.test(present);
  if (isKept || draft.hasName(to.schema, wanted)) return;
  const name = quoteName(draft.takeName(to.schema, wanted));
  draft.add("final", pair, `name of key ${wanted}`, [
    `alter table ${pair.sqlName} rename constraint ${quoteName(present)} to ${name}`,
  ]);
}

/** Of a translated index, which is `METHOD (PARTS)`. */
function expressionsOf(body: string): string {
  return `row${body.slice(body.indexOf("(")).replaceAll(/ DESC(?=, |\)$)/g, "")}`;
}

/** The better one first. */
function namesFor({ input }: Draft, { to }: Pair, { name }: Index): string[] {
  if (name.startsWith(`${to.name}_`)) return [name];
  return input.source.hasLocalNames ? [`${to.name}_${name}`] : [name, `${to.name}_${name}`];
}

/** The target writes an expression in its own way, so such an index is also known by its name. */
function findIndex(
  candidates: ReadonlySet<Index>,
  wanted: Index,
  body: string,
  names: readonly string[],
): Index | undefined {
  const similar = [...candidates].filter(({ isUnique }) => isUnique === wanted.isUnique);
  const isNamed = ({ name }: Index) =>
    names.some((it) => [it, `${it}_2`, `${it}_3`].map(fitName).includes(name));
  const equal = similar.filter((it) => isSameSql(it.body.text, body));
  return equal.find(isNamed) ?? equal[0] ??
    similar.find((it) => wanted.key === undefined && it.key === undefined && isNamed(it));
}
