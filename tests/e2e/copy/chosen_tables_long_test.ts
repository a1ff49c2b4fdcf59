// One table, schema or transaction does not stop a copy of the others, and what is left out is never read.

import assert from "node:assert/strict";
import { join } from "@std/path";
import postgres from "postgres";
import { POSTGRES_CHANGES } from "../../../lib/connectors/postgres/changes_source.ts";
import { SQLITE_SOURCE } from "../../../lib/connectors/sqlite/source.ts";
import { readInJob } from "../../../lib/databases/tables/fixtures_test.ts";
import { copy, jobFolder, read } from "../../support/jobs.ts";
import { uniqueName } from "../../support/shared_servers.ts";
import { openTarget } from "./postgres_target.ts";
import { sqliteTarget } from "./sqlite_target.ts";

const TABLES =
  `create table users (id int primary key, v int, password text); create table words (x int);
  insert into users values (2, 2, 'secret'); insert into words values (1)`;

Deno.test("an open transaction holds back only the tables with a cursor and no key", async () => {
  await using folder = await jobFolder();
  await using source = await openTarget();
  await using stack = new AsyncDisposableStack();
  await source.run(TABLES);
  const other = stack.adopt(postgres(source.location, { max: 1 }), (it) => it.end());
  const load = (to: string, state: string): ReturnType<typeof copy> =>
    copy(folder.path, [
      source.location,
      to,
      "--cursor",
      "v",
      "--data-dir",
      state,
      "--timeout",
      "1s",
    ]);
  const loadBoth = (): Promise<string[]> =>
    Promise.all(
      [load("lake.db", "a"), load("out/*.csv", "b")].map((it) =>
        it.then(({ code, out, err }) => `${code} ${out}${err}`)
      ),
    );
  await other.unsafe("begin; insert into users values (1, 1, 'late')");
  const [keyed = "", plain = ""] = await loadBoth();
  assert.match(keyed, /^0 users: new, 1 row\nwords: replaced, 1 row\n/);
  assert.match(plain, /^1 .*users: failed.*table users: new rows wait for open transactions/s);
  assert.equal(await read(folder.path, "out/words.csv"), "x\n1\n");
  await other.unsafe("commit");
  for (const printed of await loadBoth()) assert.match(printed, /^0 /);
  const lake = sqliteTarget(join(folder.path, "lake.db"));
  assert.deepEqual(await lake.run("select id from users order by 1"), ["1", "2"]);
  assert.equal(await read(folder.path, "out/users.csv"), "id,v,password\n1,1,late\n2,2,secret\n");
});

Deno.test("a closed schema is named, and an excluded column needs no grant", async () => {
  await using folder = await jobFolder();
  await using source = await openTarget();
  const role = uniqueName();
  await source.run(`${TABLES}; create schema closed; create table closed.t (id int primary key);
    create role ${role} login; grant select (id, v) on users to ${role}; grant select on words to ${role}`);
  const url = source.location.replace("//postgres@", `//${role}@`);
  const flags = "--cursor v --data-dir state --exclude-column users.pass*";
  const { code, err } = await copy(folder.path, [url, "lake.db", ...flags.split(" ")]);
  const closed = /schema of table closed.t; run `grant usage on schema closed to/;
  assert.equal(code, 1);
  assert.match(err, closed);
  const lake = sqliteTarget(join(folder.path, "lake.db"));
  assert.deepEqual(await lake.run("select * from users, words"), ["2,2,1"]);
  await assert.rejects(readInJob(POSTGRES_CHANGES, { url, tables: ["closed.t"] }), closed);
});

Deno.test("an excluded column must exist, and be neither in the key nor in the cursor", async () => {
  await using folder = await jobFolder();
  const path = join(folder.path, "shop.db");
  await sqliteTarget(path).run(TABLES);
  const without = (entry: string): ReturnType<typeof readInJob> =>
    readInJob(SQLITE_SOURCE, { path, tables: ["*"], cursor: ["v"], excludeColumns: [entry] }, {
      folder: folder.path,
    });
  assert.deepEqual((await without("*.PASSWORD")).payloads, ['{"id":2,"v":2}', '{"x":1}']);
  await assert.rejects(without("user.password"), /user.password matches no column/);
  await assert.rejects(without("main.users.id"), /"id" of table users, which is in its key/);
  await assert.rejects(without("users.v"), /"v" of table users, which is in its key or cursor/);
  await assert.rejects(without("words.*"), /table words has no column left/);
});
