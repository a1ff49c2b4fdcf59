import assert from "node:assert/strict";
import { MYSQL_SINK } from "../../../lib/connectors/mysql/sink.ts";
import { writeInJob } from "../../support/job_writes.ts";
import type { TestMysql } from "../../support/mysql/start.ts";

export async function testReplaceProof(t: Deno.TestContext, server: TestMysql): Promise<void> {
  await server.run(`create database own; create database hidden;
    create user loader; grant all on own.* to loader`);
  await using session = await server.connect("own");
  const { run } = session;
  const reset = (setup: string) =>
    run(`drop table if exists hidden.child, other, t, parent;
      create table parent (id int primary key); create table t (id int primary key, up int);
      insert into t values (1, null); ${setup}`);
  const options = { url: server.urlOf("own", "loader"), table: "t", create: true, replace: true };
  const write = (more: object = {}) =>
    writeInJob(MYSQL_SINK, options, [{ id: 7, ...more }, { id: 8 }]);
  const ownKey = "alter table t add foreign key (up) references parent (id)";
  const selfKey =
    "alter table t add foreign key (up) references t (id); insert into t values (2, 1)";

  await t.step("a foreign key that the role cannot see keeps the table", async () => {
    for (const setup of ["do 1", ownKey]) {
      for (const action of ["", "on delete cascade on update cascade", "on delete set null"]) {
        await reset(`${setup}; insert into t values (2, null);
          create table hidden.child (id int, foreign key (id) references own.t (id) ${action});
          insert into hidden.child values (2)`);
        await assert.rejects(write(), /may not read has a foreign key/, `${setup} ${action}`);
        assert.deepEqual(await run("select id from t union all select id from hidden.child"), [
          "1",
          "2",
          "2",
        ]);
      }
    }
  });

  await t.step(
    "it is found beside a key to the table itself, and named after the advised grant",
    async () => {
      await reset(
        `${selfKey}; create table hidden.child (id int, foreign key (id) references own.t (id));
      insert into hidden.child values (1)`,
      );
      await assert.rejects(write(), /may not read has a foreign key/);
      await run("grant select on hidden.child to loader");
      await assert.rejects(write(), /table hidden.child has rows/);
      await run("revoke select on hidden.child from loader");
    },
  );

  await t.step(
    "a key that the server cannot show gets a warning, whose remedy finds it",
    async () => {
      await reset(`update t set up = 1;
      alter table t modify up int not null default 7, add foreign key (up) references t (id);
      create table hidden.child (id int, foreign key (id) references own.t (id));
      insert into hidden.child values (1)`);
      assert.match(
        String(await write()),
        /can lack their parent now; `grant references on \*\.\*`/,
      );
      await run("grant references on *.* to loader");
      await assert.rejects(write(), /child/);
      await run("revoke references on *.* from loader");
      await reset(ownKey);
      assert.deepEqual(await write(), []);
    },
  );

  await t.step("a role with only its own database replaces tables", async () => {
    const audit =
      "create table other (id int); create trigger x after delete on t for each row insert into other values (1)";
    const child =
      "create table other (id int, foreign key (id) references t (id) on delete cascade)";
    for (
      const setup of [
        "do 1",
        ownKey,
        child,
        selfKey,
        `${ownKey}; ${audit}`,
        "alter table t partition by hash (id) partitions 2",
      ]
    ) {
      await reset(setup);
      await write();
      assert.deepEqual(await run("select id from t order by 1"), ["7", "8"], setup);
    }
  });

  await t.step(
    "a trigger that deletes elsewhere is refused, and new columns are dropped",
    async () => {
      await reset(`create table other as select 1 as id;
      create trigger x after delete on t for each row delete from other`);
      await assert.rejects(write({ added: 1 }), /deletes rows of another table/);
      assert.deepEqual(await run("select * from t, other"), ["1,,1"]);
    },
  );

  await t.step("a trigger fills a column that is not null", async () => {
    await reset(`alter table t add code char(2) not null, drop primary key, add primary key (code);
      create trigger x before insert on t for each row set new.code = concat('c', new.id)`);
    await write();
    assert.deepEqual(await run("select code from t order by 1"), ["c7", "c8"]);
  });
}
