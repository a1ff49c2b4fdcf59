// The databases of the cases, each in another time zone than the job.

import { DatabaseSync } from "node:sqlite";
import postgres from "postgres";
import type { TestMysql } from "../../support/mysql/start.ts";
import type { Database } from "./cases.ts";

export function sqliteAt(path: string): Database {
  return {
    step: "sqlite",
    options: `path: ${JSON.stringify(path)}`,
    url: path,
    run(statements) {
      using database = new DatabaseSync(path);
      if (!statements.startsWith("select")) return Promise.resolve(database.exec(statements) ?? []);
      const rows = database.prepare(statements).all();
      return Promise.resolve(rows.map((row) => Object.values(row).join()));
    },
    instantType: "text",
    localType: "datetime",
    serialKey: "integer primary key",
    instant: (utc) => `'${utc.replace(" ", "T")}Z'`,
  };
}

export async function postgresAt(url: string): Promise<Database> {
  const run = async (statements: string): Promise<string[]> => {
    const sql = postgres(url);
    const rows = await sql.unsafe(statements).values().finally(() => sql.end());
    return rows.map(String);
  };
  await run(`alter database ${url.split("/").at(-1)} set timezone = 'America/Los_Angeles'`);
  return {
    step: "postgres",
    options: `url: "${url}"`,
    url,
    run,
    instantType: "timestamptz",
    localType: "timestamp",
    serialKey: "serial primary key",
    instant: (utc) => `'${utc}Z'`,
  };
}

export async function mysqlAt(server: TestMysql, name: string, zone: string): Promise<Database> {
  await server.run(`create database ${name}; set global time_zone = '${zone}'`);
  return {
    step: "mysql",
    options: `url: "${server.urlOf(name)}"`,
    url: server.urlOf(name),
    run: (statements) => server.run(`set time_zone = '+00:00'; ${statements}`, name),
    instantType: "timestamp(6)",
    localType: "datetime(6)",
    serialKey: "int auto_increment primary key",
    instant: (utc) => `'${utc}'`,
  };
}
