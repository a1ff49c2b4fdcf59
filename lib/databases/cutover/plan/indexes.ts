/** Indexes, and the constraints that they enforce. */
import type { Draft } from "./draft.ts";
import { canClashWithOrphan, isSameColumns, type Pair } from "./pair.ts";
import type { Index } from "../../../steps/capabilities/cutover/schema.ts";
import { fitName, isSameSql, qualify, quoteName } from "./sql.ts";

/** Returns the unique keys that the table has afterwards. */
export function planIndexes(draft: Draft, pair: Pair): (readonly string[])[] {
  const { to } = pair;
  const unmatched = new Set(to.indexes);
  const keys = to.indexes.flatMap((it) => it.isUnique && !it.isInvalid && it.key ? [it.key] : []);
  const isOwn = pair.isOwn && draft.input.source.isForeign;
  for (const index of pair.from.indexes) {
    if (isOwn && (hasOwnVersion(pair, index) || servesOwnForeignKey(pair, index))) continue;
    const topic = index.isUnique ? "unique indexes" : "indexes";
    const body = draft.render(pair, { topic, what: `index ${index.name}` }, index.body, {
      kind: "index",
    });
    if (body === undefined) continue;
    const key = index.key?.map((it) => pair.names.get(it) ?? it);
    const names = namesFor(pair, index);
    const present = findIndex(unmatched, index, body, names);
    if (present !== undefined) {
      unmatched.delete(present);
      pair.matched.add(present.name);
    }
    if (index.isUnique && key !== undefined && !draft.keeps(pair)) keys.push(key);
    const name = present?.name ?? takeName(draft, pair, index, names);
    const isLate = index.isUnique && canClashWithOrphan(pair, index.body.columns);
    const concurrently = to.isPartitioned || isLate ? "" : " concurrently";
    const drop = `drop index${concurrently} if exists ${qualify({ schema: to.schema, name })}`;
    if (present === undefined || present.isInvalid) {
      const kind = index.isUnique ? "unique index" : "index";
      draft.add(isLate ? "final" : "prepare", pair, `${kind} ${name}`, [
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
    const isNewKey = index.constraint === "primary key" && !hasKey;
    const kind = isNewKey ? "primary key" : "unique";
    draft.add(isNewKey || isLate ? "final" : "prepare", pair, `constraint ${name}`, [
      `alter table ${pair.sqlName} add constraint ${quoteName(name)} ${kind} using index ${
        quoteName(name)
      }`,
    ]);
  }
  return keys;
}

/** The application's own migrations give an index another name, order or prefix in each dialect. */
function hasOwnVersion(pair: Pair, { name, isUnique, key, body }: Index): boolean {
  const { to, names, matched } = pair;
  const columns = body.columns.map((it) => names.get(it) ?? it);
  const candidates = [
    ...to.indexes.filter((it) => !it.isInvalid),
    ...to.constraints.flatMap((it) => it.key ? { ...it, key: it.key, isUnique: true } : []),
  ].filter((it) => it.isUnique || !isUnique);
  const own = candidates.find((it) => {
    if (it.key === undefined) {
      return key === undefined &&
        (it.name === name || isSameColumns(pair, body.columns, it.body.columns));
    }
    // A unique expression, such as `lower(a)`, refuses rows that a key on its column accepts.
    if (key === undefined && /[(,] ?\(/.test(body.text)) return false;
    return isUnique
      ? isSameColumns(pair, body.columns, it.key)
      : columns.every((column, i) => it.key?.[i] === column);
  });
  if (own !== undefined && isUnique) matched.add(own.name);
  return own !== undefined;
}

/** MySQL creates an index for each foreign key, with the name of the key or of its first column. */
function servesOwnForeignKey(pair: Pair, { name, isUnique, key = [] }: Index): boolean {
  const isImplicit = !isUnique &&
    pair.from.foreignKeys.some((it) =>
      it.columns.join() === key.join() &&
      (it.name === name || [name, name.replace(/_\d+$/, "")].includes(key[0] ?? ""))
    );
  return isImplicit && pair.to.foreignKeys.some((it) => isSameColumns(pair, key, it.columns));
}

/** `on conflict on constraint` needs it. A key that has not got the default name is the user's. */
function planKeyName(draft: Draft, pair: Pair, wanted: string, present: string): void {
  const { to } = pair;
  const isKept = draft.input.source.isForeign || !/_pkey\d*$/.test(present);
  if (isKept || draft.hasName(to.schema, wanted)) return;
  const name = quoteName(draft.takeName(to.schema, wanted));
  draft.add("final", pair, `name of key ${wanted}`, [
    `alter table ${pair.sqlName} rename constraint ${quoteName(present)} to ${name}`,
  ]);
}

/** The better one first. */
function namesFor({ to }: Pair, { name }: Index): string[] {
  return name.startsWith(`${to.name}_`) ? [name] : [name, `${to.name}_${name}`];
}

/** A name that several tables use goes to none of them: a migration would otherwise change the wrong index. */
function takeName(draft: Draft, pair: Pair, index: Index, names: readonly string[]): string {
  const { from, to: { schema } } = pair;
  const isShared = (name: string) =>
    (draft.input.source.isForeign && index.constraint === "primary key") ||
    draft.pairs.values().some((it) =>
      it !== pair && it.to.schema === schema && it.from.indexes.some((own) => own.name === name)
    );
  const isFree = (name: string) =>
    index.constraint === undefined ||
    ![...from.foreignKeys, ...from.constraints].some((it) => it.name === name);
  const wanted = names.find((it) => !draft.hasName(schema, it) && isFree(it) && !isShared(it));
  return draft.takeName(schema, wanted ?? names.at(-1) ?? "", isFree);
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
