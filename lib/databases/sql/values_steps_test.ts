/** What all SQL sinks do with a value that its column does not have exactly. */
import assert from "node:assert/strict";
import { systemClock } from "../../base/system.ts";
import { NO_SHAPE, QUOTIENTS } from "../../model/record/mod.ts";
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
      '{"id":1,"p":1.25,"f":52.520008,"n":1,"d":"2026-03-01"}',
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
      assert.deepEqual(warnings, []);
      const digits = async (name: string) =>
        (await column(name)).map((it) => it.replace(/(\.\d*?)0*$/, "$1").replace(/\.$/, ""));
      assert.deepEqual(await digits("p"), ["1.25", "1.2345", "0.123456789"]);
      assert.deepEqual(await digits("f"), ["52.520008", "52.5200066123", "1"]);
      assert.deepEqual(await digits("n"), ["1", "9007199254740993", "123456789012345678901234.5"]);
      assert.match((await column("d")).join(), /^2026-03-01.*,2026-03-02.12:30:00/);
    }
  });

  await t.step("a column of nanoseconds is a timestamp until a value has them", async () => {
    for (const types of [{ id: "int32", at: "timestamp(9)" }, undefined]) {
      await reset();
      const at = (id: number, fraction: string): Given => {
        const payload = `{"id":${id},"at":"2026-03-01T12:00:00${fraction}Z"}`;
        return types ? [payload, types] : [payload];
      };
      assert.deepEqual(await write({ create: true }, [at(0, ""), at(1, ".5")]), NONE);
      if (dialect !== "sqlite") assert.match((await column("at")).join(), /^2026-03-01 12:00:00/);
      assert.deepEqual(await write({ create: true }, [at(2, ".123456789")]), NONE);
      assert.deepEqual(
        await column("at"),
        ["", ".5", ".123456789"].map((it) => `2026-03-01T12:00:00${it}Z`),
      );
    }
  });

  await t.step("known types make a table also for rows with only nulls", async () => {
    await reset();
    assert.deepEqual(
      await write({ create: true, key: [] }, [['{"id":null}', { id: "int32" }]]),
      NONE,
    );
    assert.deepEqual(await run("select count(*) from v"), ["1"]);
  });

  await t.step("a column of the user's changes a value only with a conversion", async () => {
    const long = dialect === "sqlite" ? "1.23900000000000000001" : "1.239";
    await reset(`id int primary key, p ${dialect === "sqlite" ? "real" : "decimal(9,2)"}, zip int`);
    const rows: Given[] = [[`{"id":1,"p":${long}}`], ['{"id":2,"zip":"01067"}'], [
      '{"id":3,"p":2.25,"zip":"10115"}',
    ]];
    const { errors, warnings } = await write({ create: true }, rows);
    assert.deepEqual([errors.length, warnings], [2, []]);
    assert.match(errors[0] ?? "", /^field "p": 1.239.* `convert: { v.p: round }`$/);
    assert.match(errors[1] ?? "", /^field "zip": "01067" .* `parse: { zip: number }`$/);
    assert.deepEqual(await column("p"), ["2.25"]);
    assert.deepEqual(await write({ convert: { "v.p": "round", zip: "number" } }, rows), NONE);
    assert.equal((await column("p"))[0], dialect === "sqlite" ? "1.239" : "1.24");
    assert.equal((await column("zip"))[1], "1067");
  });

  await t.step("a key is never rounded", async () => {
    await reset(`id ${dialect === "sqlite" ? "real" : "decimal(9,2)"} primary key`);
    const rows: Given[] = [['{"id":1.25}'], ['{"id":1.25000000000000000001}']];
    const { errors } = await write({ convert: { "*.*": "round" } }, rows);
    assert.match(errors.join(), /^field "id": 1.25000000000000000001 (?!.*convert)/);
  });

  await t.step("a quotient becomes the nearest float, and no other number does", async () => {
    await reset("id int primary key, f double precision, g double precision, p decimal(9,2)");
    const third = `0.${"3".repeat(34)}`;
    const quotients = new Map([["f", ""], ["p", ""], ["q", ""], ["j.a", ""]]);
    const records = ["f", "g", "p", "q", "j"].map((name, id) =>
      typedRecord(`{"id":${id},"${name}":${name === "j" ? `{"a":${third}}` : third}}`)
    );
    for (const it of records) it.adoptShape({ ...NO_SHAPE, [QUOTIENTS]: quotients });
    const options = { ...system.options, table: "v", create: true };
    await withSink(kind, options, testContext({ folder }), async (sink) => {
      const results = (await call(sink, records)).map((it) => it.slice(0, 9));
      const ofDecimal = dialect === "sqlite" ? "done" : 'field "p"';
      assert.deepEqual(results, ["done", 'field "g"', ofDecimal, "done", "done"]);
    });
    assert.deepEqual(await run("select id from v where f = 0.3333333333333333"), ["0"]);
    assert.deepEqual(await run("select id from v where q between 0.33 and 0.34"), ["3"]);
  });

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
    assert.match((await write({}, [['{"id":""}']])).errors.join(), /is empty.* v.id: none/);
    assert.deepEqual(await write({ convert: { "v.id": "none" } }, [['{"id":""}']]), NONE);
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

  await t.step("JSON null is stored, and array bounds are stored or refused", async () => {
    await reset();
    const send = async (convert: object): Promise<string> => {
      const options = { ...system.options, table: "v", create: true, convert };
      let result = "";
      await withSink(kind, options, testContext({ folder }), async (sink) => {
        result = (await call(sink, [recordWithLiterals()])).join();
      });
      return result;
    };
    if (dialect !== "postgres") {
      assert.match(await send({}), /^field "a": \[0:1\]=\{1,2\} has bounds.* v.a: round/);
    }
    assert.equal(await send(dialect === "postgres" ? {} : { a: "round" }), "done");
    const isMariaDb = dialect === "mysql" && /MariaDB/.test((await run("select version()")).join());
    if (dialect !== "sqlite" && !isMariaDb) {
      assert.deepEqual(await run("select concat(f) from v"), ["-0"]);
    }
    assert.deepEqual(await column("j"), ["null"]);
    if (dialect === "postgres") assert.deepEqual(await column("a"), ["[0:1]={1,2}"]);
  });

  await t.step("an infinite float is stored, or a dead letter until `finite` is set", async () => {
    await reset();
    const rows: Given[] = [['{"id":1,"f":"Infinity"}', { id: "int32", f: "double" }]];
    const { errors } = await write({ create: true }, rows);
    if (dialect !== "mysql") {
      return assert.deepEqual(await run("select id from v where f > 1e308 and f / 2 > 1e308"), [
        "1",
      ]);
    }
    assert.match(errors.join(), /^field "f": "Infinity" .* v.f: finite }` to store null$/);
    assert.deepEqual(await write({ create: true, convert: { f: "finite" } }, rows), NONE);
    assert.deepEqual(await run("select id from v where f is null"), ["1"]);
  });

  if (dialect === "sqlite") {
    await t.step("a column with an unknown type makes no number of an id", async () => {
      await reset("id int primary key, u uuid");
      const { errors } = await write({}, [['{"id":1,"u":"12e3"}'], ['{"id":2,"u":"12"}']]);
      assert.match(errors.join(), /^field "u": "12e3" would become 12000; [^,]*$/);
    });
    return;
  }
  await t.step("text that can be base64 needs a conversion for bytes", async () => {
    await reset(`id int primary key, b ${dialect === "mysql" ? "blob" : "bytea"}`);
    const rows = ["AP8=", "a word", "\\x00ff"].map((b, id): Given => [JSON.stringify({ id, b })]);
    const { errors } = await write({}, rows);
    assert.equal(errors.length, 1);
    assert.match(errors.join(), /^field "b": "AP8=" .*base64.decode.* v.b: bytes/);
    assert.deepEqual(await write({ convert: { "v.b": "bytes" } }, rows.slice(0, 1)), NONE);
    assert.deepEqual(await run("select length(b) from v order by id"), ["4", "6", "2"]);
  });

  await t.step("a time keeps its digits, unless it may be rounded", async () => {
    const [timestamp, float] = dialect === "mysql"
      ? ["datetime", "float"]
      : ["timestamp(0)", "real"];
    const places = dialect === "mysql" ? "float(7,2)" : "numeric(7,2)";
    await reset(`id int primary key, d date, t ${timestamp}, f ${float}, n int, p ${places}`);
    const rows = [
      '"d":"2026-03-01 23:30:00"',
      '"t":"2026-12-31 23:59:59.7"',
      '"f":16777217',
      '"n":-2.5',
      '"p":1.245',
    ].map((field, id): Given => [`{"id":${id},${field}}`]);
    const { errors } = await write({}, rows);
    assert.deepEqual(errors.map((it) => /v\.(.): round/.exec(it)?.[1]), [..."dtfnp"]);
    assert.deepEqual(await write({ convert: { "*.*": "round" } }, rows), NONE);
    const isRounded = "d = '2026-03-01' or t = '2027-01-01' or f = 16777216 or n = -3 or p = 1.25";
    assert.deepEqual(await run(`select count(*) from v where ${isRounded}`), ["5"]);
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

  await t.step("text that is JSON needs a conversion for a JSON column", async () => {
    await reset("id int primary key, j json");
    const rows = ['{"a": 1}', "[sic]"].map((j, id): Given => [JSON.stringify({ id, j })]);
    assert.match((await write({}, rows)).errors.join(), /^field "j": .* is JSON in text; [^[]*$/);
    assert.deepEqual(await write({ convert: { j: "json_or_string" } }, rows), NONE);
    assert.deepEqual(await column("j"), ['{"a": 1}', '"[sic]"']);
  });

  if (dialect !== "postgres") return;
  await t.step("a date with slashes is a dead letter if it has two meanings", async () => {
    await reset("id int primary key, d date");
    const dates = ["03/04/2026", "12/25/2026"];
    const { errors } = await write({}, dates.map((d, id) => [JSON.stringify({ id, d })]));
    assert.deepEqual(await column("d"), ["2026-12-25"]);
    assert.match(errors.join(), /^field "d": "03\/04\/2026" would be read month first.*parse/);
  });

  await t.step("no other type of PostgreSQL rounds, cuts or guesses", async () => {
    await run("create domain price as numeric(9,2)");
    await run("create type amount as (n numeric(5,2), at timestamp(0))");
    const cases = [
      ["price", "1.239", "1.23"],
      ["numeric(3,1)[]", "[1.25]", "[1.5]"],
      ["interval(0)", '"00:00:01.5"', '"00:00:01"'],
      ["numeric(5,-2)", "1234", "1200"],
      ["amount", '"(1.005,\\"2026-01-01 10:00:00\\")"', '"(1.01,\\"2026-01-01 10:00:00\\")"'],
      ["amount", '{"n":1,"at":"2026-01-01 10:00:00.7"}', '{"n":1}'],
      ["tsrange", '"[2026-03-01 12:00+02,)"', '"[2026-03-01 12:00+00,2026-03-02)"'],
      ["interval", "1500", '"1500 s"'],
      ["interval hour to minute", '"01:02:03"', '"01:02:00"'],
      ["interval day", '"1 day 2 hours"', '"1 year 2 days"'],
      ["interval year", '"1 year 2 mons"', '"2 years"'],
      ["varchar(2)", '"ab "', '"ab"'],
      ["money", '"1.239"', "1.23"],
      ["money", '"$1,000.239"', '"$1,000.23"'],
      ['"char"', '"é"', '"a"'],
      ["name", `"${"é".repeat(32)}"`, `"${"e".repeat(63)}"`],
      ["time", '"2026-03-01 12:00"', '"24:00:00"'],
      ["tsrange", '"[2026-03-01 12:00:00.1234567,)"', '"[2026-03-01 12:00:00.123456,)"'],
      ["daterange", '"[2026-03-01 12:00,)"', '"[2026-03-01 00:00:00,)"'],
    ];
    await reset(`id int primary key, ${cases.map(([type], i) => `c${i} ${type}`)}`);
    const rowsOf = (at: number) => cases.map((it, i): Given => [`{"id":${i},"c${i}":${it[at]}}`]);
    const { errors } = await write({}, rowsOf(1));
    assert.deepEqual(errors.map((it) => it.split('"')[1]), cases.map((_, i) => `c${i}`));
    assert.deepEqual(await write({}, rowsOf(2)), NONE);
  });

  await t.step("a created interval does not become a time of day", async () => {
    await reset("id int primary key, c interval(0)");
    await run("comment on column v.c is 'Created for the field c'");
    const { errors } = await write({ create: true }, [['{"id":1,"c":"00:00:01.5"}']]);
    assert.match(errors.join(), /would be rounded to interval\(0\)/);
  });

  await t.step("a created time becomes an interval for more than a day", async () => {
    await reset();
    const times = ["12:00:00", "838:59:59", "-00:00:01"];
    const rows = times.map((
      c,
      id,
    ): Given => [JSON.stringify({ id, c }), { id: "int32", c: "time" }]);
    assert.deepEqual(await write({ create: true }, rows.slice(0, 1), rows.slice(1)), NONE);
    assert.deepEqual(await run("select extract(epoch from c)::int from v order by id"), [
      "43200",
      "3020399",
      "-1",
    ]);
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
      assert.deepEqual(await column("p"), ["1.25"]);
    },
  );

  await t.step("a column that a view uses refuses what it would round", async () => {
    await reset();
    await write({ create: true }, [['{"id":1,"p":1.25}', { id: "int32", p: "decimal(9,2)" }]]);
    await run("create view w as select p from v");
    const later: Given = ['{"id":2,"p":1.2345}'];
    const { errors, warnings } = await write({ create: true }, [later], [later]);
    assert.equal(errors.filter((it) => /would be rounded/.test(it)).length, 2);
    assert.match(warnings.join(), /^column "p" of table v cannot be widened to numeric: .*view/);
    await run("drop view w");
  });
}
