/** The tables that a job replaces. */
import type { DatabaseSync } from "node:sqlite";
import { quoteName } from "../../databases/sql/column_types.ts";
import { NOTES_TABLE } from "../../databases/sql/dialect.ts";
import { referredTo, type ReplaceProof } from "../../databases/sql/job/replace_proof.ts";
import { PermanentError, type TableLink } from "../../steps/step.ts";
import { isRefusal } from "./errors.ts";
import { foldCase, readTable } from "./table.ts";
import { checkCondition, countRows } from "./replaced_part.ts";

type Reference = {
  readonly parent: string;
  readonly child: string;
  readonly column: string;
  readonly action: string;
};

const REFERENCES =
  `select k."table" as parent, s.name as child, k."from" as column, on_delete as action
  from sqlite_schema s, pragma_foreign_key_list(s.name) k where s.type = 'table'`;
/** A virtual table takes no trigger. One that triggers keep up to date is an index, whose rows follow its table. */
const ORDINARY_TABLES = `select name from pragma_table_list
  where schema = 'main' and type = 'table' and name not like 'sqlite!_%' escape '!' and name <> '${NOTES_TABLE}'`;
/** A temporary table with the names of the tables that have lost rows. */
const LOSSES = "conveyor_losses";

export function hasRows(database: DatabaseSync, name: string): boolean {
  return database.prepare(`select 1 from ${quoteName(name)} limit 1`).get() !== undefined;
}

/** Throws if emptying the tables would break or delete the rows of another one. */
function refuseReferrers(database: DatabaseSync, names: readonly string[]): void {
  const replaced = new Set(names.map(foldCase));
  for (const { parent, child } of database.prepare(REFERENCES).all() as Reference[]) {
    const isFromOutside = replaced.has(foldCase(parent)) && !replaced.has(foldCase(child));
    if (isFromOutside && hasRows(database, child)) throw referredTo(parent, child);
  }
}

/** Returns the foreign keys between the tables. */
export function readLinks(database: DatabaseSync, names: readonly string[]): TableLink[] {
  const find = (name: string) => names.find((it) => foldCase(it) === foldCase(name));
  return (database.prepare(REFERENCES).all() as Reference[]).flatMap((it) => {
    const child = find(it.child);
    const parent = find(it.parent);
    return child === undefined || parent === undefined ? [] : { child, parent, isImmediate: true };
  });
}

export class ReplacedTables {
  /** Whether a cleared table has a trigger. */
  firesTriggers = false;
  readonly #names: string[] = [];

  /** `condition` is that of `replaceWhere`. */
  constructor(private readonly proof: ReplaceProof, private readonly condition?: string) {}

  /** Only reads. Throws the refusals of `clear`. */
  inspect(database: DatabaseSync, names: readonly string[]): void {
    refuseReferrers(database, names);
    if (this.condition === undefined) return;
    for (const name of names.filter((it) => exists(database, it))) {
      checkCondition(database, name, this.condition);
    }
  }

  /** Returns the tables that have triggers. */
  clear(database: DatabaseSync, names: readonly string[]): string[] {
    this.inspect(database, names);
    const replaced = new Set(names.map(foldCase));
    const triggered = namesOf(
      database,
      "select distinct tbl_name from sqlite_schema where type = 'trigger'",
    )
      .filter((name) => replaced.has(foldCase(name)));
    // Without a trigger, no statement reaches another table.
    if (triggered.length > 0) watchOtherTables(database, [...this.#names, ...names]);
    // Until the commit, so the order of the tables does not matter.
    database.exec("pragma defer_foreign_keys = on");
    for (const name of names.filter((it) => exists(database, it))) {
      const otherCount = this.#countOthers(database, name);
      deleteRows(database, name, this.condition);
      if (countRows(database, name, this.condition) > 0) this.proof.onRowsKept(name);
      if (this.#countOthers(database, name) < otherCount) this.proof.onOtherRowsLost(name);
    }
    this.#names.push(...names);
    this.firesTriggers ||= triggered.length > 0;
    return triggered;
  }

  /** Call before the commit. */
  check(database: DatabaseSync): void {
    for (const name of this.#names.filter((it) => exists(database, it))) {
      this.proof.onCounted([name], countRows(database, name, this.condition));
    }
    if (!exists(database, LOSSES)) return;
    const own = new Set(this.#names.flatMap((name) => tablesBehind(database, name)).map(foldCase));
    for (const name of namesOf(database, `select name from temp.${LOSSES}`)) {
      if (!own.has(foldCase(name))) this.proof.onRowsLost(name);
    }
  }

  #countOthers(database: DatabaseSync, name: string): number {
    const { condition } = this;
    return condition === undefined ? 0 : countRows(database, name, `${condition} is not true`);
  }
}

function deleteRows(database: DatabaseSync, name: string, condition: string | undefined): void {
  try {
    database.prepare(`delete from ${quoteName(name)}${condition ? ` where ${condition}` : ""}`)
      .run();
  } catch (error) {
    if (!isRefusal(error)) throw error;
    throw new PermanentError(
      `table ${name} cannot be replaced, since deleting its rows fails: ${error.message}; ` +
        "check its triggers, or update its rows by key",
    );
  }
}

/** Temporary triggers note each table that loses a row, or a reference by `on delete set`. */
function watchOtherTables(database: DatabaseSync, replacedNames: readonly string[]): void {
  const replaced = new Set(replacedNames.map(foldCase));
  const references = database.prepare(REFERENCES).all() as Reference[];
  const behind = new Set(
    replacedNames.flatMap((name) => tablesBehind(database, name)).map(foldCase),
  );
  database.exec(`create temp table if not exists ${LOSSES} (name text)`);
  for (
    const name of namesOf(database, ORDINARY_TABLES).filter((it) => !replaced.has(foldCase(it)))
  ) {
    const cleared = references.filter(({ parent, child, action }) =>
      child === name && action.startsWith("SET ") && behind.has(foldCase(parent))
    ).map(({ column }) => quoteName(column));
    const text = `'${name.replaceAll("'", "''")}'`;
    for (const event of cleared.length > 0 ? ["delete", `update of ${cleared}`] : ["delete"]) {
      database.exec(`create temp trigger if not exists ${quoteName(`conveyor ${event} ${name}`)}
        after ${event} on main.${
        quoteName(name)
      } when not exists (select 1 from ${LOSSES} where name = ${text})
        begin insert into ${LOSSES} values (${text}); end`);
    }
  }
}

/** The name, and for a view the tables that it reads. Only the program of a statement lists these. */
function tablesBehind(database: DatabaseSync, name: string): string[] {
  if (!exists(database, name)) return [name];
  const pages = database.prepare(`explain select * from ${quoteName(name)}`).all()
    .filter(({ opcode }) => opcode === "OpenRead").map(({ p2 }) => Number(p2));
  return [
    name,
    ...namesOf(database, `select tbl_name from sqlite_schema where rootpage in (${pages})`),
  ];
}

function exists(database: DatabaseSync, table: string): boolean {
  return readTable(database, { table, key: [], deletes: false }).columns.length > 0;
}

function namesOf(database: DatabaseSync, select: string): string[] {
  return database.prepare(select).all().map((row) => String(Object.values(row)[0]));
}
