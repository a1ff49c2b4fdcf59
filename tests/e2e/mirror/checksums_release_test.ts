// `verify` between two kinds of database: the servers' sums agree for equal rows, and show every planted difference.

import assert from "node:assert/strict";
import { MysqlMirror } from "../../support/mysql/mirror.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { withMirrors } from "../../support/postgres/mirror.ts";
import { waitForEndOfRead } from "./cases.ts";

type Column = readonly [source: string, target: string, value: string, planted: string];

const UUID = "0123ABCD".repeat(4);
const HASHED: readonly Column[] = [
  ["int(6) zerofill", "bigint", "10", "1"],
  ["bigint unsigned", "numeric", "18446744073709551615", "18446744073709551614"],
  ["decimal(9,3)", "numeric(12,5)", "100", "1"],
  ["decimal(9,3) zerofill", "numeric", "0.5", "0.5001"],
  ["tinyint(1)", "boolean", "1", "false"],
  ["bit(9)", "int", "300", "301"],
  ["year", "smallint", "2020", "20"],
  ["varchar(9)", "text", "'é😀,a'", "'é😀,A'"],
  ["varchar(9) character set latin1", "varchar(9)", "'ü '", "'ü'"],
  ["text", "text", "'null'", "null"],
  ["text", "text", "null", "''"],
  ["char(5)", "char(7)", "'ab'", "' ab'"],
  ["enum('a', 'b')", "text", "'b'", "'2'"],
  ["char(32)", "uuid", `'${UUID}'`, "gen_random_uuid()"],
  ["binary(16)", "uuid", `x'${UUID}'`, "gen_random_uuid()"],
  ["blob", "bytea", "x'00ff'", "'\\x00'"],
  ["date", "date", "'0987-01-10'", "'0987-01-10 BC'"],
  ["time(3)", "time", "'10:00:00'", "'10:00:00.000001'"],
  ["datetime(6)", "timestamp", "'2020-01-02 03:04:50.12'", "'2020-01-02 03:04:50'"],
  ["datetime", "timestamptz", "null", "'infinity'"],
  ["timestamp(2) null", "timestamptz", "'2020-01-02 03:04:00'", "'2020-01-02 03:04:00+01'"],
  ["bigint", "interval", "90000000", "'90.000001 s'"],
];
const STREAMED: readonly Column[] = [
  ["int", "text", "42", "'042'"],
  ["double", "float8", "0.1", "0.10000000000000002"],
  ["json", "jsonb", `'{"b": 1.0, "a": [2]}'`, `'{"b": 1, "a": ["2"]}'`],
];
const CONVERT = { "binary(16)": "uuid", bigint: "microseconds" };

/** The two servers sort these text keys in different orders. */
const KEYS = {
  int: { sql: "n", of: (n: number) => n },
  "varchar(9)": {
    sql: "concat(if(n % 2, 'B', 'a'), n)",
    of: (n: number) => `${n % 2 ? "B" : "a"}${n}`,
  },
};

function selectNumbers(count: number): string {
  return `(with recursive d (i) as (select 0 union all select i + 1 from d where i < 299)
    select 300 * a.i + b.i as n from d a, d b having n < ${count}) numbers`;
}

/** Returns the verdict, and the bytes that the source has sent for it. */
async function verify(
  m: MysqlMirror,
): Promise<{ rows: number; found: string[]; sentBytes: number }> {
  const readSent = async () =>
    Number((await m.from("show global status like 'Bytes_sent'"))[0]?.split(",")[1]);
  const before = await readSent();
  const { tables: [{ rows, problem, differences }] } = await m.post("verify");
  assert.equal(problem, "");
  const found = differences.map((it: Record<string, string>) =>
    `${it.kind} ${JSON.parse(it.key!).id}`
  );
  return { rows, found: found.sort(), sentBytes: await readSent() - before };
}

async function testPlanted(
  m: MysqlMirror,
  keyType: keyof typeof KEYS,
  columns: readonly Column[],
  count: number,
): Promise<void> {
  const key = KEYS[keyType];
  const create = (side: 0 | 1) =>
    `create table t (id ${keyType} primary key, ${columns.map((it, i) => `c${i} ${it[side]}`)})`;
  const values = columns.map((it) => it[2]);
  await m.from(
    `${create(0)}; insert into t select ${key.sql}, ${values} from ${selectNumbers(count)}`,
  );
  await m.to(create(1));
  await m.apply({}, { create: false, convert: CONVERT });
  await m.equal("select count(*) from t");
  await waitForEndOfRead(m);
  const equal = await verify(m);
  assert.deepEqual([equal.rows, equal.found], [count, []]);
  const bytesPerRow = columns.some((it) => STREAMED.includes(it)) ? 100 : 1;
  assert(
    equal.sentBytes < 100_000 + bytesPerRow * count,
    `rows were read: ${equal.sentBytes} bytes`,
  );

  const planted = columns.map((_, i) => key.of(count - 1 - 50 * i));
  for (const [i, id] of planted.entries()) {
    await m.to(`update t set c${i} = ${columns[i]?.[3]} where id = '${id}'`);
  }
  await m.to(`update t set id = '${key.of(-1)}' where id = '${key.of(999)}';
    insert into t (id) values ('${key.of(count)}')`);
  const wanted = [
    ...planted.map((id) => `changed ${id}`),
    `missing ${key.of(999)}`,
    `extra ${key.of(-1)}`,
    `extra ${key.of(count)}`,
  ];
  assert.deepEqual((await verify(m)).found, wanted.sort());
}

async function testPadding(m: MysqlMirror): Promise<void> {
  await m.from(
    "create table t (id char(5) primary key, v char(5)); insert into t values ('a', 'ab'), ('b', ''), ('c', 'c')",
  );
  await m.to("create table t (id char(5) primary key, v char(5))");
  await m.apply({}, { create: false });
  const equal = () =>
    m.equal("select id::text, v::text from t order by 1", "select * from t order by 1");
  await equal();
  await m.from("delete from t where id = 'c'; update t set v = 'x' where id = 'a'");
  await equal();
  assert.equal((await m.post("verify")).equal, true);
  await m.to("update t set v = 'y' where id = 'a'");
  const { tables: [{ differing, repaired }] } = await m.post("verify", { repair: true });
  assert.deepEqual([differing, repaired], [1, 1]);
  await equal();
}

async function testLookalikes(m: MysqlMirror): Promise<void> {
  await m.from(`create table t (id int primary key, j json, p decimal(19,4), d text, n text);
    insert into t (id, j) values (1, 'null'), (2, null);
    insert into t (id, p, d, n) values (3, 1000.2, '2020-01-02 00:00:00', 'x'), (4, 1.2345, null, null),
      (5, null, '2020-01-02 10:30:00', null), (6, null, null, repeat('x', 70))`);
  await m.to("create table t (id int primary key, j jsonb, p numeric(19,4), d text, n text)");
  await m.apply({}, { create: false });
  await m.equal("select count(*) from t");
  await waitForEndOfRead(m);
  await m.to("update t set j = case id when 2 then 'null'::jsonb end");
  assert.deepEqual((await verify(m)).found, ["changed 1", "changed 2"]);
  await m.post("verify", { repair: true });
  assert.deepEqual((await verify(m)).found, []);
  // The sink would refuse to cut these values.
  await m.to(
    "alter table t alter p type money, alter d type date using d::date, alter n type name",
  );
  assert.deepEqual((await verify(m)).found, ["changed 4", "changed 5", "changed 6"]);
}

testWithMysql(
  "verify compares by the sums of both servers",
  (t, server) =>
    withMirrors("installed", async (mirrors) => {
      let count = 0;
      const step = (name: string, body: (m: MysqlMirror) => Promise<void>) =>
        t.step(name, async () => {
          await using m = await MysqlMirror.create(
            mirrors,
            server,
            `m${count++}`,
            "mysql",
            "postgres",
          );
          await body(m);
        });
      await step("the two nulls differ, as do values that a column has cut", testLookalikes);
      for (const key of ["int", "varchar(9)"] as const) {
        await step(`${key}: hashed columns`, (m) => testPlanted(m, key, HASHED, 2_500));
        await step(
          `${key}: streamed columns`,
          (m) => testPlanted(m, key, [...HASHED, ...STREAMED], 2_500),
        );
        await step(
          `${key}: several ranges`,
          (m) => testPlanted(m, key, HASHED.slice(0, 3), 50_050),
        );
      }
      await t.step("the padding of char(n) is neither a dead letter nor a difference", async () => {
        await using m = await MysqlMirror.create(mirrors, server, "padded", "postgres", "mysql");
        await testPadding(m);
      });
    }),
);
