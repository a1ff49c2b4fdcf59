/** What all SQL sinks do with `deletes` and an expression in `table`. */
import assert from "node:assert/strict";
import { seededRng } from "../../base/mod.ts";
import { call, record } from "../../steps/fixtures_test.ts";
import type { StepRecord } from "../../model/record/mod.ts";
import type { OpenStep } from "../../engine/catalog/open_step.ts";

export type SqlSystem = {
  /** Returns the rows, each with its values joined by commas. */
  readonly run: (statement: string) => Promise<string[]>;
  /** False if it takes the name of a system table of the others, or creates tables slowly. */
  readonly testsNames?: boolean;
  readonly withSink: (options: object, body: (sink: OpenStep) => Promise<void>) => Promise<void>;
};

const MIRROR = { table: "${record.metadata.table}", deletes: true };

function change(op: string, table: string, payload: unknown, key = ""): StepRecord {
  return record(payload, { key, metadata: { op, table } });
}

export async function testChanges(
  t: Deno.TestContext,
  { run, withSink, testsNames = true }: SqlSystem,
): Promise<void> {
  const write = async (sink: OpenStep, records: readonly StepRecord[]) =>
    assert.deepEqual(await call(sink, records), records.map(() => "done"));

  await t.step("changes have the result of applying them one by one", async () => {
    const rng = seededRng(7);
    const pick = (count: number) => Math.floor(rng.next() * count);
    // The second has a key whose notation is not unique, which keeps the order of the statements.
    const models = { c0: new Map<number, number[]>(), c1: new Map<number, number[]>() };
    await run("create table c0 (id int primary key, a int default 0, b int default 0)");
    await run("create table c1 (id real primary key, a int default 0, b int default 0)");
    await withSink(MIRROR, async (sink) => {
      for (let round = 0; round < 20; round++) {
        const records = Array.from({ length: 60 }, () => {
          const [table, id, a, b, kind] = [
            pick(2) ? "c0" : "c1",
            pick(6),
            pick(99),
            pick(99),
            pick(40),
          ] as const;
          const model = models[table];
          const [oldA = 0, oldB = 0] = model.get(id) ?? [];
          if (kind === 0) return model.clear(), change("truncate", table, {});
          if (kind < 10) return model.delete(id), change("delete", table, { id });
          if (kind < 20) return model.set(id, [a, oldB]), change("update", table, { id, a });
          if (kind < 30) return model.set(id, [oldA, b]), change("update", table, { id, b });
          return model.set(id, [a, b]), change("insert", table, { id, a, b });
        });
        await write(sink, records);
        for (const [table, model] of Object.entries(models)) {
          assert.deepEqual(
            await run(`select * from ${table} order by id`),
            [...model].map(String).sort(),
          );
        }
      }
    });
  });

  await t.step(
    "keepRow: first keeps the row that the table has, or the first of a call",
    async () => {
      await run("create table k1 (id int primary key, a int, b int not null)");
      await run("insert into k1 values (1, 0, 0)");
      await withSink({ table: "k1", key: ["id"], keepRow: "first" }, async (sink) => {
        await write(sink, [1, 2, 2].map((id, a) => record({ id, a: a + 1, b: 7 })));
        await write(sink, [record({ id: 2, a: 9 })]);
      });
      assert.deepEqual(await run("select * from k1 order by id"), ["1,0,0", "2,2,7"]);
    },
  );

  await t.step("a tombstone deletes the row of its key", async () => {
    await run("create table c2 (id int primary key)");
    await run("insert into c2 values (1), (2), (3), (4), (5)");
    await withSink({ table: "c2", deletes: true }, async (sink) => {
      await write(sink, ["1", '"2"', '{"id":3}', "9"].map((key) => record("", { key })));
      const empty = record("", { key: "4", metadata: { "conveyor.kafka.empty": "value" } });
      const results = await call(sink, [empty, record("", { key: '{"n":4}' }), record({ id: 6 })]);
      assert.match(
        results.join("|"),
        /^the payload .*\|the record has no "id", which is in the key\|done$/,
      );
    });
    await withSink(
      { table: "c2", key: ["id"] },
      (sink) => write(sink, [change("delete", "c2", { id: 5 })]),
    );
    assert.deepEqual(await run("select * from c2 order by id"), ["4", "5", "6"]);
  });

  await t.step(
    "created tables get the key of their records",
    () =>
      withSink({ ...MIRROR, create: true }, async (sink) => {
        const key = '{"a":1,"b":"x"}';
        await write(sink, [change("delete", "c3", key, key), change("truncate", "c3", {})]);
        await write(sink, [1, 2].map((n) => change("insert", "c3", { a: 1, b: "x", n }, key)));
        assert.deepEqual(await run("select * from c3"), ["1,x,2"]);
        await assert.rejects(
          call(sink, [change("insert", "c4", { a: 1 }, "1")]),
          /create the table, or set key/,
        );
      }),
  );

  await t.step(
    "a table without a key loses one equal row, and takes no records with keys",
    async () => {
      await run("create table c5 (a int, b text)");
      await withSink(MIRROR, async (sink) => {
        const row = { a: 1, b: null };
        await write(
          sink,
          ["insert", "insert", "insert", "delete"].map((op) => change(op, "c5", row)),
        );
        await assert.rejects(
          call(sink, [change("update", "c5", row, '{"a":1}')]),
          /has no primary key/,
        );
      });
      assert.deepEqual(await run("select * from c5"), ["1,", "1,"]);
    },
  );

  await t.step("foreign keys see the order of the tables", async () => {
    await run("create table c6 (id int primary key)");
    await run("create table c7 (id int primary key references c6)");
    await withSink(MIRROR, (sink) =>
      write(sink, [
        change("delete", "c7", { id: 1 }),
        ...["c6", "c7"].map((table) => change("insert", table, { id: 1 })),
        ...["c7", "c6"].map((table) => change("truncate", table, {})),
        ...["c6", "c7"].map((table) => change("insert", table, { id: 2 })),
      ]));
    assert.deepEqual(await run("select id from c6 union all select id from c7"), ["2", "2"]);
  });

  if (!testsNames) return;
  await t.step(
    "the value of an expression is one name",
    () =>
      withSink({ table: "${record.json.t}", create: true }, async (sink) => {
        const names = [
          'x"; drop table c2; --',
          "",
          "a\0b",
          null,
          "pg_class",
          "sqlite_schema",
          "public.c2",
        ];
        const [quoted, ...rest] = await call(sink, names.map((t) => record({ t })));
        assert.equal(quoted, "done");
        assert.deepEqual(await run('select count(*) from "x""; drop table c2; --"'), ["1"]);
        assert(rest.slice(0, 3).every((result) => /^\$\{record.json.t\} is /.test(result)));
        assert.equal(
          rest.slice(3, 5).filter((result) => /cannot be a table/.test(result)).length,
          1,
        );
        assert.deepEqual(await run("select * from c2 order by id"), ["4", "5", "6"]);
        await write(sink, Array.from({ length: 300 }, (_, i) => record({ t: `many${i}` })));
        assert.deepEqual(await run("select t from many299"), ["many299"]);
      }),
  );
}
