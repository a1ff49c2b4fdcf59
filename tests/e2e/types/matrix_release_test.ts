// The edges and seeded values of each type go from every typed source to every sink. The other system's own client
// writes them, and reads them back.

import assert from "node:assert/strict";
import { join } from "@std/path";
import postgres from "postgres";
import { TYPE_ROWS } from "../../../scripts/docs/type_table.ts";
import { once, read, writeManifest } from "../../support/jobs.ts";
import { MockRegistry } from "../../support/kafka/mock_registry.ts";
import { TestMysql } from "../../support/mysql/start.ts";
import { needs } from "../../support/needs/mod.ts";
import { withTempDir } from "../../support/nodes.ts";
import { createDatabase, createTopics } from "../../support/shared_servers.ts";
import {
  encodeProtobuf,
  protobufSchema,
  readRows,
  runProtobuf,
  writeFiles,
} from "./python_clients.ts";
import { consume, createTable, fromHex, mysqlHexOf, produce } from "./servers.ts";
import { type Cell, createRows, isFinite, NAMES, normalize } from "./values.ts";

const SOURCES = ["postgres", "mysql", "parquet", "avro", "protobuf"] as const;
/** MySQL has only finite floats. Protobuf has nanoseconds, which in Avro do not reach far years. */
const NOT_FINITE = ["mysql: c7,Infinity", "mysql: c7,NaN"];
const REFUSALS = {
  postgres: NOT_FINITE,
  mysql: [],
  parquet: NOT_FINITE,
  avro: NOT_FINITE,
  protobuf: ["avro: c14,0001", "avro: c14,9999", ...NOT_FINITE],
};
const ROWS = createRows(Number(Deno.env.get("PROPERTY_SEED") ?? 1));
const PROTOBUF = TYPE_ROWS.map(({ protobuf }) => protobuf);

Deno.test("every type goes from every source to every sink", async (t) => {
  await needs("lake");
  await needs("python-grpc");
  await using stack = new AsyncDisposableStack();
  const mysql = stack.use(await TestMysql.start("MariaDB"));
  const { url } = stack.use(await createDatabase());
  const { broker, names: [input = "", ...topics] } = stack.use(
    await createTopics(1 + 2 * SOURCES.length),
  );
  const registry = stack.use(new MockRegistry());
  const sql = stack.adopt(postgres(url, { connection: { TimeZone: "UTC" } }), (it) => it.end());
  const kafka = (topic: string, more = {}) => ({
    kafka: { brokers: [broker], topic, registry: { url: registry.url, ...more } },
  });

  await withTempDir(async (folder) => {
    await writeFiles(folder, ROWS);
    await sql.unsafe(createTable("postgres", ROWS));
    await mysql.run(createTable("mysql", ROWS.filter(isFinite)));
    const id = registry.add(`${input}-value`, {
      schemaType: "PROTOBUF",
      schema: protobufSchema(PROTOBUF),
    });
    await produce(broker, input, id, await encodeProtobuf(folder, ROWS));
    const sources = {
      postgres: { postgres: { url, table: "source", cursor: ["id"] } },
      mysql: { mysql: { url: mysql.url, table: "source", cursor: ["id"] } },
      parquet: { file: "in.parquet" },
      avro: { file: "in.avro" },
      protobuf: kafka(input),
    };

    for (const [i, from] of SOURCES.entries()) {
      await t.step(`from ${from}`, async () => {
        const [avroTopic = "", protobufTopic = ""] = topics.slice(2 * i);
        // MySQL has numbers for booleans.
        const protobuf = PROTOBUF.map((it) => from === "mysql" && it === "bool" ? "int32" : it);
        registry.add(`${protobufTopic}-value`, {
          schemaType: "PROTOBUF",
          schema: protobufSchema(protobuf),
        });
        const table = { table: `from_${from}`, key: ["id"], create: true };
        const sinks = [
          { postgres: { url, ...table } },
          { id: "mysql", mysql: { url: mysql.url, ...table } },
          { sqlite: { ...table, path: `${from}.db`, table: "t" } },
          { file: `${from}.parquet` },
          { file: { path: `${from}.csv`, format: "csv" } },
          { file: `${from}.jsonl` },
          { id: "avro", ...kafka(avroTopic, { register: true }) },
          kafka(protobufTopic),
        ];
        await writeManifest(
          folder,
          `source: ${JSON.stringify(sources[from])}, sinks: ${JSON.stringify(sinks)}`,
        );
        const { code, err } = await once(folder, ["--rejects", `${from}.rejects`]);
        const rows = from === "mysql" ? ROWS.filter(isFinite) : ROWS;
        assert.equal(code, from === "mysql" ? 0 : 3, err);
        const rejects = (await read(folder, `${from}.rejects`)).split("\n").slice(0, -1);
        const refusals = rejects.map((it) => JSON.parse(it)).map(({ stage_id, error }) =>
          `${stage_id}: ${/field "?(c\d+)"?(?::| is) "-?(\w+)/.exec(error)?.slice(1) ?? error}`
        );
        assert.deepEqual(refusals.sort(), REFUSALS[from]);
        const check = (
          to: string,
          found: readonly Cell[][],
          expected: readonly Cell[][] = rows,
        ) => {
          // Protobuf has no null for a list.
          const hasLists = from !== "protobuf" && to !== "protobuf";
          const normal = (row: readonly Cell[]) =>
            TYPE_ROWS.map(({ name, type }, i) => {
              const cell = row[i] ?? (type.kind === "list" && !hasLists ? "[]" : null);
              return `${name}: ${JSON.stringify(normalize(cell, type))}`;
            });
          assert.equal(found.length, expected.length, `rows in ${to}`);
          found.forEach((row, at) =>
            assert.deepEqual([to, normal(row)], [to, normal(expected[at]!)])
          );
        };
        const texts = NAMES.map((name, i) =>
          TYPE_ROWS[i]?.type.kind === "list" ? `to_json(${name})::text` : `${name}::text`
        );
        check(
          "postgres",
          [
            ...await sql.unsafe(`select ${texts} from ${table.table} order by id`).values(),
          ] as Cell[][],
        );
        const inMysql = await mysql.run(
          `select ${
            NAMES.map((it, i) => mysqlHexOf(it, TYPE_ROWS[i]!.inMysql))
          } from ${table.table} order by id`,
        );
        check("mysql", inMysql.map((row) => row.split(",").map(fromHex)), rows.filter(isFinite));
        check("sqlite", await readRows(folder, "sqlite", { path: `${from}.db` }));
        for (const format of ["parquet", "csv", "jsonl"] as const) {
          check(format, await readRows(folder, format, { path: `${from}.${format}` }));
        }
        const schemas = registry.schemas.map(({ schema }) => schema);
        const inAvro = rows.filter((row) =>
          from !== "protobuf" || !/^(0001|9999)/.test(row[14] ?? "")
        );
        const avro = await consume(broker, avroTopic, inAvro.length);
        check("avro", await readRows(folder, "avro", { schemas, messages: avro }), inAvro);
        const messages = await consume(broker, protobufTopic, rows.length);
        check("protobuf", await runProtobuf(folder, protobuf, { messages }));
      });
    }

    await t.step("new columns have the types that the manual lists", async () => {
      const columns = await sql`select format_type(atttypid, atttypmod) from pg_attribute
        where attrelid = 'from_parquet'::regclass and attnum > 1 order by attnum`.values();
      assert.deepEqual(columns.flat(), TYPE_ROWS.map((it) => it.inPostgres));
      const inMysql = await mysql.run(`select column_type from information_schema.columns
        where table_name = 'from_parquet' and ordinal_position > 1 order by ordinal_position`);
      // MariaDB shows the width of an integer, and has text for JSON.
      const plain = (type: string) =>
        type.replace(/(?<!tiny)int\(\d+\)/, "int").replace("json", "longtext");
      assert.deepEqual(inMysql.map(plain), TYPE_ROWS.map((it) => plain(it.inMysql)));
      const { DatabaseSync } = await import("node:sqlite");
      using database = new DatabaseSync(join(folder, "parquet.db"));
      const inSqlite = database.prepare(
        "select lower(type) as type from pragma_table_info('t') where cid > 0",
      ).all();
      assert.deepEqual(inSqlite.map(({ type }) => type), TYPE_ROWS.map((it) => it.inSqlite));
    });
  });
});
