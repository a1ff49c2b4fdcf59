// What `copy --sync` does between any two servers.

import assert from "node:assert/strict";
import { copy } from "../../support/jobs.ts";
import { numbers, type Open, openPair } from "./pair.ts";

export async function testSync(t: Deno.TestContext, from: Open, to: Open): Promise<void> {
  await testChanges(t, from, to);
  await testSchemas(t, from, to);
  await testConversions(t, from, to);
}

export async function testChanges(t: Deno.TestContext, from: Open, to: Open): Promise<void> {
  await t.step(
    "only the rows that differ are written, also after edits of the target",
    async () => {
      await using pair = await openPair(from, to);
      const { source, target, sync } = pair;
      await source.run(`
      create table a (id bigint primary key, note varchar(20), total decimal(8,2), ratio double precision, doc json, day date, is_on boolean);
      insert into a select n, concat('n', n), n / 4.0, n / 3.0, '{"a": [1]}', '2026-01-01', true from ${
        numbers(3)
      };
      create table b (region varchar(9), code varchar(9), note text, primary key (region, code));
      insert into b select 'it''s', concat('c', n), null from ${numbers(2)};
      create table c (note text); insert into c values ('x'), ('x'); create table d (id int primary key)`);
      const first = ["a: new, 1000 rows", "b: new, 100 rows", "c: new, 2 rows", "d: new, 0 rows"];
      assert.deepEqual((await sync()).lines, first);
      const again = await sync();
      assert.deepEqual([again.lines, again.err], [["4 tables are equal"], ""]);

      await source.run(`
      update a set note = null where id = 1; update a set ratio = 0.5 where id = 2; delete from a where id in (3, 999);
      insert into a (id) values (5000); update b set code = 'C7' where code = 'c7'; insert into c values ('x')`);
      await target.run(`
      update a set total = 0 where id = 4; delete from a where id = 5; insert into a (id) values (-1);
      update b set note = '' where code = 'c8'`);
      const lines = [
        "a: 2 added, 3 changed, 3 deleted",
        "b: 1 added, 1 changed, 1 deleted",
        "c: replaced, 3 rows",
        "1 other table is equal",
      ];
      const planned = lines.with(2, "c: replaced, 3 rows, deletes 2 old rows");
      assert.deepEqual((await sync(0, "--dry-run")).lines, planned);
      const second = await sync();
      assert.deepEqual(second.lines, lines);
      assert.match(second.out, /copy: 10 accepted: 10 delivered/);
      await pair.assertEqual("select id, note, total from a", "select * from b", "select * from c");
      assert.deepEqual((await sync()).lines, ["4 tables are equal"]);
    },
  );
}

async function testConversions(t: Deno.TestContext, from: Open, to: Open): Promise<void> {
  await t.step(
    "a column changes values only with a conversion, which the comparison expects",
    async () => {
      await using pair = await openPair(from, to);
      const { source, target, sync } = pair;
      await source.run(
        `create table t (id int primary key, p decimal(9,4), f decimal(30,20), zip text);
      insert into t values (1, 1.2345, 0.12345678901234567891, '01067'), (2, 2.5, 0.5, '10115')`,
      );
      await target.run(
        "create table t (id int primary key, p decimal(9,2), f double precision, zip int)",
      );
      assert.match((await sync(3)).err, /field "p": "?1.2345.* --convert t.p=round/);
      assert.deepEqual(await target.run("select * from t"), []);
      const flags = ["--convert", "*.*=round", "--convert", "t.zip=number"];
      await sync(0, ...flags);
      assert.deepEqual(await target.run("select p, zip from t order by id"), [
        "1.23,1067",
        "2.50,10115",
      ]);
      assert.deepEqual((await sync(0, ...flags)).lines, ["1 table is equal"]);
      await target.run("update t set p = 1.24 where id = 1");
      assert.notDeepEqual((await sync(0, ...flags)).lines, ["1 table is equal"]);
    },
  );
}

async function testSchemas(t: Deno.TestContext, from: Open, to: Open): Promise<void> {
  await t.step(
    "a created table follows columns, types and key, and keeps views and indexes",
    async () => {
      await using pair = await openPair(from, to);
      const { source, target, sync } = pair;
      await source.run(`
      create table o (id int primary key, v text, kept int, old int); insert into o values (1, 'nine', 7, 1);
      create table e (id int primary key); create table gone (id int)`);
      await sync();
      await target.run("create index by_kept on o (kept); create view shown as select kept from o");
      await source.run(`
      drop table o; create table o (code varchar(9) primary key, v int, kept int, added date);
      insert into o values ('a', 9, 8, null), ('b', 10, 8, null); alter table e add z int; drop table gone`);
      assert.match((await sync()).err, /no table of the source fills gone in the target/);
      assert.deepEqual(await target.run("select code, v from o order by v"), ["a,9", "b,10"]);
      assert.deepEqual(await target.run("select * from shown"), ["8", "8"]);
      await target.run("select z from e; select added from o; drop table gone");
      await assert.rejects(target.run("select old from o"));
      await assert.rejects(target.run("insert into o (code) values ('a')"));
      const again = await sync();
      assert.deepEqual([again.lines, again.err], [["2 tables are equal"], ""]);

      await source.run("alter table o drop column kept; insert into e values (1, 1)");
      const refused = await sync(1);
      assert.deepEqual(refused.lines, ["e: 1 added, 0 changed, 0 deleted", "o: failed"]);
      assert.match(
        refused.err,
        /"kept" of table o is gone from the source, but index by_kept, view shown use/,
      );
      assert.deepEqual(await target.run("select * from shown"), ["8", "8"]);
    },
  );

  await t.step(
    "foreign keys and unique values hold, and a refused row stops only its table",
    async () => {
      await using pair = await openPair(from, to);
      const { source, target, sync } = pair;
      const schema = (unique: string) => `
      create table users (id int primary key, mail varchar(9) ${unique});
      create table posts (id int primary key, author int, foreign key (author) references users (id) on delete cascade);
      create table tags (id int primary key, name varchar(9) ${unique})`;
      await target.run(`${schema("unique")};
      create table notes (author int, foreign key (author) references users (id) on delete cascade)`);
      await source.run(
        `${schema("")}; insert into users select n, concat('u', n) from ${numbers(1)};
      insert into posts select id, id from users; insert into tags select * from users`,
      );
      await sync();
      await target.run("insert into notes values (1)");
      await source.run(`update users set mail = concat('u', 3 - id) where id in (1, 2);
      delete from users where id = 3; insert into users values (30, 'u3'); insert into posts values (30, 30);
      update tags set name = 'u1' where id = 2`);
      for (const lines of [["posts: 1 added, 0 changed, 1 deleted"], ["tags: failed, 1 dead"]]) {
        const ended = await sync(3);
        assert.deepEqual(ended.lines.slice(0, 1), lines);
        assert.match(ended.err, /table tags is left as it was, since 1 of its rows is refused/);
      }
      await pair.assertEqual("select * from users", "select * from posts");
      assert.deepEqual(await target.run("select name from tags where id = 2"), ["u2"]);
      assert.deepEqual(await target.run("select * from notes"), ["1"]);

      await source.run("delete from users where id = 1; delete from tags where id = 2");
      assert.match((await sync(1)).err, /table (\w+\.)?notes refers to \(1\)/);
      await pair.assertEqual("select * from tags");
      assert.deepEqual(await target.run("select count(*) from posts"), ["10"]);
    },
  );

  await t.step(
    "a table of someone else keeps its definition, and each difference is named",
    async () => {
      await using pair = await openPair(from, to);
      const { source, target, sync } = pair;
      await source.run(
        `create table a (id int primary key, v int, w int); insert into a values (1, 1, 1);
      create table b (id int primary key, v int); insert into b values (1, 9)`,
      );
      await target.run(
        "create table a (id int primary key, v int); create table b (id int, v text, own int)",
      );
      const { err, lines } = await sync(1);
      assert.deepEqual(lines, ["a: failed", "b: replaced, 1 row"]);
      assert.match(err, /table a lacks columns of the source.*`alter table .a. add column .w. int/);
      assert.match(err, /column "v" of table b is text, but the source's type is int/);
      assert.match(err, /table b lacks the key of its source/);
      assert.match(err, /table b has "own", which the source lacks/);
      await assert.rejects(target.run("select w from a"));
      assert.equal(
        (await sync(0, "--exclude-column", "a.w")).lines[0],
        "a: 1 added, 0 changed, 0 deleted",
      );
    },
  );

  await t.step("--replace gives a created table new types, a new key and new columns", async () => {
    await using pair = await openPair(from, to);
    const { source, target, folder } = pair;
    const replace = async () => {
      const { code, err } = await copy(folder, [source.location, target.location, "--replace"]);
      assert.equal(code, 0, err);
    };
    await source.run(
      "create table o (id int primary key, v text); insert into o values (1, 'x'); create table e (id int)",
    );
    await replace();
    await source.run(`drop table o; create table o (o_id int primary key, v int);
      insert into o values (1, 10), (2, 9); alter table e add z int`);
    await replace();
    assert.deepEqual(await target.run("select o_id, id from o order by v"), ["2,", "1,"]);
    await target.run("select z from e");
  });
}
