// Unusual values of real sources arrive. DuckDB and the clients of the databases judge them.

import assert from "node:assert/strict";
import { copy, jobFolder, read } from "../../support/jobs.ts";
import { needs } from "../../support/needs/mod.ts";
import { python } from "../../support/s3/tools.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import { postgresClient, sqliteClient } from "./database_clients.ts";

async function copyAll(folder: string, ...args: string[]): Promise<void> {
  const { code, err } = await copy(folder, args);
  assert.equal(code, 0, err);
}

/** Returns each row as one line of text. */
function askDuckDb(folder: string, query: string): Promise<string> {
  return python(
    folder,
    `import duckdb\nfor row in duckdb.sql("""${query}""").fetchall(): print(*row)`,
  );
}

Deno.test("NaN in JSON stays in a column of numbers", async () => {
  await needs("lake");
  const lines = ["NaN", "0.30000000000000004", "-Infinity", "2"].map((it) => `{"loss":${it}}\n`);
  await using folder = await jobFolder({ "n.jsonl": lines.join("") });
  await copyAll(folder.path, "n.jsonl", "n.parquet");
  assert.equal(
    await askDuckDb(folder.path, "select typeof(loss), loss from 'n.parquet'"),
    "DOUBLE nan\nDOUBLE 0.30000000000000004\nDOUBLE -inf\nDOUBLE 2.0",
  );
});

Deno.test("only the rows with a formula are kept out of a long CSV file", async () => {
  const rowOf = (i: number): string => `${i},${i % 9_000 === 8_999 ? "@SUM(A1)" : "+49 30 1234"}\n`;
  const rows = Array.from({ length: 20_000 }, (_, i) => rowOf(i));
  await using folder = await jobFolder({ "a.csv": `id,v\n${rows.join("")}` });
  const { code, err } = await copy(folder.path, ["a.csv", "b.csv"]);
  assert.equal(code, 3, err);
  const others = rows.filter((it) => !it.includes("@"));
  assert.equal(await read(folder.path, "b.csv"), `id,v\n${others.join("")}`);
  await copyAll(folder.path, "a.csv", "c.csv", "--write", "escapeFormulas=false");
  assert.equal(await read(folder.path, "c.csv"), await read(folder.path, "a.csv"));
});

Deno.test("the values of PostgreSQL arrive", async (t) => {
  await needs("lake");
  await using database = await createDatabase();
  await using folder = await jobFolder();
  const { location, run } = await postgresClient(database.url);

  await t.step("infinite dates and JSON null in Parquet, also from Parquet", async () => {
    await run(`create table plans (id int primary key, d date, t timestamp, z timestamptz, j jsonb);
      insert into plans values (1, '-infinity', '-infinity', 'infinity', 'null'),
        (2, 'infinity', '2024-01-01', '-infinity', null)`);
    await copyAll(folder.path, location, "a.parquet", "--table", "plans");
    await copyAll(folder.path, "a.parquet", "b.parquet");
    for (const file of ["a.parquet", "b.parquet"]) {
      assert.equal(
        await askDuckDb(folder.path, `select d::text, t::text, z::text from '${file}' order by id`),
        "-infinity -infinity infinity\ninfinity 2024-01-01 00:00:00 -infinity",
      );
    }
    assert.equal(
      await askDuckDb(folder.path, "select j from 'a.parquet' order by id"),
      "null\nNone",
    );
  });

  await t.step("7.9 MB of bytes, with --sync and with a data directory", async () => {
    await run(`create table att (id int primary key, d bytea);
      insert into att values (1, convert_to(repeat(md5('a'), 7900000 / 32), 'UTF8'))`);
    const [[digest] = []] = await run("select md5(d) from att");
    const sqlite = await sqliteClient(folder.path);
    await copyAll(folder.path, location, sqlite.location, "--table", "att", "--sync");
    await copyAll(folder.path, sqlite.location, "att.parquet", "--table", "att");
    assert.equal(await askDuckDb(folder.path, "select md5(d) from 'att.parquet'"), digest);
    await copyAll(folder.path, "att.parquet", location, "--into", "back", "--data-dir", "state");
    assert.deepEqual(await run("select md5(d) from back"), [[digest]]);
  });
});
