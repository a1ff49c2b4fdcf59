// Gives each history its databases, and makes a test of it.

import assert from "node:assert/strict";
import { Random } from "../../simulation/random.ts";
import { jobFolder } from "../../support/jobs.ts";
import { TestMysql } from "../../support/mysql/start.ts";
import { type TestMirrors, withMirrors } from "../../support/postgres/mirror.ts";
import { createDatabase, uniqueName } from "../../support/shared_servers.ts";
import {
  type DatabaseClient,
  mysqlClient,
  postgresClient,
  postgresClientAt,
  sqliteClient,
} from "../copy/database_clients.ts";
import { runCursors, runFiles } from "./runs/continued.ts";
import { runDialects } from "./runs/dialects.ts";
import { type MirrorRun, runMirror } from "./runs/mirror.ts";
import type { Command, Run } from "./runs/run.ts";
import { runWhole, type WholeMode } from "./runs/whole.ts";

export const ENGINES = ["postgres", "mysql", "mariadb", "sqlite"] as const;
export type Engine = typeof ENGINES[number];

/** `MODE:SOURCE:TARGET:COMMAND:LENGTH:SEED`, as the README of this folder describes. */
export type Case = `${string}:${string}:${string}:${Command | "node"}:${number}:${number}`;

type Servers = {
  readonly mysql: ReadonlyMap<string, TestMysql>;
  /** The URL of a database in which a superuser can create others. */
  readonly postgresUrl: string;
};

const FLAVORS = { mysql: "MySQL", mariadb: "MariaDB" } as const;
const LOGGED_LINES = 150;

/** Registers one test with a step for each case. The cases share their servers. */
export function testCases(title: string, cases: readonly Case[]): void {
  Deno.test(title, async (t) => {
    await using stack = new AsyncDisposableStack();
    const servers = await startServers(stack, cases);
    for (const name of cases) {
      await t.step(name, () => explain(name, (run) => runCase(name, run, servers)));
    }
  });
}

/** A short history of a mirror from MySQL or MariaDB, on servers and a node that are running. */
export function checkMirror(mirrors: TestMirrors, mysql: TestMysql): Promise<void> {
  const name = mysql.flavor === "MySQL"
    ? "mirror:mysql:postgres+mysql:node:80:1"
    : "mirror:mariadb:postgres+mariadb:node:80:2";
  return explain(name, (run) => runMirror({ ...run, ...sidesOf(name), mirrors, mysql }));
}

async function startServers(stack: AsyncDisposableStack, cases: readonly Case[]): Promise<Servers> {
  const words = cases.flatMap((it) => it.split(/[:+]/));
  const mysql = new Map<string, TestMysql>();
  for (const [engine, flavor] of Object.entries(FLAVORS)) {
    if (words.includes(engine)) mysql.set(engine, stack.use(await TestMysql.start(flavor)));
  }
  // A mirror starts a PostgreSQL with its own settings.
  const needsPostgres = cases.some((it) => !it.startsWith("mirror:") && it.includes(":postgres:"));
  return { mysql, postgresUrl: needsPostgres ? stack.use(await createDatabase()).url : "" };
}

/** Adds the last events, the seed and the command that repeats the case to an error. */
async function explain(name: Case, body: (run: Run) => Promise<void>): Promise<void> {
  const [length = 0, seed = 0] = name.split(":").slice(4).map(Number);
  assert(length > 0 && Number.isInteger(seed), `${name}: must end with :LENGTH:SEED`);
  const log: string[] = [];
  try {
    await body({ random: new Random(seed, "oracle"), length, log });
  } catch (error) {
    if (log.length === 0) throw error;
    const lines = [
      error instanceof Error ? error.message : error,
      `seed ${seed}; to repeat: ORACLE=${name} deno task test:release tests/e2e/oracle/chosen_release_test.ts`,
      "the last events:",
      ...log.slice(-LOGGED_LINES),
    ];
    throw new Error(lines.join("\n"), { cause: error });
  }
}

async function runCase(
  name: Case,
  run: Run,
  servers: Servers,
): Promise<void> {
  const [mode, source = "", target = "", command] = name.split(":");
  if (mode === "mirror") {
    const mysql = [source, ...target.split("+")].map((it) => servers.mysql.get(it)).find(Boolean);
    await mysql?.run("drop database if exists oracle_from; drop database if exists oracle_to");
    return await withMirrors(
      source === "postgres18" ? "18" : "installed",
      (mirrors) => runMirror({ ...run, ...sidesOf(name), mirrors, mysql }),
    );
  }
  await using stack = new AsyncDisposableStack();
  const open = (engine: string) => openDatabase(stack, engine, servers);
  const jobRun = {
    ...run,
    command: command as Command,
    folder: stack.use(await jobFolder()).path,
    target: await open(target),
  };
  if (mode === "dialects") return await runDialects(jobRun);
  if (mode === "files") return await runFiles(jobRun);
  const client = source === "same" ? jobRun.target : await open(source);
  if (mode === "cursor") return await runCursors(jobRun, client);
  await runWhole(jobRun, mode as WholeMode, client);
}

function sidesOf(name: Case): Pick<MirrorRun, "source" | "targets"> {
  const [, source, targets = ""] = name.replaceAll("mariadb", "mysql").split(":");
  return {
    source: source === "mysql" ? "mysql" : "postgres",
    targets: targets.split("+") as MirrorRun["targets"][number][],
  };
}

async function openDatabase(
  stack: AsyncDisposableStack,
  engine: string,
  servers: Servers,
): Promise<DatabaseClient> {
  if (engine === "sqlite") return await sqliteClient(stack.use(await jobFolder()).path);
  const name = uniqueName();
  if (engine === "postgres") {
    const admin = await postgresClientAt(servers.postgresUrl);
    await admin.run(`create database ${name}`);
    return await postgresClient(servers.postgresUrl.replace(/\w+$/, name));
  }
  const server = servers.mysql.get(engine);
  assert(server !== undefined, `${engine}: must be one of ${ENGINES.join(", ")}`);
  await server.run(`create database ${name}`);
  stack.defer(async () => void await server.run(`drop database ${name}`));
  const client = await mysqlClient(server, name);
  // A cursor needs this privilege to see open transactions.
  await server.run("grant process on *.* to loader");
  return client;
}
