// Zero dates, durations and large values of bytes, from MySQL to Parquet and PostgreSQL.

import assert from "node:assert/strict";
import { copy, jobFolder } from "../../support/jobs.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { needs } from "../../support/needs/mod.ts";
import { python } from "../../support/s3/tools.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import { postgresClient } from "../copy/database_clients.ts";

testWithMysql("the unusual values of MySQL arrive", async (t, server) => {
  await needs("lake");
  await using folder = await jobFolder();
  await using database = await createDatabase();
  const target = await postgresClient(database.url);
  const copyAll = async (...args: string[]): Promise<void> => {
    const { code, err } = await copy(folder.path, args);
    assert.equal(code, 0, err);
  };

  await t.step("a duration in Parquet, and a zero date with the flag that is named", async () => {
    await server.run(`set sql_mode = '';
      create table t (id int primary key, at datetime, span time);
      insert into t values (1, '2026-03-01', '12:00'), (2, '0000-00-00', '-838:59:59')`);
    const refused = await copy(folder.path, [server.url, "refused.parquet", "--table", "t"]);
    assert.equal(refused.code, 3);
    assert.match(refused.err, /at is "0000-00-00.*--read zeroDates=null/s);
    await copyAll(server.url, "t.parquet", "--table", "t", "--read", "zeroDates=null");
    const script =
      `import duckdb\nfor row in duckdb.sql("from 't.parquet'").fetchall(): print(*row)`;
    assert.equal(
      await python(folder.path, script),
      "1 2026-03-01 00:00:00 12:00:00\n2 None -838:59:59",
    );
  });

  await t.step("7.9 MB of bytes to PostgreSQL and back", async () => {
    await server.run(`create table att (id int primary key, d longblob);
      insert into att values (1, repeat('x', 7900000))`);
    const isWhole = (table: string): Promise<string[][]> =>
      target.run(`select d = repeat('x', 7900000)::bytea from ${table}`);
    await copyAll(server.url, target.location, "--table", "att", "--sync");
    assert.deepEqual(await isWhole("att"), [["t"]]);
    await copyAll(target.location, server.url, "--table", "att", "--into", "back");
    await copyAll(
      server.url,
      target.location,
      "--table",
      "back",
      "--cursor",
      "id",
      "--data-dir",
      "state",
    );
    assert.deepEqual(await isWhole("back"), [["t"]]);
  });
});
