// Moves a schema with the features of Sakila and WordPress from MySQL or MariaDB.

import assert from "node:assert/strict";
import { MysqlMirror } from "../../support/mysql/mirror.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import type { TestMirrors } from "../../support/postgres/mirror.ts";
import { assertHas, cutover, expectInTarget, isEnabled, refused, underWrites } from "./move.ts";

const LONG = "я".repeat(30);
const SCHEMA = `
  create table language (id tinyint unsigned auto_increment primary key, name char(20) not null,
    unique key name (name));
  create table film (id smallint unsigned auto_increment primary key, title varchar(30) not null, story text,
    language_id tinyint unsigned not null, price decimal(4,2) not null default 4.99, delta int default -1,
    rating enum('G', 'it''s', 'a,b)') not null, extras set('x', 'y'), flags bit(3) default b'101',
    gross decimal(6,2) as (price * 2) stored, label varchar(40) as (concat(title, '!')) virtual,
    third decimal(9,4) as (price / 3) stored, day date default (curdate()), data json not null,
    created datetime(6) not null default current_timestamp(6), since timestamp null default '2020-01-02 03:04:05',
    updated timestamp not null default current_timestamp on update current_timestamp,
    key name (title desc), key by_gross (gross), key by_story (story(10)), fulltext key words (story),
    constraint positive check (price > 0 and title <> 'it''s \\\\'),
    constraint spoken foreign key (language_id) references language (id) on update cascade);
  create table posts (ID bigint unsigned auto_increment primary key, slug varchar(200) not null default '',
    posted datetime not null default '0000-00-00 00:00:00', parent bigint unsigned, body longtext,
    hash varbinary(4) default 'ab', \`a"b\nc\` varchar(30) default 'x''); drop table film; -- \\\\\\n',
    unique key slug (slug(5)), key ${LONG}a (posted), key ${LONG}b (posted, slug(191)),
    foreign key (parent) references posts (ID));
  create table other (id int primary key);
  create view cheap as select * from film where price < 1;
  create trigger noted before insert on other for each row set new.id = new.id;
  create procedure nothing() select 1;
  insert into language (name) values ('English'), ('Deleted'); delete from language where id = 2;
  insert into film (title, language_id, data, updated) values ('one', 1, 'null', '2020-01-01'), ('two', 1, '{}', '2020-01-01');
  insert into posts (slug, posted) values ('first', now())`;

export async function testFromMysql(mirrors: TestMirrors, server: TestMysql): Promise<void> {
  await using mirror = await MysqlMirror.create(mirrors, server, "sakila", "mysql", "postgres");
  const isMariaDb = server.flavor === "MariaDB";
  await mirror.from(`set sql_mode = 'STRICT_ALL_TABLES', time_zone = '+00:00'; ${SCHEMA}`);
  await mirror.from(
    isMariaDb
      ? "create sequence tickets start with 40 nocache; alter table language add ticket int default nextval(tickets)"
      : "create unique index lowered on language ((lower(name)))",
  );
  await server.run(`create user mover; grant replication slave, replication client on *.* to mover;
    grant select, lock tables on sakila_from.* to mover`);
  const tables = ["language", "film", "posts"];
  await mirror.apply({
    tables,
    acceptUnlogged: ["cascades"],
    url: server.urlOf("sakila_from", "mover"),
  });
  const writes = (count: number) => `
    insert into film (title, language_id, data) values ('new ${count}', 1, '[]');
    delete from film where title = 'new ${count - 2}'`;
  await underWrites(mirror, writes, async () => {
    await cutover(mirror, "--prepare");
    await refused(mirror, /still written to: .*table sakila_from\.film/);
  });
  assert.match(
    await cutover(mirror, "--plan"),
    /any triggers of \w+: the user sees their names only with/,
  );
  await server.run("grant trigger, execute, event on sakila_from.* to mover");
  assertHas(await cutover(mirror, "--plan"), [
    /^-- {3}view sakila_from\.cheap$/m,
    /^-- {3}trigger sakila_from\.noted$/m,
    /^-- {3}procedure sakila_from\.nothing$/m,
    /table sakila_from\.other: the pipeline does not mirror it/,
    /fulltext index words of table sakila_from\.film/,
    /expression of column third .* is not translated/,
    /zero default and not null of column posted/,
    /sakila_from\.language has the collation \w+_ci in name, which ignores case.* unique index .*name/,
  ]);

  // The source accepts this parent, but only without its checks.
  await mirror.from(
    "set foreign_key_checks = 0; insert into posts (slug, posted, parent) values ('lost', now(), 99)",
  );
  await refused(
    mirror,
    /rows violate foreign key \w+ of table public\.posts: a row has {"parent": 99}/,
  );
  await mirror.from("delete from posts where parent = 99");

  await underWrites(
    mirror,
    (count) => `insert into other values (${count})`,
    () => cutover(mirror),
  );
  assert.equal(await isEnabled(mirror), false);
  const film = "insert into film (title, language_id, data";
  const [next] = await mirror.from(`${film}) values ('x', 1, '1'); select last_insert_id()`);
  const isRecent = "updated > now() - interval '1 hour'";
  await expectInTarget(mirror, [
    [
      `${film}) values ('x', 1, '1') returning id, price, delta, rating, flags, gross, label, day = current_date,
        created <= localtimestamp, ${isRecent}, since = '2020-01-02 03:04:05Z'`,
      `${next},4.99,-1,G,5,9.98,x!,true,true,true,true`,
    ],
    ["insert into language (name) values ('French') returning id", "3"],
    [
      `insert into posts default values returning "ID", slug, posted, encode(hash, 'escape'), "a""b\nc"`,
      "3,,,ab,x'); drop table film; -- \\\n",
    ],
    [`update film set title = title where id = 1 returning ${isRecent}`, "false"],
    [
      `update film set delta = 1, updated = '2021-01-01' where id = 2 returning ${isRecent}`,
      "false",
    ],
    [`update film set delta = 1 where id = 1 returning ${isRecent}, data::text`, "true,null"],
    [
      `${film}, rating, extras) values ('x', 1, '1', 'a,b)', 'x,y'), ('x', 1, '1', 'it''s', '')`,
      "",
    ],
    [
      `${film}, story) select 'x', 1, '1', string_agg(md5(i::text), '') from generate_series(1, 999) i`,
      "",
    ],
    ["select count(*) from pg_indexes where tablename = 'posts'", "5"],
    ["select count(*) from pg_indexes where tablename = 'film'", "5"],
    ["update language set id = 7 where id = 1; select distinct language_id from film", "7"],
    isMariaDb
      ? ["select ticket from language where name = 'French'", "41"]
      : ["insert into language (name) values ('FRENCH')", /"lowered"/],
    ["insert into language (name) values ('French')", /"(language_name|lowered)"/],
    ["insert into language (id, name) values (256, 'x')", /language_id_check/],
    ["insert into posts (slug) values ('first one')", /"slug"/],
    ["insert into posts (slug, parent) values ('child', 99)", /foreign key/],
    [`${film}) values (null, 7, '1')`, /not-null/],
    [`${film}) values (repeat('x', 31), 7, '1')`, /too long/],
    [`${film}) values ('x', 99, '1')`, /spoken/],
    [`${film}) values ('it''s \\', 7, '1')`, /positive/],
    [`${film}, rating) values ('x', 7, '1', 'X')`, /film_rating_check/],
    [`${film}, extras) values ('x', 7, '1', 'x,z')`, /film_extras_check/],
  ]);
  assert.match(await cutover(mirror, "--plan"), /^-- No statement is left/);
}

export async function testZeroDates(mirrors: TestMirrors, server: TestMysql): Promise<void> {
  await using mirror = await MysqlMirror.create(mirrors, server, "zero", "mysql", "postgres");
  await mirror.from(
    `set sql_mode = ''; create table t (id bigint unsigned auto_increment primary key,
    posted datetime not null default '0000-00-00 00:00:00', day date not null); insert into t values ()`,
  );
  await mirror.apply({ zeroDates: null });
  await cutover(mirror, "--prepare");
  {
    await using session = await server.connect("zero_from");
    await session.run("set sql_mode = ''; begin; insert into t values ()");
    await refused(
      mirror,
      /still written to: connection \d+ has uncommitted changes in database zero_from/,
    );
    await session.run("commit");
  }
  assert.match(
    await cutover(mirror),
    /not null of column day of table zero_from\.t: .* zero dates as null/,
  );
  await expectInTarget(mirror, [["insert into t default values returning *", "3,,"]]);
}

export async function testRareColumns(mirrors: TestMirrors, server: TestMysql): Promise<void> {
  await using m = await MysqlMirror.create(mirrors, server, "rare", "mysql", "postgres");
  await m.from(
    `create table t (id int primary key, q int, p int, small tinyint, s varchar(768), key (s),
      total bigint as (q * p + abs(q) * 2) stored, many tinyint as (q > 1) stored, check (q * p >= 0));
    create table g (a int, id int auto_increment, primary key (a, id)) engine = MyISAM;
    insert into g (a) values (1), (1), (2); insert into t (id, q, p) values (1, 100000, 100000)`,
  );
  await m.apply({ tables: undefined });
  await m.equal("select total from t");
  assertHas(await cutover(m, "--plan"), [/column id of table \S+ counts per group/, /2,704 bytes/]);
  await cutover(m, "--prepare");
  await m.from("xa start 'y'; insert into t (id) values (7); xa end 'y'; xa prepare 'y'");
  await refused(m, /an XA transaction is prepared/);
  await m.from("xa commit 'y'");
  await cutover(m);
  await expectInTarget(m, [
    ["insert into t (id, q, p) values (2, 200000, 200000) returning total, many", "40000400000,1"],
    ["insert into t (id, small) values (3, 300)", /t_small_check/],
    ["insert into g (a) values (2) returning id", "3"],
    ["select count(*) from t where id = 7", "1"],
  ]);
}
