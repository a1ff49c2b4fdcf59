// Each database with its own command-line client, a role without special rights, and a zone other than UTC.

import { join } from "@std/path";
import type { TestMysql } from "../../support/mysql/start.ts";
import { needs, toolPath } from "../../support/needs/mod.ts";
import { findProgram } from "../../support/postgres/programs.ts";
import { uniqueName } from "../../support/shared_servers.ts";
import type { Kind } from "./seeded_files.ts";

export type DatabaseClient = {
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
  const psql = await findProgram("psql") ?? "psql";
  const runAs = (url: string, sql: string) => runClient(psql, [url, "-XAtq", "-F\t", "-c", sql]);
  const role = uniqueName();
  await runAs(
    adminUrl,
    `create role ${role} login; grant create on schema public to ${role};
     alter role ${role} set timezone = 'America/Los_Angeles'`,
  );
  const location = adminUrl.replace("//postgres@", `//${role}@`);
  return {
    location,
    types: TYPES,
    run: (sql) => runAs(location, sql),
    hexOf: (column) =>
      `coalesce(translate(encode(convert_to("${column}"::text, 'UTF8'), 'hex'), E'\\n', ''), 'null')`,
    columnsOf: (table) =>
      `select column_name from information_schema.columns where table_name = '${table}'`,
  };
}

export async function mysqlClient(server: TestMysql): Promise<DatabaseClient> {
  await needs("mariadb");
  await server.run(
    `alter database test character set utf8mb4;
     create user loader; grant all on test.* to loader; set global time_zone = '-08:00'`,
  );
  const args = [
    "--no-defaults",
    // MySQL logs users in with caching_sha2_password.
    `--plugin-dir=${toolPath("mariadb/client-plugins")}`,
    "-h127.0.0.1",
    `-P${server.port}`,
    "-uloader",
    "-NB",
    "test",
    "-e",
  ];
  return {
    location: server.urlOf("test", "loader"),
    types: { ...TYPES, timestamp: "datetime" },
    run: (sql) => runClient(toolPath("mariadb/usr/bin/mariadb"), [...args, sql]),
    hexOf: (column) => `coalesce(hex(convert(\`${column}\` using utf8mb4)), 'null')`,
    columnsOf: (table) =>
      `select column_name from information_schema.columns where table_name = '${table}'`,
  };
}

export async function sqliteClient(folder: string): Promise<DatabaseClient> {
  await needs("sqlite3");
  const location = join(folder, "target.db");
  return {
    location,
    types: TYPES,
    run: (sql) => runClient("sqlite3", ["-batch", "-tabs", location, sql]),
    hexOf: (column) => `iif("${column}" is null, 'null', hex("${column}"))`,
    columnsOf: (table) => `select name from pragma_table_info('${table}')`,
  };
}

async function runClient(program: string, args: string[]): Promise<string[][]> {
  const { success, stdout, stderr } = await new Deno.Command(program, { args }).output();
  if (!success) throw new Error(new TextDecoder().decode(stderr));
  return new TextDecoder().decode(stdout).split("\n").slice(0, -1).map((line) => line.split("\t"));
}
