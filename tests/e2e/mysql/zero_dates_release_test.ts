// `copy` from MySQL with dates that PostgreSQL cannot hold.

import assert from "node:assert/strict";
import { copy, jobFolder, once, writeManifest } from "../../support/jobs.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import { postgresClient } from "../copy/database_clients.ts";

const ZERO = "'0000-00-00'";
const AS_NULL = ["--read", "zeroDates=null"];

testWithMysql("a job reads zero dates as null", async (t, server) => {
  await using folder = await jobFolder();
  await using database = await createDatabase();
  const target = await postgresClient(database.url);
  // Only the first rows of a table reach the sink as records, and the others as cells.
  const rest = Array.from({ length: 20_000 }, (_, i) => `(${i + 3}, ${ZERO}, ${ZERO}, ${ZERO})`);
  await server.run(`set sql_mode = '';
    create table t (id int primary key, d date not null, at datetime(3) not null, ts timestamp null);
    insert into t values (1, '2026-03-01', '2026-03-01 12:00:00.5', '2026-03-01 12:00:00'),
      (2, '2021-00-00', ${ZERO}, ${ZERO}), ${rest};
    create view v as select * from t`);
  const inputs = {
    table: ["--table", "t"],
    view: ["--table", "v"],
    query: ["--query", "select * from t"],
  };

  for (const [name, input] of Object.entries(inputs)) {
    await t.step(`of a ${name}`, async () => {
      const args = [server.url, target.location, ...input, "--into", `of_${name}`, ...AS_NULL];
      const { code, err } = await copy(folder.path, args);
      assert.equal(code, 0, err);
      const counts = `select count(*), count(d), count(at), count(ts) from of_${name}`;
      assert.deepEqual(await target.run(counts), [["20002", "1", "1", "1"]]);
    });
  }

  await t.step("but not while it polls", async () => {
    const source = { mysql: { url: server.url, table: "t", zeroDates: null } };
    await writeManifest(
      folder.path,
      `source: ${JSON.stringify(source)}, sink: { file: out.jsonl }`,
    );
    const { code, err } = await once(folder.path, ["--data-dir", "state"]);
    assert.notEqual(code, 0);
    assert.match(err, /only `once` without --data-dir can read with `zeroDates`/);
  });
});
