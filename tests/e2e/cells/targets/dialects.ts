// The SQL with which the test creates and reads the table `target`.

import type { DatabaseClient } from "../../copy/database_clients.ts";
import type { Database } from "../places.ts";
import type { Kind } from "../values.ts";

export type Dialect = {
  /** A type that holds the text of any value. */
  readonly text: string;
  /** Types for a column that exists. Each holds the plain values of the kind, and the first most others. */
  readonly types: Partial<Record<Kind, readonly string[]>>;
  /** Statements for a trigger that sets the column `extra`. */
  readonly trigger: string;
  /** The definition of a column that records the order of the rows, if the table has no such order. */
  readonly arrival?: string;
  /** The definition and the rows, as lines; empty if there is no table. */
  read(client: DatabaseClient): Promise<string[]>;
};

const POSTGRES: Dialect = {
  text: "text",
  types: {
    text: ["varchar", "varchar(20)", "char(20)", "jsonb"],
    code: ["varchar(9)", "integer"],
    int16: ["integer", "numeric(4,1)"],
    int32: ["bigint", "smallint", "real"],
    int64: ["numeric", "bigint", "integer", "double precision"],
    uint64: ["numeric", "bigint"],
    amount: ["numeric(12,3)", "numeric(5,1)", "real"],
    decimal38: ["numeric", "numeric(12,2)", "double precision"],
    numeric: ["numeric", "numeric(12,2)"],
    float: ["double precision", "real", "numeric"],
    double: ["numeric", "double precision", "real", "numeric(12,2)"],
    boolean: ["boolean"],
    date: ["timestamp", "date", "timestamptz"],
    time: ["time", "time(0)"],
    local: ["timestamptz", "timestamp(3)", "date"],
    instant: ["timestamptz(3)", "timestamptz", "timestamp"],
    uuid: ["uuid"],
    bytes: ["bytea"],
    json: ["jsonb", "json"],
    integers: ["bigint[]", "smallint[]", "jsonb"],
    texts: ["text[]", "jsonb"],
    zerofill: ["bigint", "integer"],
  },
  trigger: `create or replace function set_extra() returns trigger language plpgsql
      as 'begin new.extra = ''trigger''; return new; end';
    create trigger set_extra before insert on target for each row execute function set_extra()`,
  arrival: "arrival serial",
  async read(client) {
    const columns = await client.run(
      `select attname, format_type(atttypid, atttypmod), attnotnull, col_description(attrelid, attnum)
       from pg_attribute where attrelid = to_regclass('target') and attnum > 0 and not attisdropped
       order by attnum`,
    );
    if (columns.length === 0) return [];
    const all = columns.map(([name]) => name);
    // A rollback leaves gaps in `arrival`, and changes where later rows are stored.
    const names = all.filter((name) => name !== "arrival");
    const order = all.includes("arrival") ? "arrival" : `row(${names})::text collate "C"`;
    const rows = await client.run(`copy (select ${names} from target order by ${order}) to stdout`);
    return toLines([...columns, ...rows]);
  },
};

const MYSQL: Dialect = {
  text: "longtext",
  types: {
    text: ["mediumtext", "varchar(20)", "char(20)", "text character set latin1"],
    code: ["varchar(9)", "int"],
    int16: ["int", "tinyint unsigned"],
    int32: ["bigint", "smallint"],
    int64: ["decimal(20,0)", "bigint", "int", "double"],
    uint64: ["bigint unsigned", "bigint"],
    amount: ["decimal(12,3)", "decimal(5,2)", "double"],
    decimal38: ["decimal(65,30)", "decimal(12,2)", "double"],
    numeric: ["decimal(65,30)", "decimal(12,2)"],
    float: ["double", "float"],
    double: ["double", "decimal(12,2)"],
    boolean: ["boolean", "int"],
    date: ["date", "datetime"],
    time: ["time(6)", "time"],
    local: ["datetime(6)", "datetime", "timestamp(3) null"],
    instant: ["datetime(6)", "timestamp(6) null", "datetime"],
    uuid: ["char(36)"],
    bytes: ["blob", "varbinary(16)"],
    json: ["json"],
    integers: ["json"],
    texts: ["json"],
    choice: ["varchar(9)", "enum('new', 'paid')"],
    zerofill: ["int(8) zerofill", "int"],
  },
  trigger:
    "create trigger set_extra before insert on target for each row set new.extra = 'trigger'",
  async read(client) {
    const columns = await client.run(
      `select column_name, column_type, is_nullable, column_key, column_comment
       from information_schema.columns where table_schema = 'test' and table_name = 'target'
       order by ordinal_position`,
    );
    if (columns.length === 0) return [];
    const values = columns.map(([name, type = ""]) =>
      /blob|binary/.test(type) ? `hex(${name})` : `quote(${name})`
    );
    const rows = await client.run(`set names utf8mb4; select ${values} from target`);
    return toLines([...columns, ...rows]);
  },
};

const SQLITE: Dialect = {
  text: "text",
  types: {
    text: ["varchar(20)", "", "numeric"],
    code: ["text", "integer", ""],
    int16: ["integer", "real"],
    int32: ["integer", ""],
    int64: ["int", "real", "numeric"],
    uint64: ["", "integer"],
    amount: ["decimal(9,2)", "real", ""],
    decimal38: ["", "numeric", "real"],
    numeric: ["numeric", "real"],
    float: ["real", ""],
    double: ["real", "numeric", "integer"],
    boolean: ["boolean", "integer"],
    date: ["date"],
    local: ["datetime"],
    instant: ["timestamp"],
    bytes: ["blob", ""],
    json: ["json"],
    zerofill: ["integer"],
    mixed: [""],
  },
  trigger: `create trigger set_extra after insert on target
    begin update target set extra = 'trigger' where rowid = new.rowid; end`,
  async read(client) {
    const names = (await client.run(client.columnsOf("target"))).flat();
    if (names.length === 0) return [];
    // `quote` ends a string at its first NUL.
    const values = names.map((name) =>
      `typeof(${name}), iif(instr(${name}, char(0)), hex(${name}), quote(${name}))`
    );
    const statements = `select sql from sqlite_schema where tbl_name = 'target';
      select ${values} from target order by rowid`;
    return toLines(await client.run(statements));
  },
};

export const DIALECTS: Readonly<Record<Database, Dialect>> = {
  postgres: POSTGRES,
  mysql: MYSQL,
  sqlite: SQLITE,
};

function toLines(rows: readonly (readonly string[])[]): string[] {
  return rows.map((row) => row.join("\t"));
}
