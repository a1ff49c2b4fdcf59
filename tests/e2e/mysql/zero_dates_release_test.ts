// `copy` from MySQL with dates that PostgreSQL cannot hold.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { copy, jobFolder, once, read, writeManifest } from "../../support/jobs.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { runProgram, TestNode } from "../../support/nodes.ts";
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

  await t.step("with a data directory, but not on a node", async () => {
    const source = { mysql: { url: server.url, table: "t", zeroDates: null } };
    await writeManifest(
      folder.path,
      `source: ${JSON.stringify(source)}, sink: { file: out.jsonl }`,
    );
    const { code, err } = await once(folder.path, ["--data-dir", "state"]);
    assert.equal(code, 0, err);
    const lines = (await read(folder.path, "out.jsonl")).trim().split("\n");
    assert.equal(lines.length, 20_002);
    assert.equal(lines.filter((it) => it.endsWith('"d":null,"at":null,"ts":null}')).length, 20_001);

    const node = await TestNode.start({ dataDir: join(folder.path, "node") });
    try {
      const file = join(folder.path, "job.yaml");
      const refused = await runProgram(["apply", "-f", file, "--server", node.address]);
      assert.notEqual(refused.code, 0);
      assert.match(refused.stdout + refused.stderr, /only a job can read with `zeroDates`/);
    } finally {
      await node.crash();
    }
  });
});
