/** The tables that a job replaces. `truncate` would block readers, and show older snapshots no rows. */
import { quoteTable } from "../../../databases/sql/column_types.ts";
import { referredTo, type ReplaceProof } from "../../../databases/sql/job/replace_proof.ts";
import type { Patches } from "../../../databases/sql/dialect.ts";
import { PermanentError, type TableLink } from "../../../steps/step.ts";
import { attempt } from "./alterations.ts";
import type { Query } from "../connection/database.ts";
import { messageOf, sqlState } from "../connection/errors.ts";
import {
  canCheckForeignKeys,
  checkForeignKeys,
  listReferrers,
  listUndeferred,
  readLinks,
  refuseReferrers,
} from "./foreign_keys.ts";
import { hasRows, refuseHiddenRows } from "./hidden_rows.ts";
import { type Counters, findLosses, readCounters } from "./lost_rows.ts";
import { WITH_REPLACED } from "./replaced_sets.ts";
import { checkCondition, countRows, deletesOwnRows, filtered } from "./replaced_part.ts";

export const AS_REPLICA = "set local session_replication_role = replica";

/** A table or view that exists. */
type Target = {
  /** In the list of names. */
  readonly position: number;
  /** The positions of the other targets whose rows it includes. */
  readonly parts: readonly number[];
  /** Whether the table has child tables, and no trigger or rule that could pass new rows on to them. */
  readonly isOnly: boolean;
  /** The ids of the child tables that are not replaced. */
  readonly otherChildren: readonly string[];
  /** A trigger or rule can change what a statement does to it, or it is a view or foreign table. */
  readonly hasRules: boolean;
  /** The table and its child tables, as far as their triggers do not fire for a replica. */
  readonly triggered: readonly string[];
  /** Whether a trigger of the table also fires on a replica. */
  readonly firesAlways: boolean;
  /** A replica checks no deferrable unique key, and a view or rule passes rows to tables that are not checked here. */
  readonly needsTriggers: boolean;
  readonly isReadable: boolean;
  readonly mayDelete: boolean;
  /** The role of the connection, quoted. */
  readonly role: string;
};

/** In `pg_trigger.tgtype`, 7 is `before insert … for each row`. */
const TARGETS =
  `${WITH_REPLACED}, trees as (select position, array_agg(id) as ids from own group by position)
  select position, array(select part.position from named part where part.id = any(ids) and part.position <> named.position
      and (part.id <> named.id or part.position > named.position)) as parts,
    relkind = 'r' and cardinality(ids) > 1 and not relhasrules and not exists (
      select from pg_trigger where tgrelid = id and tgtype & 7 = 7 and tgenabled <> 'D') as "isOnly",
    array(select unnest(ids)::text except select id::text from replaced) as "otherChildren",
    relhasrules or relkind = 'f' or exists (
      select from pg_trigger where tgrelid = any(ids) and not tgisinternal) as "hasRules",
    array(select distinct tgrelid::regclass::text from pg_trigger
      where tgrelid = any(ids) and not tgisinternal and tgenabled = 'O') as triggered,
    exists (select from pg_trigger
      where tgrelid = any(ids) and not tgisinternal and tgenabled in ('A', 'R')) as "firesAlways",
    exists (select from pg_constraint where conrelid = any(ids) and contype in ('p', 'u', 'x') and condeferrable)
      or exists (select from pg_rewrite where ev_class = any(ids))
      or (relkind = 'r' and cardinality(ids) > 1 and exists (
        select from pg_trigger where tgrelid = id and tgtype & 7 = 7)) as "needsTriggers",
    has_any_column_privilege(id, 'select') as "isReadable", has_table_privilege(id, 'delete') as "mayDelete",
    quote_ident(current_user) as role
  from named join trees using (position) join pg_class on pg_class.oid = id order by position`;

const NO_COUNTERS =
  "the server does not count deleted rows, so other tables could lose some unnoticed";
const COUNTERS_REMEDY = "turn track_counts on";

/** Keeps other jobs from the tables. Unlike a lock on a table, it stops no writer and no vacuum. */
const LOCK_FOR_JOB = `select pg_advisory_xact_lock(hashtext('conveyor replace'), id::int)
  from (select to_regclass(name)::oid as id from json_array_elements_text($1::json) name order by 1) named`;

/**
 * Rows can come before those that they refer to, and the triggers of one table can fill another that is copied too.
 * So it acts as a replica if the role may, and checks the foreign keys at the end. An owner defers the keys instead.
 */
export class ReplacedTables {
  readonly #names: string[] = [];
  /** The tables that were written as a replica, so their foreign keys can be broken. */
  #unchecked: readonly string[] = [];
  /** From before the first `delete`. */
  #counters: Counters | undefined;
  /** Whether `hold` has inspected the tables of the next `clear`. */
  #isHeld = false;
  /** The keys that are deferrable until `check`, each as the start of its `alter constraint`. */
  readonly #deferred = new Set<string>();

  /** Whether the role could defer a key between the tables. */
  mayDefer = false;
  /** The triggers of the tables that were cleared last do not fire. */
  isMuted = false;
  /** Whether a trigger or rule of a cleared table fires. */
  firesTriggers = false;
  /** Set if the foreign keys are checked with each row, and not at the end: the cause, with its remedy. */
  whyCheckedAtOnce: string | undefined;

  /** `mayMute`: triggers need not fire. `condition` is that of `replaceWhere`. */
  constructor(
    private readonly mayMute: boolean,
    private readonly proof: ReplaceProof,
    private readonly syncs: boolean,
    private readonly condition?: string,
  ) {}

  /** Only reads. Returns whether a table that the role cannot read whole refers to one of them. */
  async inspect(query: Query, names: readonly string[]): Promise<boolean> {
    const all = [...this.#names, ...names];
    const targets = await this.#readNewTargets(query, names);
    if (targets.length === 0) return false;
    for (const target of targets) {
      const name = all[target.position] as string;
      await this.#inspectTarget(query, name, target);
      if (this.condition !== undefined) await checkCondition(query, name, this.condition);
      // The plan of a sync can lack tables that `hold` gets.
      if (!this.syncs) await refuseFilledChild(query, name, target);
    }
    const referrers = await (this.syncs ? listReferrers : refuseReferrers)(
      query,
      all.map(quoteTable),
    );
    const hidden = referrers.find(({ isVisible }) => !isVisible);
    const needsCounters = hidden !== undefined || targets.some(({ hasRules }) => hasRules) ||
      (this.syncs && referrers.length > 0);
    if (!needsCounters || await readCounters(query) !== undefined) return hidden !== undefined;
    if (hidden !== undefined) {
      throw new PermanentError(
        `table ${hidden.table} cannot be replaced: the role cannot read all rows of table ${hidden.referrer}, ` +
          `which refers to it, and ${NO_COUNTERS}; ${COUNTERS_REMEDY}, or use a role that reads them`,
      );
    }
    this.proof.onUnknown(NO_COUNTERS, COUNTERS_REMEDY);
    return false;
  }

  /** See `Replacement.hold`. */
  async hold(query: Query, names: readonly string[], isDryRun: boolean): Promise<TableLink[]> {
    if (!isDryRun) await query(LOCK_FOR_JOB, [JSON.stringify(names.map(quoteTable))]);
    await (isDryRun ? this.#mute(query, names, false) : this.#start(query, names));
    this.#isHeld = true;
    const links = [...await readLinks(query, names.map(quoteTable))];
    for (const target of await this.#readNewTargets(query, names)) {
      const { position: parent, parts } = target;
      await refuseFilledChild(query, names[parent] as string, target);
      // A child table must stay in the rounds of its parent, which is otherwise refused.
      links.push(...parts.map((child) => ({ child, parent, isImmediate: false })));
    }
    return links.map((it) => ({
      child: names[it.child] as string,
      parent: names[it.parent] as string,
      isImmediate: it.isImmediate && !this.isMuted,
    }));
  }

  /** Returns the tables that have triggers. */
  async clear(
    query: Query,
    names: readonly string[],
    patches: Patches,
  ): Promise<readonly string[]> {
    const all = [...this.#names, ...names];
    const sqlNames = all.map(quoteTable);
    await this.#lock(query, names);
    const hasHiddenReferrer = !this.#isHeld && await this.#start(query, names);
    this.#isHeld = false;
    const targets = await this.#readNewTargets(query, names);
    const emptied = targets.filter(({ position }) => !patches.has(all[position] as string));
    for (const target of targets) {
      const name = all[target.position] as string;
      for (const condition of patches.get(name)?.conditions ?? []) {
        await deleteRows(query, [`${fromOf(target, sqlNames)} where ${condition}`], [name]);
      }
    }
    const replacedOf = (target: Target): string =>
      filtered(fromOf(target, sqlNames), this.condition);
    const otherCounts = await this.#countOthers(query, emptied, all);
    await deleteRows(query, emptied.map(replacedOf), names);
    for (const [name, count] of await this.#countOthers(query, emptied, all)) {
      if (count < (otherCounts.get(name) ?? 0)) this.proof.onOtherRowsLost(name);
    }
    // A replica checks no key, and a row can have been added to a referrer before the delete locked its parent.
    if (this.isMuted && !this.syncs) await refuseReferrers(query, sqlNames);
    if (hasHiddenReferrer) await this.#checkLosses(query, sqlNames);
    for (const target of emptied.filter((it) => it.isReadable && it.hasRules)) {
      if (await hasRows(query, replacedOf(target))) {
        this.proof.onRowsKept(all[target.position] as string);
      }
    }
    this.firesTriggers ||= targets.some((it) => this.isMuted ? it.firesAlways : it.hasRules);
    if (this.isMuted) this.#unchecked = sqlNames;
    else this.mayDefer = (await listUndeferred(query, sqlNames)).length > 0;
    this.#names.push(...names);
    return targets.flatMap((it) => it.triggered);
  }

  /** Returns whether it has deferred a key. Readers of its table wait from then on, so call it only after a violation. */
  async deferKeys(query: Query): Promise<boolean> {
    let hasDeferred = false;
    for (const alter of await listUndeferred(query, this.#names.map(quoteTable))) {
      const defer = (): Promise<unknown> => query(`${alter} deferrable initially deferred`);
      // A table cannot be altered while another key has checks pending, or while a reader holds it.
      if (!await attempt(query, /^(42501|55006|55P03)$/, defer)) continue;
      this.#deferred.add(alter);
      hasDeferred = true;
    }
    return hasDeferred;
  }

  async #lock(query: Query, names: readonly string[]): Promise<void> {
    const sqlNames = [...this.#names, ...names].map(quoteTable);
    await query(LOCK_FOR_JOB, [JSON.stringify(names.map(quoteTable))]);
    // Readers continue. The rows of another writer, such as a second job, would stay beside the new ones.
    const locked = (await this.#readNewTargets(query, names)).filter(({ mayDelete }) => mayDelete);
    if (locked.length > 0) {
      await query(
        `lock table ${locked.map((it) => fromOf(it, sqlNames))} in share row exclusive mode`,
      );
    }
  }

  /** Returns as `inspect` does. */
  async #start(query: Query, names: readonly string[]): Promise<boolean> {
    const hasHiddenReferrer = await this.inspect(query, names);
    if (this.#names.length === 0) this.#counters = await readCounters(query);
    await this.#mute(query, names, hasHiddenReferrer);
    return hasHiddenReferrer;
  }

  /** Decides whether the session acts as a replica. */
  async #mute(query: Query, names: readonly string[], hasHiddenReferrer: boolean): Promise<void> {
    const sqlNames = [...this.#names, ...names].map(quoteTable);
    const targets = await this.#readNewTargets(query, names);
    const isAlone = names.length === 1 && !this.syncs;
    // Only the server sees the rows of a hidden referrer, so it must run the actions of that foreign key.
    const mutes = this.mayMute && !hasHiddenReferrer && !targets.some((it) => it.needsTriggers) &&
      !(isAlone && targets.some((it) => it.triggered.length > 0)) &&
      await canCheckForeignKeys(query, sqlNames, this.syncs);
    // The setting holds for all tables, so a later one can only end it.
    if (this.isMuted && !mutes) await query("set local session_replication_role to default");
    this.isMuted = mutes &&
      (this.#names.length > 0
        ? this.isMuted
        : targets.length > 0 && await attempt(query, /^42501$/, () => query(AS_REPLICA)));
    this.whyCheckedAtOnce = this.isMuted ? undefined : explainChecks(mutes, targets);
  }

  /** Call before the commit. */
  async check(query: Query): Promise<void> {
    const sqlNames = this.#names.map(quoteTable);
    // Deferred triggers can still change rows.
    await query("set constraints all immediate");
    for (const alter of this.#deferred) await query(`${alter} not deferrable`);
    if (this.#unchecked.length > 0) await checkForeignKeys(query, this.#unchecked, this.syncs);
    await this.#checkLosses(query, sqlNames);
    // A sync can leave the rows of a child table alone.
    const targets = (await query<Target>(TARGETS, [JSON.stringify(sqlNames)]))
      .map((it) => this.syncs && it.isOnly ? { ...it, parts: [] } : it);
    const parts = new Set(targets.flatMap((it) => it.parts));
    for (const target of targets.filter((it) => it.isReadable && !parts.has(it.position))) {
      const from = this.syncs ? fromOf(target, sqlNames) : sqlNames[target.position] as string;
      const names = [target.position, ...target.parts].map((it) => this.#names[it] as string);
      this.proof.onCounted(names, await countRows(query, from, this.condition));
      await this.#checkChildren(query, names[0] as string, target);
    }
  }

  /** Counts the rows outside the condition, in the tables whose delete can reach them. */
  async #countOthers(
    query: Query,
    targets: readonly Target[],
    names: readonly string[],
  ): Promise<Map<string, number>> {
    const counts = new Map<string, number>();
    for (const { position, hasRules } of this.condition === undefined ? [] : targets) {
      const name = names[position] as string;
      if (!hasRules && !await deletesOwnRows(query, name)) continue;
      counts.set(name, await countRows(query, quoteTable(name), `${this.condition} is not true`));
    }
    return counts;
  }

  async #readNewTargets(query: Query, names: readonly string[]): Promise<readonly Target[]> {
    const sqlNames = [...this.#names, ...names].map(quoteTable);
    const targets = await query<Target>(TARGETS, [JSON.stringify(sqlNames)]);
    return targets.filter(({ position }) => position >= this.#names.length);
  }

  async #inspectTarget(query: Query, name: string, target: Target): Promise<void> {
    const { role, isReadable } = target;
    const grant = (right: string): string =>
      `run \`grant ${right} on ${quoteTable(name)} to ${role}\``;
    if (!target.mayDelete) {
      throw new PermanentError(
        `table ${name} cannot be replaced, since the role may not delete its rows; ${
          grant("delete")
        }`,
      );
    }
    await refuseHiddenRows(query, name);
    if (!isReadable && target.hasRules) {
      const problem =
        `table ${name} has triggers or rules, and the role may not read what they leave in it`;
      this.proof.onUnknown(problem, grant("select"));
    }
  }

  /** Child tables count as partitions if a trigger or rule fills them. If all new rows are in the parent, none does. */
  async #checkChildren(
    query: Query,
    name: string,
    { isOnly, otherChildren }: Target,
  ): Promise<void> {
    if (isOnly || otherChildren.length === 0 || this.#counters === undefined) return;
    const [emptied] = await query<{ readonly name: string }>(
      "select id::regclass::text as name from unnest($1::oid[]) id where pg_stat_get_xact_tuples_deleted(id) > 0",
      [`{${otherChildren}}`],
    );
    if (emptied === undefined || !await hasRows(query, `only ${quoteTable(name)}`)) return;
    if (await findFilledChild(query, name, otherChildren) === undefined) {
      this.proof.onRowsLost(emptied.name);
    }
  }

  #cascades(parent: string, referrer: string): PermanentError {
    return new PermanentError(
      `writing table ${parent} would change rows of table ${referrer}, whose foreign key is not ` +
        `checked at the end: ${this.whyCheckedAtOnce ?? "the role cannot read that table"}`,
    );
  }

  async #checkLosses(query: Query, sqlNames: readonly string[]): Promise<void> {
    if (this.#counters === undefined) return;
    for (const { table, parent } of await findLosses(query, sqlNames, this.#counters)) {
      if (parent !== null) {
        throw this.syncs ? this.#cascades(parent, table) : referredTo(parent, table);
      }
      this.proof.onRowsLost(table);
    }
  }
}

function fromOf({ isOnly, position }: Target, sqlNames: readonly string[]): string {
  return `${isOnly ? "only " : ""}${sqlNames[position]}`;
}

function explainChecks(wasTried: boolean, targets: readonly Target[]): string | undefined {
  if (wasTried) {
    return "the role must own the tables, or needs `grant set on parameter session_replication_role`";
  }
  if (!targets.some((it) => it.needsTriggers)) return undefined;
  return "a view, a rule or a deferrable unique key of the replaced tables prevents that";
}

async function refuseFilledChild(
  query: Query,
  name: string,
  { isOnly, otherChildren }: Target,
): Promise<void> {
  if (!isOnly || otherChildren.length === 0) return;
  const child = await findFilledChild(query, name, otherChildren);
  if (child === undefined) return;
  throw new PermanentError(
    `table ${name} cannot be replaced, since table ${child} inherits from it and has rows; ` +
      "replace both in one job, or update its rows by key",
  );
}

async function findFilledChild(
  query: Query,
  name: string,
  ids: readonly string[],
): Promise<string | undefined> {
  const select = `select tableoid::regclass::text as name from ${
    quoteTable(name)
  } where tableoid = any($1::oid[]) limit 1`;
  return (await query<{ readonly name: string }>(select, [`{${ids}}`]))[0]?.name;
}

/** Foreign keys are checked at the end of a statement, so within one the order of the tables does not matter. */
async function deleteRows(
  query: Query,
  froms: readonly string[],
  names: readonly string[],
): Promise<void> {
  if (froms.length === 0) return;
  const deletes = froms.map((from, i) => `delete_${i} as (delete from ${from})`);
  // A table with rules cannot be in `with`.
  const statement = froms.length === 1 ? `delete from ${froms[0]}` : `with ${deletes} select`;
  await query(statement).catch((error: unknown) => {
    // A foreign key or trigger refuses it, or a view takes no delete.
    if (!/^(2[23]|P0|55000)/.test(sqlState(error) ?? "")) throw error;
    const remedy = sqlState(error) === "23503"
      ? "replace the tables that refer to it in the same job"
      : "remove that cause";
    throw new PermanentError(
      `table ${names.join(", ")} cannot be replaced, since deleting its rows fails: ` +
        `${messageOf(error)}; ${remedy}, or update its rows by key`,
    );
  });
}
