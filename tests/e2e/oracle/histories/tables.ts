// Generates the changes and migrations of a source database, as SQL of its dialect.

import type { Random } from "../../../simulation/random.ts";
import type { DatabaseClient, Dialect } from "../../copy/database_clients.ts";
import { LARGE } from "../../mirror/cases.ts";
import { numbers } from "../../sync/pair.ts";
import type { Shape } from "../model.ts";
import { Deck } from "./deck.ts";
import { AS_SECONDS, listTypes, TYPES } from "./types.ts";

const CHANGES = [
  "insert",
  "insert late",
  "insert undated",
  "insert below",
  "insert many",
  "repeat",
  "update",
  "update all",
  "update in XA",
  "clear",
  "change id",
  "change code",
  "delete",
] as const;

const MIGRATIONS = [
  "add column",
  "add default",
  "rename column",
  "swap columns",
  "retype",
  "widen",
  "drop column",
  "change key",
  "add table",
  "rename table",
  "rebuild",
] as const;

type Change = typeof CHANGES[number];
type Migration = typeof MIGRATIONS[number];
export type TableEvent = Change | Migration;

type Cursor = "updated_at" | "day" | "id";
type Column = { name: string; type: string };

/** Each table also has the columns `id`, `shop`, `code` and `note`, and that of its cursor. */
type Table = {
  name: string;
  key: readonly string[];
  isWide: boolean;
  readonly cursor: Cursor | undefined;
  readonly columns: Column[];
};

export type TableOptions = {
  readonly targets: readonly Dialect[];
  /** The events that the mode does not promise to follow. */
  readonly without: readonly TableEvent[];
  /** Whether the client may start a new binary log. */
  readonly isAdmin?: boolean;
  readonly hasCursors?: boolean;
  /** Whether PostgreSQL has the tables in the publication `p`. */
  readonly isPublished?: boolean;
};

/** The flags of `copy` for `hasCursors`. A late row is within the overlap. */
export const CURSOR_FLAGS = [
  "--cursor=updated_at",
  "--cursor=day",
  "--cursor=src_2=id",
  "--overlap=1h",
];
const LATE_MINUTES = 30;

const FIRST_TABLES: readonly { key: string[]; cursor?: Cursor }[] = [
  { key: ["id"], cursor: "updated_at" },
  { key: ["id", "shop"], cursor: "day" },
  { key: ["id"], cursor: "id" },
  { key: [] },
  { key: ["code"] },
];
const NOTE: Column = { name: "note", type: "varchar(40)" };

/** Methods return a list of transactions. An event that does not fit a table has an empty one. */
export class TableHistory {
  readonly #tables: Table[] = [];
  readonly #dialect: Dialect;
  readonly #types: readonly string[];
  readonly #changes: Deck<Change>;
  readonly #migrations: Deck<Migration>;
  /** The source of all ids and names, so that none is used twice. */
  #count = 0;
  #hour = 0;

  constructor(
    private readonly random: Random,
    private readonly source: Pick<DatabaseClient, "dialect" | "types">,
    private readonly options: TableOptions,
  ) {
    this.#dialect = source.dialect;
    this.#types = listTypes(source.dialect, options.targets);
    const isAllowed = (event: TableEvent) => !options.without.includes(event);
    this.#changes = new Deck(random, CHANGES.filter(isAllowed));
    this.#migrations = new Deck(random, MIGRATIONS.filter(isAllowed));
  }

  get shapes(): Shape[] {
    return this.#tables.map(({ name, key, cursor, columns }) => ({
      name,
      key,
      hasCursor: cursor !== undefined,
      columns: [
        { name: "id" },
        { name: "shop" },
        { name: "code" },
        { name: "note" },
        ...cursor === "day" ? [{ name: cursor }] : [],
        ...cursor === "updated_at" ? [{ name: cursor, printed: AS_SECONDS }] : [],
        ...columns.map((it) => ({ ...it, printed: TYPES[this.#dialect][it.type]!.printed ?? {} })),
      ],
    }));
  }

  /** The first table has all types, and the others share them. */
  setUp(): string[] {
    const statements = FIRST_TABLES.flatMap(({ key, cursor }, i) => {
      const types = this.#types.filter((_, n) => i === 0 || n % 4 === i - 1);
      return this.#create(`src_${i}`, key, cursor, types);
    });
    const publication = this.options.isPublished ? ["create publication p"] : [];
    return [[...publication, ...statements].join(";\n")];
  }

  change(): string[] {
    const event = this.#changes.draw();
    return this.#onFirstFit((table) => this.#change(event, table)) ?? this.change();
  }

  migrate(): string[] {
    const event = this.#migrations.draw();
    return this.#onFirstFit((table) => this.#migrate(event, table)) ?? this.migrate();
  }

  /** Adds enough rows for a job to be interrupted between two writes. */
  addMany(): string[] {
    if (this.options.hasCursors) return [this.#insert(this.#tables[0]!, 2_000, { columns: [] })];
    // A table with few columns keeps the run short.
    return [this.#insert(this.#tables[2]!, 10_000, { columns: [] })];
  }

  /** A change by another writer. */
  editTarget({ name, key }: Shape): string {
    const id = ++this.#count;
    return this.random.pick([
      `update ${name} set note = 'edited' where ${this.#some()}`,
      `update ${name} set note = null where ${this.#some()}`,
      `update ${name} set ${
        key.includes("shop") ? "code = 'x'" : "shop = 7"
      } where ${this.#some()}`,
      `delete from ${name} where ${this.#some()}`,
      `insert into ${name} (id, shop, code) values (${-id}, 0, 'edited ${id}')`,
    ]);
  }

  #onFirstFit(generate: (table: Table) => string[]): string[] | undefined {
    for (const table of this.random.shuffle(this.#tables)) {
      const transactions = generate(table);
      if (transactions.length > 0) return transactions;
    }
    return undefined;
  }

  #change(event: Change, table: Table): string[] {
    const { name, cursor } = table;
    const column = this.random.pick([NOTE, ...table.columns]);
    const assignment = `${column.name} = ${this.#value(column.type, "id")}`;
    switch (event) {
      case "insert":
        this.#hour += 9;
        return [this.#insert(table, 20)];
      case "insert late":
        if (cursor !== "updated_at") return [];
        return [this.#insert(table, 1, { time: this.#now(cursor, -LATE_MINUTES) })];
      case "insert undated":
        return cursor === "updated_at" ? [this.#insert(table, 1, { time: "null" })] : [];
      case "insert below":
        return cursor === "id" ? [] : [this.#insert(table, 3, { sign: -1 })];
      case "insert many":
        return this.addMany();
      case "repeat":
        if (table.key.length > 0) return [];
        return [`insert into ${name} select * from ${name} where ${this.#some()}`];
      case "update":
        return this.#update(table, assignment);
      case "update all":
        return this.#update(table, `note = 'all ${++this.#count}'`, "1 = 1");
      case "update in XA": {
        if (this.#dialect !== "mysql") return this.#update(table, assignment);
        const end = this.random.pick(["commit", "rollback"]);
        return this.#update(table, assignment).map((update) =>
          `xa start 'x'; ${update}; xa end 'x'; xa prepare 'x'; xa ${end} 'x'`
        );
      }
      case "clear":
        return this.#update(table, `${column.name} = null`);
      case "change id": {
        const first = `select id from (select min(id) as id from ${name}) smallest`;
        return this.#update(table, `id = ${++this.#count}`, `id = (${first})`);
      }
      case "change code":
        return this.#update(table, `code = ${this.#concat(`r${++this.#count}_`, "id")}`);
      case "delete": {
        if (!this.random.chance(1 / 25)) return [`delete from ${name} where ${this.#some()}`];
        return [this.#dialect === "sqlite" ? `delete from ${name}` : `truncate ${name}`];
      }
    }
  }

  #migrate(event: Migration, table: Table): string[] {
    const alter = `alter table ${table.name}`;
    const column = this.random.pick(table.columns);
    const type = this.random.pick(this.#types);
    const oldName = column.name;
    const name = `n${++this.#count}`;
    switch (event) {
      case "add column": {
        table.columns.push({ name, type });
        const place = this.#dialect === "mysql" ? this.random.pick(["", "after id"]) : "";
        return [`${alter} add ${name} ${type} ${place}`];
      }
      case "add default": {
        const added = this.random.pick([
          { type: "int", value: "5" },
          { type: "varchar(40)", value: "'basic'" },
        ]);
        table.columns.push({ name, type: added.type });
        return [`${alter} add ${name} ${added.type} default ${added.value}`];
      }
      case "rename column":
        column.name = name;
        return [`${alter} rename column ${oldName} to ${name}`];
      case "swap columns":
        return this.#swap(table, column, this.random.pick(table.columns));
      case "retype":
        return [this.#retype(table, column, type)];
      case "widen": {
        if (this.#dialect === "sqlite" || table.key.includes("shop")) return [];
        table.isWide = !table.isWide;
        const width = table.isWide ? "bigint" : "int";
        if (this.#dialect === "mysql") return [`${alter} modify shop ${width} not null`];
        return [`${alter} alter shop type ${width}`];
      }
      case "drop column":
        if (table.columns.length < 2) return [];
        table.columns.splice(table.columns.indexOf(column), 1);
        return [`${alter} drop column ${oldName}`];
      case "change key":
        return this.#changeKey(table);
      case "add table":
        return [this.#create(`src_${name}`, ["id"], "updated_at", [type]).join(";\n")];
      case "rename table":
        if (table.cursor === "id") return [];
        table.name = `src_${name}`;
        if (this.#dialect === "mysql" && this.random.chance(0.5)) {
          return [`${alter.replace("alter", "rename")} to ${table.name}`];
        }
        return [`${alter} rename to ${table.name}`];
      case "rebuild":
        return this.#rebuild(table, name);
    }
  }

  #create(name: string, key: string[], wanted: Cursor | undefined, types: string[]): string[] {
    const { hasCursors, isPublished } = this.options;
    const cursor = hasCursors ? wanted : undefined;
    const columns = types.map((type, n) => ({ name: `c${n}`, type }));
    const table = { name, key, cursor, columns, isWide: false };
    const parts = [
      `id ${this.#tables.length % 2 === 0 ? "bigint" : "int"} not null`,
      "shop int not null",
      "code varchar(20) not null",
      ...[NOTE, ...columns].map((it) => `${it.name} ${it.type}`),
      ...cursor === "updated_at" ? [`updated_at ${this.source.types.timestamp}`] : [],
      ...cursor === "day" ? ["day date"] : [],
      ...key.length > 0 ? [`primary key (${key})`] : [],
    ];
    this.#tables.push(table);
    return [
      `create table ${name} (${parts.join(", ")})`,
      ...isPublished && key.length === 0 ? [`alter table ${name} replica identity full`] : [],
      // A job remembers the rows with the last value of a cursor only if they are few.
      this.#insert(table, hasCursors ? 30 : 300),
      ...isPublished ? [`alter publication p add table ${name}`] : [],
    ];
  }

  #insert(
    table: Table,
    count: number,
    { columns = [NOTE, ...table.columns], time = this.#now(table.cursor), sign = 1 } = {},
  ): string {
    const id = `(${sign} * (n + ${this.#count + 1}))`;
    this.#count += count;
    const values = new Map([["id", id], ["shop", "n % 3"], ["code", this.#concat("c", id)]]);
    for (const { name, type } of columns) values.set(name, this.#value(type, id));
    if (table.cursor !== undefined && table.cursor !== "id") values.set(table.cursor, time);
    const digits = String(count - 1).length;
    return `insert into ${table.name} (${[...values.keys()]})
      select ${[...values.values()].join(", ")} from ${numbers(digits)} where n < ${count}`;
  }

  /** An update raises the cursor. A cursor on `id` cannot find it. */
  #update({ name, cursor }: Table, assignment: string, condition = this.#some()): string[] {
    if (cursor === "id") return [];
    const touch = cursor === undefined ? "" : `, ${cursor} = ${this.#now(cursor)}`;
    return [`update ${name} set ${assignment}${touch} where ${condition}`];
  }

  #swap(table: Table, one: Column, other: Column): string[] {
    if (one === other) return [];
    const alter = `alter table ${table.name}`;
    const rename = (from: string, to: string) => `rename column ${from} to ${to}`;
    [one.name, other.name] = [other.name, one.name];
    if (this.#dialect === "mysql") {
      return [`${alter} ${rename(one.name, other.name)}, ${rename(other.name, one.name)}`];
    }
    const renames = [rename(one.name, "x"), rename(other.name, one.name), rename("x", other.name)];
    return [renames.map((it) => `${alter} ${it}`).join("; ")];
  }

  #retype(table: Table, column: Column, type: string): string {
    const { name } = column;
    const alter = `alter table ${table.name}`;
    const value = this.#value(type, "id");
    const fill = `update ${table.name} set ${name} = ${value}`;
    column.type = type;
    switch (this.#dialect) {
      case "postgres":
        return `${alter} alter ${name} drop default, alter ${name} type ${type} using ${value}`;
      case "mysql":
        return `update ${table.name} set ${name} = null; ${alter} modify ${name} ${type}; ${fill}`;
      case "sqlite":
        return `${alter} drop column ${name}; ${alter} add ${name} ${type}; ${fill}`;
    }
  }

  #changeKey(table: Table): string[] {
    if (this.#dialect === "sqlite") return [];
    const canFlush = this.#dialect === "mysql" && this.options.isAdmin;
    if (table.key.length === 0) return canFlush ? ["flush binary logs"] : [];
    const alter = `alter table ${table.name}`;
    table.key = table.key.length === 1 ? ["shop", "id"] : ["id"];
    const add = `add primary key (${table.key})`;
    if (this.#dialect === "mysql") return [`${alter} drop primary key, ${add}`];
    const constraint = `select conname from pg_constraint
      where conrelid = '${table.name}'::regclass and contype = 'p'`;
    return [
      `do $$ begin execute '${alter} drop constraint ' || (${constraint}); end $$; ${alter} ${add}`,
    ];
  }

  /** Changes rows in a way that the log of the table does not show. */
  #rebuild(table: Table, spare: string): string[] {
    const { name } = table;
    if (this.#dialect === "mysql") {
      // Tools for online migrations do the same.
      return [`create table ${spare} like ${name};
        insert into ${spare} select * from ${name} where id % 5 <> 0;
        rename table ${name} to ${spare}_old, ${spare} to ${name};
        drop table ${spare}_old`];
    }
    if (!this.options.isPublished) return [];
    return [
      `alter publication p drop table ${name}`,
      `delete from ${name} where id % 5 = 0; ${this.#insert(table, 5)}`,
      `alter publication p add table ${name}`,
    ];
  }

  #value(type: string, id: string): string {
    const number = `((abs(${id}) + ${this.random.integer(0, 100)}) % 100000)`;
    const value = TYPES[this.#dialect][type]!.value.replaceAll("#", number);
    if (this.#dialect !== "postgres") return value;
    // `alter column … using` takes no subquery.
    return `(${id === "id" ? value.replace(LARGE, "repeat('x', 9)") : value})::${type}`;
  }

  #now(cursor: Cursor | undefined, minutes = 0): string {
    const time = new Date(Date.UTC(2026, 0, 1, this.#hour, minutes)).toISOString();
    return `'${time.slice(0, cursor === "day" ? 10 : 19).replace("T", " ")}'`;
  }

  #concat(prefix: string, value: string): string {
    return this.#dialect === "mysql" ? `concat('${prefix}', ${value})` : `'${prefix}' || ${value}`;
  }

  #some(): string {
    const count = this.options.hasCursors ? 7 : 23;
    return `abs(id) % ${count} = ${this.random.integer(0, count)}`;
  }
}
