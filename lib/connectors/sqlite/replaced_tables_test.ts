import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { writeInJob } from "../../../tests/support/job_writes.ts";
import { jobFolder } from "../../../tests/support/jobs.ts";
import { SQLITE_SINK } from "./sink.ts";

const TABLE = "create table t (id int primary key, n int); insert into t values (1, 1)";
const VIEW = `create table base (id int primary key, n int); insert into base values (1, 1);
  create view t as select * from base;
  create trigger d instead of delete on t begin delete from base where id = old.id; end;
  create trigger i instead of insert on t begin insert into base values (new.id, new.n); end`;

/** Replaces the rows of `t`, and returns its ids and the refusal. */
async function replace(setup: string): Promise<string> {
  await using folder = await jobFolder();
  const path = `${folder.path}/a.db`;
  using database = new DatabaseSync(path);
  database.exec(`pragma synchronous = off; ${setup}`);
  const rows = [{ id: 7, n: 0 }, { id: 8, n: 0 }];
  const refusal = await writeInJob(
    SQLITE_SINK,
    { path, table: "t", replace: true },
    rows,
    folder.path,
  )
    .then(() => "", (error: Error) => error.message);
  return `${database.prepare("select id from t order by 1").all().map(({ id }) => id)} ${refusal}`;
}

Deno.test("replace refuses a wrong result, and keeps the old rows", async () => {
  const conflicts = (action: string) =>
    `create table t (id int, n int unique on conflict ${action}); insert into t values (1, 1)`;
  const child = (action: string) =>
    `${VIEW}; create table other (id references base on delete ${action}); insert into other values (1)`;
  const cases: readonly (readonly [string, RegExp])[] = [
    [conflicts("ignore"), /^1 .*has 1 rows after 2 were written/],
    [conflicts("replace"), /^1 .*has 1 rows after 2 were written/],
    [
      `${TABLE}; create trigger x before delete on t begin select raise(ignore); end`,
      /^1 .*still has rows/,
    ],
    [
      `${TABLE}; create trigger x before delete on t begin select raise(abort, 'no'); end`,
      /^1 .*fails: no/,
    ],
    [
      `${TABLE}; create table other as select 1; create trigger x after insert on t begin delete from other; end`,
      /^1 .*deletes rows of table other/,
    ],
    [child("cascade"), /^1 .*table other/],
    [child("set null"), /^1 .*table other/],
  ];
  for (const [setup, expected] of cases) assert.match(await replace(setup), expected);
});

Deno.test("replace works through a view, and with the triggers of a search index", async () => {
  const index =
    `${TABLE}; create virtual table search using fts5(n); insert into search values ('1');
    create trigger x after delete on t begin delete from search; end`;
  for (const setup of [VIEW, index]) assert.equal(await replace(setup), "7,8 ");
});
