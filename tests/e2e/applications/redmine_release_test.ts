// Redmine moves from MariaDB while it writes. Its join tables have a unique index, and no primary key.

import assert from "node:assert/strict";
import pg from "pg";
import { TestMysql } from "../../support/mysql/start.ts";
import { Application } from "./application.ts";
import { administer, createSource, Move, startTarget, urlOf } from "./guide.ts";

const SCHEMA = `
  select indexdef from pg_indexes where schemaname = 'public'
  union all select conname || pg_get_constraintdef(oid) from pg_constraint where connamespace = 'public'::regnamespace
  union all select concat_ws(' ', table_name, column_name, data_type, column_default)
    from information_schema.columns where table_schema = 'public'
  order by 1`;

async function readSchema(url: string): Promise<unknown[]> {
  const client = new pg.Client(url);
  await client.connect();
  return (await client.query(SCHEMA).finally(() => client.end())).rows;
}

Deno.test("Redmine moves with one apply, and keeps the schema of its migrations", async () => {
  await using site = await Application.create("redmine");
  await using server = await startTarget();
  await using source = await TestMysql.start("MariaDB");
  await administer(server, "create role shop login", "create database shop owner shop");
  await createSource(source);
  const from = source.urlOf("shop");
  const to = urlOf(server, "shop", "shop");
  for (const url of [from, to]) await site.manage(url, "migrate");
  await site.manage(from, "install");
  const schema = await readSchema(to);
  await using writer = site.startWriter(from);
  await writer.advance();

  await using move = await Move.start(site.folder, {
    FROM: source.urlOf("shop", "conveyor"),
    TO: to,
  });
  await move.apply({
    source: { mysql_changes: { url: { env: "FROM" }, targetRows: "replace" } },
    sink: { postgres: { url: { env: "TO" }, table: "${record.metadata.table}", deletes: true } },
  });
  await move.run("cutover move --prepare --strict --incremental");
  await writer.advance();
  await writer.stop();
  const result = await move.run("cutover move --strict --incremental");
  assert.match(result, /changed rows verified[^]*the application can start on the target/);

  await site.assertSameRows(from, to);
  assert.equal((await site.act(to)).length, 13);
  assert.deepEqual(await readSchema(to), schema);
});
