// The edges and seeded values of each type go from each source to each sink, into new columns and into narrower ones
// of a user. The target's own client reads back an equal value, or the record is a dead letter that names its field.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { Binary, type Db, UUID } from "mongodb";
import postgres from "postgres";
import { TYPE_ROWS } from "../../../scripts/docs/type_table.ts";
import { once, read, writeManifest } from "../../support/jobs.ts";
import { MockRegistry } from "../../support/kafka/mock_registry.ts";
import { TestMysql } from "../../support/mysql/start.ts";
import { needs } from "../../support/needs/mod.ts";
import { withTempDir } from "../../support/nodes.ts";
import { TestMongo } from "../../support/servers/mongodb.ts";
import { createDatabase, createTopics } from "../../support/shared_servers.ts";
import { isEqual, ownColumnOf, type Reading } from "./own_columns.ts";
import { readRows, readWorkbook, writeFiles } from "./python_clients.ts";
import { consume, createTable, fromHex, mysqlHexOf } from "./servers.ts";
import { writeTextSources } from "./text_sources.ts";
import { type Cell, createSparseRows, isFinite, NAMES } from "./values.ts";

type Target = {
  readonly sink: { readonly id: string; readonly [kind: string]: unknown };
  /** Gets the number of rows. */
  readonly read: (count: number) => Promise<Cell[][]>;
  /** The types of a user's columns. */
  readonly types?: readonly string[] | undefined;
  readonly hasMilliseconds?: boolean;
};

type Servers = {
  readonly folder: string;
  readonly url: string;
  readonly sql: postgres.Sql;
  readonly mysql: TestMysql;
};

const SOURCES = ["postgres", "mysql", "sqlite", "parquet", "avro", "csv", "jsonl"] as const;
const ROWS = createSparseRows(Number(Deno.env.get("PROPERTY_SEED") ?? 1));
/** A source without floats that are not finite leaves them out. */
const IN_MYSQL = ROWS.filter(isFinite);

Deno.test("a value arrives exactly, or its record is a dead letter", async (t) => {
  await needs("lake");
  await needs("openpyxl");
  await using stack = new AsyncDisposableStack();
  const mysql = stack.use(await TestMysql.start("MariaDB"));
  const mongo = stack.use(await TestMongo.start());
  const { url } = stack.use(await createDatabase());
  const { broker, names: topics } = stack.use(await createTopics(SOURCES.length));
  const registry = stack.use(new MockRegistry());
  const sql = stack.adopt(postgres(url, { connection: { TimeZone: "UTC" } }), (it) => it.end());

  await withTempDir(async (folder) => {
    await writeFiles(folder, ROWS);
    await writeTextSources(folder, ROWS);
    await sql.unsafe(createTable("postgres", ROWS));
    await mysql.run(createTable("mysql", IN_MYSQL));
    const sources = {
      postgres: { postgres: { url, table: "source", cursor: ["id"] } },
      mysql: { mysql: { url: mysql.url, table: "source", cursor: ["id"] } },
      sqlite: { sqlite: { path: "in.db", table: "source" } },
      parquet: { file: "in.parquet" },
      avro: { file: "in.avro" },
      csv: { file: { path: "in.csv", detectTypes: true } },
      jsonl: { file: "in.jsonl" },
    };

    for (const [i, from] of SOURCES.entries()) {
      await t.step(`from ${from}`, async () => {
        const topic = topics[i] as string;
        const servers = { folder, url, sql, mysql };
        const kafka = { brokers: [broker], topic, registry: { url: registry.url, register: true } };
        const targets: Target[] = [
          ...await createTargets(servers, from, undefined),
          ...await createTargets(servers, from, 0),
          ...await createTargets(servers, from, 1),
          ...(["csv", "jsonl"] as const).map((format) => ({
            sink: { id: format, file: { path: `${from}.${format}`, format } },
            read: () => readRows(folder, format, { path: `${from}.${format}` }),
          })),
          {
            sink: {
              id: "excel",
              file: { path: `${from}.xlsx`, format: "xlsx", requireEmpty: true },
            },
            read: () => readWorkbook(folder, `${from}.xlsx`),
            hasMilliseconds: true,
          },
          {
            sink: { id: "mongodb", mongodb: { url: mongo.url, collection: from } },
            read: () => readDocuments(mongo.database, from),
            hasMilliseconds: true,
          },
          {
            sink: { id: "avro", kafka },
            async read(count) {
              const messages = await consume(broker, topic, count);
              const schemas = registry.schemas.map(({ schema }) => schema);
              return await readRows(folder, "avro", { schemas, messages });
            },
          },
        ];
        const sinks = JSON.stringify(targets.map(({ sink }) => sink));
        await writeManifest(folder, `source: ${JSON.stringify(sources[from])}, sinks: ${sinks}`);
        const { code, err } = await once(folder, ["--rejects", `${from}.rejects`]);
        assert.equal(code, 3, err);
        const rejects = (await read(folder, `${from}.rejects`)).trim().split("\n");
        const faults: string[] = [];
        for (const target of targets) {
          faults.push(...await findFaults(target, from === "mysql" ? IN_MYSQL : ROWS, rejects));
        }
        assert.deepEqual(faults, []);
      });
    }
  });
});

async function findFaults(
  { sink: { id }, read, types, hasMilliseconds = false }: Target,
  rows: readonly Cell[][],
  rejects: readonly string[],
): Promise<string[]> {
  const letters = rejects.map((it) => JSON.parse(it)).filter((it) => it.stage_id === id);
  const errors = new Map(letters.map(({ payload, error }) => [Number(payload.id), error]));
  const faults = [...errors].flatMap(([at, error]) => {
    const name = NAMES[rows[at]!.findIndex((it) => it !== null)];
    return new RegExp(`\\b${name}\\b`).test(error) ? [] : `${id} does not name ${name}: ${error}`;
  });
  // Refusing every record would pass too.
  if (errors.size > rows.length * (types ? 0.6 : 0.15)) {
    return [`${id} refuses too much: ${[...errors.values()].join("\n")}`];
  }
  const expected = rows.filter((_, at) => !errors.has(at));
  const found = await read(expected.length);
  if (found.length !== expected.length) return [`${id} has ${found.length} of ${expected.length}`];
  for (const [at, row] of expected.entries()) {
    for (const [i, { name, type }] of TYPE_ROWS.entries()) {
      const isFloat = /^(float|real)$/.test(types?.[i] ?? "") && !id.startsWith("sqlite");
      const reading: Reading = { isFloat, hasMilliseconds };
      const stored = found[at]?.[i] ?? null;
      if (isEqual(row[i] ?? null, stored, type, reading)) continue;
      faults.push(`${id} has ${stored} for the ${name} ${row[i]}`);
    }
  }
  return faults;
}

/** Without `variant`, the sinks create their columns. */
async function createTargets(
  { folder, url, sql, mysql }: Servers,
  from: string,
  variant: 0 | 1 | undefined,
): Promise<Target[]> {
  const suffix = variant ?? "new";
  const table = `${from}_${suffix}`;
  const [inPostgres, inMysql, inSqlite, inParquet] = [0, 1, 2, 3].map((at) =>
    variant === undefined ? undefined : TYPE_ROWS.map(({ type }) => ownColumnOf(type, variant)[at]!)
  );
  const define = (types: readonly string[]) =>
    `(id int primary key, ${types.map((type, i) => `${NAMES[i]} ${type}`)})`;
  if (inPostgres) await sql.unsafe(`create table ${table} ${define(inPostgres)}`);
  if (inMysql) await mysql.run(`create table ${table} ${define(inMysql)} character set utf8mb4`);
  if (inSqlite) {
    using database = new DatabaseSync(join(folder, `${table}.db`));
    database.exec(`create table t ${define(inSqlite)}`);
  }
  const options = { table, key: ["id"], create: variant === undefined };
  const texts = NAMES.map((name, i) =>
    TYPE_ROWS[i]?.type.kind === "list" ? `to_json(${name}) #>> '{}'` : `${name}::text`
  );
  const types = inParquet && Object.fromEntries(inParquet.map((it, i) => [NAMES[i], it]));
  return [{
    sink: { id: `postgres-${suffix}`, postgres: { url, ...options, connections: 1 } },
    read: async () =>
      [...await sql.unsafe(`select ${texts} from ${table} order by id`).values()] as Cell[][],
    types: inPostgres,
  }, {
    sink: { id: `mysql-${suffix}`, mysql: { url: mysql.url, ...options, connections: 1 } },
    read: () => readMysql(mysql, table),
    types: inMysql,
  }, {
    sink: { id: `sqlite-${suffix}`, sqlite: { ...options, path: `${table}.db`, table: "t" } },
    read: () => readRows(folder, "sqlite", { path: `${table}.db` }),
    types: inSqlite,
  }, {
    sink: { id: `parquet-${suffix}`, file: { path: `${table}.parquet`, types } },
    read: () => readRows(folder, "parquet", { path: `${table}.parquet` }),
    types: inParquet,
  }];
}

async function readMysql(mysql: TestMysql, table: string): Promise<Cell[][]> {
  const described = await mysql.run(`select column_name, data_type from information_schema.columns
    where table_name = '${table}'`);
  const types = new Map(described.map((it) => it.split(",") as [string, string]));
  const texts = NAMES.map((name) => mysqlHexOf(name, types.get(name) ?? ""));
  const rows = await mysql.run(`select ${texts} from ${table} order by id`);
  return rows.map((row) => row.split(",").map(fromHex));
}

async function readDocuments(database: Db, collection: string): Promise<Cell[][]> {
  const show = (value: unknown): Cell => {
    if (value === null || value === undefined) return null;
    if (value instanceof Date) return value.toISOString();
    if (value instanceof Binary && !(value instanceof UUID)) return `\\x${value.toString("hex")}`;
    return Array.isArray(value) || value.constructor === Object
      ? JSON.stringify(value)
      : `${value}`;
  };
  const documents = await database.collection(collection).find().sort("id").toArray();
  return documents.map((it) => NAMES.map((name) => show(it[name])));
}
