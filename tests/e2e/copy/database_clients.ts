// Each database with its own command-line client, a role without special rights, and a zone other than UTC.

import { join } from "@std/path";
import type { TestMysql } from "../../support/mysql/start.ts";
import { needs, toolPath } from "../../support/needs/mod.ts";
import { findProgram } from "../../support/postgres/programs.ts";
import { uniqueName } from "../../support/shared_servers.ts";

export type Dialect = "postgres" | "mysql" | "sqlite";
export type Kind = keyof typeof TYPES;

export type DatabaseClient = {
  readonly dialect: Dialect;
  /** The URL or path that `copy` gets for this database. */
  readonly location: string;
  readonly types: Readonly<Record<Kind, string>>;
  /** Returns the rows of the last statement. */
  run(statements: string): Promise<string[][]>;
  /** An expression for the column's text as hex digits, or `null`. */
  hexOf(column: string): string;
  /** A statement that lists the columns of a table. */
  columnsOf(table: string): string;
};

const TYPES = {
  integer: "bigint",
  amount: "decimal(12,2)",
  code: "varchar(9)",
  text: "text",
  date: "date",
  timestamp: "timestamp",
  boolean: "boolean",
};

export async function postgresClient(adminUrl: string): Promise<DatabaseClient> {
  const admin = await postgresClientAt(adminUrl);
  const role = uniqueName();
  await admin.run(
    `create role ${role} login; grant create on schema public to ${role};
     alter role ${role} set timezone = 'America/Los_Angeles'`,
  );
  return await postgresClientAt(adminUrl.replace("//postgres@", `//${role}@`));
}

/** A client with the role of the URL. */
export async function postgresClientAt(location: string): Promise<DatabaseClient> {
  const psql = await findProgram("psql") ?? "psql";
  return {
    dialect: "postgres",
    location,
    types: TYPES,
    run: (sql) => runClient(psql, [location, "-XAtq", "-F\t", "-c", sql]),
    hexOf: (column) =>
      `coalesce(translate(encode(convert_to("${column}"::text, 'UTF8'), 'hex'), E'\\n', ''), 'null')`,
    columnsOf: (table) =>
      `select column_name from information_schema.columns where table_name = '${table}'`,
  };
}

export async function mysqlClient(server: TestMysql, database = "test"): Promise<DatabaseClient> {
  await server.run(
    `alter database ${database} character set utf8mb4;
     create user if not exists loader;
     grant all on ${database}.* to loader;
     set global time_zone = '-08:00'`,
  );
  return await mysqlClientAs(server, database, "loader");
}

/** A client that changes no setting of the server. */
export async function mysqlClientAs(
  server: TestMysql,
  database: string,
  user: string,
): Promise<DatabaseClient> {
  await needs("mariadb");
  const args = [
    "--no-defaults",
    // MySQL logs users in with caching_sha2_password.
    `--plugin-dir=${toolPath("mariadb/client-plugins")}`,
    "-h127.0.0.1",
    `-P${server.port}`,
    `-u${user}`,
    "--default-character-set=utf8mb4",
    "-NB",
    database,
    "-e",
  ];
  return {
    dialect: "mysql",
    location: server.urlOf(database, user),
    types: { ...TYPES, timestamp: "datetime" },
    run: (sql) => runClient(toolPath("mariadb/usr/bin/mariadb"), [...args, sql]),
    hexOf: (column) => `coalesce(hex(convert(\`${column}\` using utf8mb4)), 'null')`,
    columnsOf: (table) =>
      `select column_name from information_schema.columns
       where table_schema = database() and table_name = '${table}'`,
  };
}

export async function sqliteClient(folder: string): Promise<DatabaseClient> {
  await needs("sqlite3");
  const location = join(folder, "target.db");
  return {
    dialect: "sqlite",
    location,
    types: TYPES,
    // Even two readers can lock each other out while one of them opens the log.
    run: (sql) =>
      runClient("sqlite3", ["-batch", "-tabs", "-cmd", ".timeout 60000", location, sql]),
    hexOf: (column) => `iif("${column}" is null, 'null', hex("${column}"))`,
    columnsOf: (table) => `select name from pragma_table_info('${table}')`,
  };
}

async function runClient(program: string, args: string[]): Promise<string[][]> {
  const { success, stdout, stderr } = await new Deno.Command(program, { args }).output();
  if (!success) throw new Error(new TextDecoder().decode(stderr));
  return new TextDecoder().decode(stdout).split("\n").slice(0, -1).map((line) => line.split("\t"));
}
