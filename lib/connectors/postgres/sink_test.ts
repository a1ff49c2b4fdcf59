import assert from "node:assert/strict";
import postgres from "postgres";
import { type PostgresKind, TestPostgres } from "../../../tests/support/postgres/start.ts";
import { call, record, testContext, withSink } from "../../steps/fixtures_test.ts";
import { validateOptions } from "../../steps/options/parse_options.ts";
import { findFailureKind } from "../../steps/step.ts";
import { POSTGRES_SINK } from "./sink.ts";
import type { OpenStep } from "../../engine/catalog/open_step.ts";

type Select = (statement: string) => Promise<unknown[]>;

const KIND: PostgresKind = "pglite";

Deno.test("the postgres sink", async (test) => {
  await using server = await TestPostgres.start(KIND);
  const env = { DATABASE_URL: server.url };
  const write = async (options: object, body: (sink: OpenStep) => Promise<void>) => {
    const all = { url: { env: "DATABASE_URL" }, connections: 1, ...options };
    await withSink(POSTGRES_SINK, all, testContext({ env }), body);
  };
  /** PGlite takes one connection at a time, so this works between the uses of a sink. */
  const select: Select = async (statement) => {
    const sql = postgres(server.url, { max: 1, fetch_types: false });
    try {
      return [...await sql.unsafe(statement)].map((row) => Object.values(row));
    } finally {
      await sql.end();
    }
  };

  await test.step("many rows need no COPY, which PGlite lacks", async () => {
    await write({ table: "many", create: true }, async (sink) => {
      await call(sink, Array.from({ length: 100 }, (_, id) => record({ id })));
    });
    assert.deepEqual(await select("select count(*)::int from many"), [[100]]);
  });

  await test.step("creates the table, and columns that come later", async () => {
    await write({ table: "orders", key: ["id"], create: true }, async (sink) => {
      const first = { id: 1, note: null, paid: true, at: "2026-12-17T10:00:00+01:00", items: [1] };
      assert.deepEqual(await call(sink, [record(first), record({ id: 2, 'a"b': "x" })]), [
        "done",
        "done",
      ]);
      assert.deepEqual(await call(sink, [record({ id: 3, note: "later" })]), ["done"]);
    });
    assert.deepEqual(
      await select(
        "select column_name, data_type from information_schema.columns where table_name = 'orders'",
      ),
      [
        ["id", "numeric"],
        ["paid", "boolean"],
        ["at", "timestamp with time zone"],
        ["items", "jsonb"],
        ['a"b', "text"],
        ["note", "text"],
      ],
    );
    assert.deepEqual(
      await select("select id::text, at::text, items::text, note from orders order by id"),
      [["1", "2026-12-17 09:00:00+00", "[1]", null], ["2", null, null, null], [
        "3",
        null,
        null,
        "later",
      ]],
    );
  });

  await test.step("updates by key, so that a repeat changes nothing", async () => {
    const records = [
      record({ id: 1, a: 1, b: 1 }),
      record({ id: 2, a: 1 }),
      record({ id: 1, a: 2 }),
      record('{"id": 1.0, "b": 12345678901234567890.123456789}'),
    ];
    await write({ table: "upserts", key: ["id"], create: true }, async (sink) => {
      for (let i = 0; i < 2; i++) {
        assert.deepEqual(await call(sink, records), ["done", "done", "done", "done"]);
      }
    });
    assert.deepEqual(await select("select id::text, a::text, b::text from upserts order by id"), [
      ["1", "2", "12345678901234567890.123456789"],
      ["2", "1", null],
    ]);
  });

  await test.step("a value that does not fit is an error of its record alone", async () => {
    await select("create table strict (id int primary key, n int not null, t timestamptz)");
    const payloads = [
      { id: 1, n: 1 },
      { id: 2, n: "x" },
      { id: 3, n: null },
      { n: 4 },
      { id: 5, n: 5, t: "no time" },
      "no JSON",
      { id: 6, n: 6 },
      {},
    ];
    await write({ table: "strict", key: ["id"] }, async (sink) => {
      const results = await call(sink, payloads.map((payload) => record(payload)));
      const expected = [
        /^done$/,
        /^invalid input syntax for type integer: "x"/,
        /^null value in column "n" .* violates not-null constraint/,
        /^the record has no "id", which is in the key$/,
        /^invalid input syntax for type timestamp with time zone: "no time"/,
        /^the payload is not a JSON object$/,
        /^done$/,
        /^the record has no "id"/,
      ];
      assert.equal(results.length, expected.length);
      results.forEach((result, i) => assert.match(result, expected[i]!));
    });
    assert.deepEqual(await select("select id, n from strict order by id"), [[1, 1], [6, 6]]);
  });

  await test.step("without a key, rows are added", async () => {
    await write({ table: "public.log", create: true }, async (sink) => {
      assert.deepEqual(await call(sink, [record({ a: 1 }), record({ a: 1 }), record({})]), [
        "done",
        "done",
        "the record has no values",
      ]);
    });
    assert.deepEqual(await select("select count(*)::int from log"), [[2]]);
  });

  await test.step("a table that does not fit blocks the stage until it is repaired", async () => {
    const unavailable = async (sink: OpenStep, payload: unknown, message: RegExp) => {
      const calling = call(sink, [record(payload)]);
      await assert.rejects(calling, { name: "StepUnavailableError", message });
    };
    await write(
      { table: "nope" },
      (sink) => unavailable(sink, { a: 1 }, /there is no table nope;/),
    );
    await write({ table: "strict" }, async (sink) => {
      await unavailable(sink, { id: 7, m: 7 }, /table strict has no column "m"; add it, set/);
      const error = await call(sink, [record({ id: 7, m: 7 })]).catch((it) => it);
      assert.equal(findFailureKind(error), "no_column");
    });
    await write({ table: "strict", key: ["n"] }, async (sink) => {
      await unavailable(
        sink,
        { id: 7, n: 7 },
        /no unique or exclusion constraint.*\[42P10\]; give the table a primary key/,
      );
    });
    await write({ table: "strict", key: ["id"] }, async (sink) => {
      assert.deepEqual(await call(sink, [record({ id: 8, n: 8 })]), ["done"]);
    });
    await select("alter table strict rename column n to number");
    await write({ table: "strict", key: ["id"] }, async (sink) => {
      await unavailable(sink, { id: 8, n: 9 }, /has no column "n"/);
    });
    await select("alter table strict rename column number to n");
    await write({ table: "strict", key: ["id"] }, async (sink) => {
      assert.deepEqual(await call(sink, [record({ id: 8, n: 9 })]), ["done"]);
    });
  });

  await test.step("a member that cannot be a column is an error of its record alone", async () => {
    await write({ table: "names", create: true }, async (sink) => {
      const names = ["a".repeat(63), "ä".repeat(32), "", "xmin", "a\0"];
      const [first, ...others] = await call(sink, names.map((name) => record({ [name]: 1 })));
      assert.equal(first, "done");
      for (const result of others) assert.match(result, /cannot be a column/);
    });
  });

  await test.step("calls that create the table at the same time keep all their members", async () => {
    await write({ table: "race", create: true }, async (sink) => {
      await Promise.all([{ id: 1, a: 1 }, { id: 2, b: 2 }].map((row) => call(sink, [record(row)])));
    });
    assert.deepEqual(await select("select sum(a)::int as a, sum(b)::int as b from race"), [[1, 2]]);
  });

  await test.step("a server that is away blocks the stage, and its password stays secret", async () => {
    await server.stop();
    env.DATABASE_URL = server.url.replace("postgres@", "postgres:s3cret@");
    await write({ table: "strict" }, async (sink) => {
      const message = /^PostgreSQL: (?!.*s3cret).*(refused|ECONNREFUSED)/i;
      await assert.rejects(call(sink, [record({})]), { name: "StepUnavailableError", message });
      await assert.rejects(sink.probe!(new AbortController().signal), { message });
    });
  });
});

Deno.test("a password is refused without being repeated, however the URL is written", () => {
  const urls = ["host=db password=s3cret", "postgres://me:s3cret/#@db", {
    env: "postgres://me:s3cret@db",
  }];
  for (const url of urls) {
    const errors = validateOptions(POSTGRES_SINK, { url, table: "t" });
    assert.equal(errors.length, 1);
    assert.doesNotMatch(JSON.stringify(errors), /s3cret/);
  }
  assert.deepEqual(
    validateOptions(POSTGRES_SINK, { url: "postgres://db:5432/a?user=me@example.com", table: "t" }),
    [],
  );
});
