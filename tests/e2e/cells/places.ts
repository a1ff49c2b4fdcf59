// The folder and the databases that the sources and targets of a test share.

import { jobFolder } from "../../support/jobs.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import {
  type DatabaseClient,
  mysqlClient,
  postgresClient,
  sqliteClient,
} from "../copy/database_clients.ts";

export type Database = "postgres" | "mysql" | "sqlite";

export type Places = {
  readonly folder: string;
  readonly clients: Readonly<Record<Database, DatabaseClient>>;
  readonly mysqlServer: TestMysql;
};

export async function openPlaces(
  stack: AsyncDisposableStack,
  mysqlServer: TestMysql,
): Promise<Places> {
  const folder = stack.use(await jobFolder()).path;
  const clients = {
    postgres: await postgresClient(stack.use(await createDatabase()).url),
    mysql: await mysqlClient(mysqlServer),
    sqlite: await sqliteClient(folder),
  };
  return { folder, clients, mysqlServer };
}

/** Returns `path`. */
export async function emptyFolder(path: string): Promise<string> {
  await Deno.mkdir(path, { recursive: true });
  await Deno.remove(path, { recursive: true });
  await Deno.mkdir(path);
  return path;
}
