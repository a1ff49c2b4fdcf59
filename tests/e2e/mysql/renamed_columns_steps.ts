// A read must not change what a later `rename column` does to the table.

import assert from "node:assert/strict";
import { Database } from "../../../lib/connectors/mysql/connection/database.ts";
import { MysqlRows } from "../../../lib/connectors/mysql/read/row_reader.ts";
import { checkForeignKeys } from "../../../lib/connectors/mysql/write/foreign_keys.ts";
import { testContext } from "../../../lib/steps/fixtures_test.ts";
import type { TestMysql } from "../../support/mysql/start.ts";

/** The text of `c0` sorts differently from its number. */
const CREATE_TABLES = `
  drop table if exists renamed_child, renamed;
  create table renamed (c0 int primary key, doc json, note text);
  create table renamed_child (parent int, foreign key (parent) references renamed (c0));
  insert into renamed values (2, '7', 'no JSON'), (10, '7', 'no JSON')`;

export async function testRenamedColumns(t: Deno.TestContext, server: TestMysql): Promise<void> {
  using database = new Database({ url: server.url }, 1, testContext());
  const { signal } = new AbortController();
  const reader = new MysqlRows(database, signal);
  const view = { table: "renamed", key: ["c0"], columns: [{ name: "doc", isConverted: false }] };
  const reads: Record<string, () => Promise<unknown>> = {
    async "a list"() {
      assert.deepEqual((await reader.list(view, {}, 5)).map(({ key }) => key), ["[2]", "[10]"]);
    },
    "a search by key": () => reader.find(view, ["[2]"]),
    "a scan": () => reader.scan(view, () => Promise.resolve()),
    "a check of foreign keys": () =>
      database.use({ signal }, (client) => checkForeignKeys(client, "renamed_child")),
  };

  for (const [name, read] of Object.entries(reads)) {
    await t.step(`the check of a JSON column follows its new name after ${name}`, async () => {
      await server.run(CREATE_TABLES);
      await reader.columns("renamed");
      // The read opens the table, as it does if the cached instances are in use or evicted.
      await server.run("flush table renamed");
      await read();
      await server.run("alter table renamed rename column doc to note, rename column note to doc");
      await server.run("update renamed set doc = 'still no JSON'");
      await assert.rejects(server.run("update renamed set note = 'no JSON'"), /CONSTRAINT/);
    });
  }

  for (const name of ["conveyor_0", "conveyor_hash", "conveyor_key"]) {
    await t.step(`rows are in the order of a key named ${name}`, async () => {
      await server.run(`create table by_${name} (${name} int primary key);
        insert into by_${name} values (2), (10), (33), (104)`);
      const rows = await reader.listHashed(
        { table: `by_${name}`, key: [name], columns: [] },
        {},
        5,
      );
      assert.deepEqual(rows.map(({ key }) => key), ["[2]", "[10]", "[33]", "[104]"]);
      await server.run(`drop table by_${name}`);
    });
  }
  await server.run("drop table renamed_child, renamed");
}
