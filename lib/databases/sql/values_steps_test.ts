/** What all SQL sinks do with a value that its column does not have exactly. */
import assert from "node:assert/strict";
import { systemClock } from "../../base/system.ts";
import {
  call,
  recordWithLiterals,
  testContext,
  typedRecord,
  withSink,
} from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import type { SinkKind } from "../../steps/step.ts";

export type ValueSystem = {
  readonly kind: SinkKind;
  readonly options: object;
  readonly folder?: string;
  /** Returns the rows, each with its values joined by commas. */
  readonly run: (statement: string) => Promise<string[]>;
};

type Given = readonly [payload: string, types?: Record<string, string>];

export async function testValues(t: Deno.TestContext, system: ValueSystem): Promise<void> {
  const { kind, run, folder = "/nonexistent" } = system;
  const dialect = kind.name;
  /** Each list of records is one call. */
  const write = async (options: object, ...calls: (readonly Given[])[]) => {
    const status = new StageNotices(systemClock);
    const all = { ...system.options, table: "v", key: ["id"], ...options };
    const errors: string[] = [];
    await withSink(kind, all, testContext({ status, folder }), async (sink) => {
      for (const given of calls) {
        errors.push(...await call(sink, given.map((it) => typedRecord(...it))));
      }
    });
    return { errors: errors.filter((it) => it !== "done"), warnings: status.warnings };
  };
  const reset = async (columns?: string) => {
    await run("drop table if exists v");
    if (columns !== undefined) await run(`create table v (${columns})`);
  };
  const column = (name: string) =>
    run(
      `select ${
        dialect === "mysql" ? `concat(${name})` : `cast(${name} as text)`
      } from v order by id`,
    );
  const NONE = { errors: [], warnings: [] };

  await t.step("a created column is widened, in one call or in a later one", async () => {
    const first: Given = [
      '{"id":1,"p":1.25,"f":0.5,"n":1,"d":"2026-03-01"}',
      { id: "int32", p: "decimal(9,2)", f: "float", n: "int32", d: "date" },
    ];
    const second: Given = [
      '{"id":2,"p":1.2345,"f":52.5200066123,"n":9007199254740993,"d":"2026-03-02T12:30:00"}',
      { id: "int32", p: "decimal(12,4)", f: "double", n: "int64", d: "local_timestamp" },
    ];
    const untyped: Given = ['{"id":3,"p":0.123456789,"f":1,"n":123456789012345678901234.5}'];
    for (const calls of [[[first], [second], [untyped]], [[first, second, untyped]]]) {
      await reset();
      const { errors, warnings } = await write({ create: true }, ...calls);
      assert.deepEqual(errors, []);
      const expected = {
        mysql: /^column "f" .* widened to double/,
        postgres: /^$/,
        sqlite: /^1 value was stored as text in column "n"/,
      };
      assert.match(warnings.join(), expected[dialect as keyof typeof expected]);
      const digits = async (name: string) =>
        (await column(name)).map((it) => it.replace(/(\.\d*?)0*$/, "$1").replace(/\.$/, ""));
      assert.deepEqual(await digits("p"), ["1.25", "1.2345", "0.123456789"]);
      assert.deepEqual(await digits("f"), ["0.5", "52.5200066123", "1"]);
      assert.deepEqual(await digits("n"), ["1", "9007199254740993", "123456789012345678901234.5"]);
      assert.match((await column("d")).join(), /^2026-03-01.*,2026-03-02.12:30:00/);
    }
  });

  await t.step("a column of nanoseconds is a timestamp until a value has them", async () => {
    await reset();
    const at = (id: number, time: string): Given => [
      `{"id":${id},"at":"2026-03-01T12:00:00.${time}Z"}`,
      { id: "int32", at: "timestamp(9)" },
    ];
    assert.deepEqual(await write({ create: true }, [at(1, "5")]), NONE);
    if (dialect !== "sqlite") assert.match((await column("at")).join(), /^2026-03-01 12:00:00.5/);
    const { warnings, ...rest } = await write({ create: true }, [at(2, "123456789")]);
    assert.deepEqual({ ...NONE, ...rest }, NONE);
    assert.match(
      `${warnings}`,
      dialect === "sqlite" ? /^$/ : /^column "at" of table v became text for/,
    );
    assert.match((await column("at")).join(), /12:00:00.5.*,2026-03-01T12:00:00.123456789Z$/);
  });

  await t.step("known types make a table also for rows with only nulls", async () => {
    await reset();
    assert.deepEqual(
      await write({ create: true, key: [] }, [['{"id":null}', { id: "int32" }]]),
      NONE,
    );
    assert.deepEqual(await run("select count(*) from v"), ["1"]);
  });

  await t.step(
    "a column of the user's is never altered, and changes no value in silence",
    async () => {
      await reset(
        `id int primary key, p ${dialect === "sqlite" ? "real" : "decimal(9,2)"}, zip int`,
      );
      const long = dialect === "sqlite" ? "1.23900000000000000001" : "1.239";
      const rows = [long, "2.5", long].map((
        p,
        id,
      ): Given => [`{"id":${id},"p":${p},"zip":"01067"}`]);
      const { errors, warnings } = await write({ create: true }, rows.slice(0, 2), rows.slice(2));
      const codes = dialect === "mysql" ? "1 value was" : "3 values were";
      assert.match(
        warnings.at(-1) ?? "",
        new RegExp(`^${codes} stored without a leading 0 .* "zip"`),
      );
      if (dialect === "mysql") return assert.match(errors.join(), /^field "p": 1.239 .*,field "p"/);
      assert.deepEqual(errors, []);
      assert.match(
        warnings[0] ?? "",
        /^2 values were rounded to .* column "p" of table v, such as 1.239/,
      );
      assert.equal((await column("p"))[0], dialect === "sqlite" ? "1.239" : "1.24");
    },
  );

  await t.step("a code is no value of a created column of numbers", async () => {
    await reset();
    const { errors } = await write({ create: true }, [
      ['{"id":1,"zip":10115}', { id: "int32", zip: "int32" }],
      ['{"id":2,"zip":"01067"}', { id: "int32", zip: "string" }],
    ]);
    assert.match(errors.join(), /^field "zip": "01067" would lose its first character/);
  });

  await t.step("an empty cell is null unless its column is text, and is no key", async () => {
    await reset("id int primary key, n int, d date, f double precision, s varchar(9)");
    const { errors } = await write({}, [
      ['{"id":"1","n":"","d":"","f":"","s":""}'],
      ['{"id":"","n":"1"}'],
    ]);
    assert.match(errors.join(), /^field "id": "" is empty, but its column is in the key$/);
    assert.deepEqual(
      await run("select id from v where coalesce(n, f) is null and d is null and s = ''"),
      ["1"],
    );
    await reset("id varchar(9) primary key");
    const { warnings } = await write({}, [['{"id":""}'], ['{"id":""}']]);
    assert.match(
      warnings.join(),
      /^2 values were empty in column "id" of table v, .* in the key/,
    );
  });

  await t.step("an empty cell is null in a created column of numbers too", async () => {
    await reset();
    const { errors } = await write({ create: true }, [['{"id":1,"n":5}']], [['{"id":"2","n":""}'], [
      '{"id":"","n":"3"}',
    ]]);
    assert.match(errors.join(), /^field "id": "" is empty/);
    assert.deepEqual(await run("select count(*), count(n) from v"), ["2,1"]);
  });

  await t.step("a header in another letter case finds its columns", async () => {
    for (const options of [{}, { create: true, key: ["ID"] }, { key: [], deletes: true }]) {
      await reset("id int primary key, city varchar(9)");
      const rows = ["Bonn", "Köln"].map((city): Given => [`{"ID":"1","City":"${city}"}`]);
      assert.deepEqual(await write(options, rows), NONE);
      assert.deepEqual(await run("select * from v"), ["1,Köln"]);
    }
    await reset();
    assert.deepEqual(await write({ create: true }, [['{"ID":"a"}']], [['{"Id":"a"}']]), NONE);
    assert.deepEqual(await run("select * from v"), ["a"]);
  });

  await t.step("a refusal names the field and its value", async () => {
    const isStrict = dialect === "sqlite";
    await reset();
    await run(
      isStrict
        ? "create table v (id integer primary key, s text, n int) strict"
        : "create table v (id int primary key, s varchar(3), n int, p decimal(3,1))",
    );
    const bad = isStrict
      ? [["n", '"abc"'], ["id", '"x"']]
      : [["n", '"abc"'], ["n", "3000000000"], ["p", "100"], ["s", '"long"']];
    const { errors } = await write(
      {},
      bad.map(([name = "", json = ""], id) => [
        JSON.stringify({ id, s: "abc", [name]: JSON.parse(json) }),
      ]),
    );
    assert.equal(errors.length, bad.length);
    bad.forEach(([name, json], i) =>
      assert.match(errors[i] ?? "", new RegExp(`field "${name}"(:| is) ${json}`))
    );
  });

  await t.step("JSON null, array bounds and -0 are stored, or counted", async () => {
    await reset();
    const status = new StageNotices(systemClock);
    const options = { ...system.options, table: "v", create: true };
    await withSink(kind, options, testContext({ status, folder }), async (sink) => {
      assert.deepEqual(await call(sink, [recordWithLiterals()]), ["done"]);
    });
    const changed = status.warnings.map((it) => /^1 value was .* column "(.)"/.exec(it)?.[1]);
    const isMariaDb = dialect === "mysql" && /MariaDB/.test((await run("select version()")).join());
    const lost = { postgres: "", mysql: isMariaDb ? "a,f" : "a", sqlite: "a,f,j" }[dialect];
    assert.equal(changed.sort().join(), lost);
    if (dialect !== "sqlite" && !isMariaDb) {
      assert.deepEqual(await run("select concat(f) from v"), ["-0"]);
    }
    if (dialect !== "sqlite") assert.deepEqual(await column("j"), ["null"]);
    if (dialect === "postgres") assert.deepEqual(await column("a"), ["[0:1]={1,2}"]);
  });

  if (dialect === "sqlite") return;
  await t.step("base64 without a type is not stored as its text in silence", async () => {
    await reset(`id int primary key, b ${dialect === "mysql" ? "blob" : "bytea"}`);
    const rows = ["AP8=", "word", "\\x00ff"].map((b, id): Given => [JSON.stringify({ id, b })]);
    assert.match(
      (await write({}, rows)).warnings.join(),
      /^1 value was stored as the bytes of their text in column "b" .*"AP8=".*base64.decode/,
    );
  });

  await t.step("a date with dots is a dead letter that names parse", async () => {
    await reset("id int primary key, d date");
    const { errors } = await write({}, [['{"id":1,"d":"04.03.2026"}'], [
      '{"id":2,"d":"13.03.2026"}',
    ]]);
    assert.deepEqual(errors.map((it) => /^field "d": "\d\d.03.2026" .*parse/.test(it)), [
      true,
      true,
    ]);
  });

  await t.step("text that is JSON does not become a JSON string in silence", async () => {
    await reset("id int primary key, j json");
    const rows = ['{"a": 1}', "[sic]"].map((j, id): Given => [JSON.stringify({ id, j })]);
    assert.match(
      (await write({}, rows)).warnings.join(),
      /^1 value was stored as JSON strings in column "j"/,
    );
  });

  if (dialect !== "postgres") return;
  await t.step("the server reads a date with slashes, and the sink warns", async () => {
    await reset("id int primary key, d date");
    const dates = ["03/04/2026", "12/25/2026", "2026-05-06T12:00:00"];
    const { warnings } = await write({}, dates.map((d, id) => [JSON.stringify({ id, d })]));
    assert.deepEqual(await column("d"), ["2026-03-04", "2026-12-25", "2026-05-06"]);
    assert.match(warnings[1] ?? "", /^1 value was read month first in column "d" .*"03\/04\/2026"/);
    assert.match(warnings[0] ?? "", /^1 value was rounded to date in column "d"/);
  });

  await t.step("a domain, an array, an interval and a length do not round in silence", async () => {
    await run("create domain price as numeric(9,2)");
    await reset(
      'id int primary key, a price, b numeric(3,1)[], c interval(0), d varchar(2), e money, f "char", g time',
    );
    const { warnings } = await write({}, [[
      '{"id":1,"a":1.239,"b":[1.25],"c":"00:00:01.5","d":"ab ","e":"1.239","f":"abc","g":"2026-03-01 12:00"}',
    ]]);
    assert.deepEqual(warnings.map((it) => /^1 value was .* column "(.)"/.exec(it)?.[1]), [
      ..."abcdefg",
    ]);
  });

  await t.step("a created interval does not become a time of day", async () => {
    await reset("id int primary key, c interval(0)");
    await run("comment on column v.c is 'Created for the field c'");
    const { warnings } = await write({ create: true }, [['{"id":1,"c":"00:00:01.5"}']]);
    assert.match(warnings.join(), /^1 value was rounded to interval\(0\)/);
  });

  await t.step(
    "a column whose comment is removed keeps its type, also while the sink runs",
    async () => {
      await reset();
      await withSink(
        kind,
        { ...system.options, table: "v", create: true },
        testContext(),
        async (sink) => {
          await call(sink, [typedRecord('{"id":1,"p":1.25}', { id: "int32", p: "decimal(9,2)" })]);
          await run("comment on column v.p is null");
          await call(sink, [typedRecord('{"id":2,"p":1.2345}')]);
        },
      );
      assert.deepEqual(await column("p"), ["1.25", "1.23"]);
    },
  );

  await t.step("a column that a view uses goes on rounding, with warnings", async () => {
    await reset();
    await write({ create: true }, [['{"id":1,"p":1.25}', { id: "int32", p: "decimal(9,2)" }]]);
    await run("create view w as select p from v");
    const later: Given = ['{"id":2,"p":1.2345}'];
    const { errors, warnings } = await write({ create: true }, [later], [later]);
    assert.deepEqual(errors, []);
    assert.match(
      warnings.join("\n"),
      /^2 values were rounded.*\ncolumn "p" of table v cannot be widened to numeric: .*view/,
    );
    await run("drop view w");
  });
}
