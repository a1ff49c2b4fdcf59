import assert from "node:assert/strict";
import { testWithMysql } from "../../support/mysql/start.ts";
import { testSync } from "./cases.ts";
import { testLostCommits } from "./lost_commits.ts";
import { mysqlOpener, openPair, openPostgres } from "./pair.ts";

testWithMysql("a sync", async (t, server) => {
  const open = mysqlOpener(server);
  await t.step("within the server", (t) => testSync(t, open, open));
  await t.step("from PostgreSQL", (t) => testSync(t, openPostgres, open));
  await t.step("to PostgreSQL", (t) => testSync(t, open, openPostgres));
  await t.step("with a lost commit", (t) => testLostCommits(t, open));

  await t.step("a key with a null character stops only its table", async () => {
    await using pair = await openPair(open, openPostgres);
    await pair.source.run(
      "create table a (k varchar(9) primary key); create table b (id int primary key)",
    );
    await pair.sync();
    await pair.source.run("insert into a values (concat('a', char(0))); insert into b values (1)");
    assert.deepEqual((await pair.sync(3)).lines, [
      "a: failed, 1 dead",
      "b: 1 added, 0 changed, 0 deleted",
    ]);
  });

  await t.step("a key that the servers do not hash alike is compared too", async () => {
    await using pair = await openPair(openPostgres, open);
    await pair.source.run("create table a (k float8 primary key); insert into a values (0.1)");
    await pair.sync();
    assert.deepEqual((await pair.sync()).lines, ["1 table is equal"]);
  });
});
