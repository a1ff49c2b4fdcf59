import assert from "node:assert/strict";
import postgres from "postgres";
import { writeInJob } from "../../../tests/support/job_writes.ts";
import { createDatabase, uniqueName } from "../../../tests/support/shared_servers.ts";
import { readInJob } from "../../databases/tables/fixtures_test.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { call, readAll, record, testContext, withSink } from "../../steps/fixtures_test.ts";
import type { SourceRecord } from "../../steps/step.ts";
import { POSTGRES_SINK } from "./sink.ts";
import { POSTGRES_SOURCE } from "./source.ts";

/** An evening, a time whose digits the zone skips, and the two instants of one local time. */
const TIMES = [
  "2026-03-02T04:00:00.25",
  "2026-03-08T02:30:00",
  "2026-11-01T08:30:00",
  "2026-11-01T09:30:00",
];

Deno.test("the SQL of a user runs in the time zone of the role", async (t) => {
  await using stack = new AsyncDisposableStack();
  const database = stack.use(await createDatabase());
  const sql = stack.adopt(postgres(database.url, { max: 1, onnotice() {} }), (it) => it.end());
  const run = async (statements: string) => (await sql.unsafe(statements).values()).map(String);
  const role = uniqueName();
  await run(`create role ${role} login; alter role ${role} set timezone = 'America/Los_Angeles';
    alter default privileges grant all on tables to public; set timezone = 'UTC';
    create table t (id int primary key, at timestamptz, plain timestamp, span tstzrange,
      zone text default current_setting('TimeZone'), loaded timestamp default now());
    create view days as select id, at::date as day, at from t`);
  const url = database.url.replace("postgres@", `${role}@`);
  const options = { url, serverSettings: true };
  const read = async (more: object) =>
    (await readInJob(POSTGRES_SOURCE, { ...options, ...more })).payloads;

  await t.step("defaults and times without a zone get the zone, as with psql", async () => {
    const times = TIMES.with(1, "2026-03-08T03:30:00");
    const rowsOf = (count: number, suffix: string) =>
      Array.from(
        { length: count },
        (_, id) => ({ id, at: times[id % 4] + suffix, plain: `${times[id % 4]}Z` }),
      );
    const withRange = rowsOf(4, "").map((it) => ({ ...it, span: `[${it.at},)` }));
    // 200 rows are enough for `COPY`.
    for (const rows of [rowsOf(200, ""), rowsOf(200, "Z"), withRange]) {
      const zone = rows[0]?.at.endsWith("Z") ? "UTC" : "America/Los_Angeles";
      for (const more of [{}, { key: ["id"] }, { replace: true }]) {
        await run("truncate t");
        await writeInJob(POSTGRES_SINK, { ...options, table: "t", ...more }, rows);
        assert.deepEqual(
          await run(`select distinct at = plain at time zone '${zone}', to_json(plain)::text, zone
            from t where span is null or lower(span) = at order by 2`),
          times.map((time) => `true,"${time}",America/Los_Angeles`),
        );
      }
    }
  });

  await t.step("a local time that the clocks skip is a dead letter", async () => {
    await run("truncate t");
    const records = ["01:59", "02:30", "03:00"].map((it, id) =>
      record({ id, at: `2026-03-08 ${it}` })
    );
    await withSink(POSTGRES_SINK, { ...options, table: "t" }, testContext(), async (sink) => {
      assert.match(
        (await call(sink, records)).join(),
        /^done,.* does not exist in the time zone.*,done$/,
      );
    });
  });

  await t.step("a node does not choose the zone of a time without one", async () => {
    const write = async (more: object) => {
      const records = [record({ id: 7, at: TIMES[0], zone: null, loaded: null })];
      await withSink(POSTGRES_SINK, { url, table: "t", ...more }, testContext(), async (sink) => {
        await call(sink, records);
      });
    };
    await run("truncate t");
    await assert.rejects(
      write({}),
      /has no time zone, .* or in America\/Los_Angeles.*serverSettings/,
    );
    await write({ serverSettings: false });
    assert.deepEqual(await run(`select at = '${TIMES[0]}Z' from t`), ["true"]);
  });

  await t.step("queries and views get the zone, and times stay in UTC", async () => {
    await run("truncate t");
    await writeInJob(
      POSTGRES_SINK,
      { ...options, table: "t" },
      TIMES.map((it, id) => ({ id, at: `${it}Z` })),
    );
    const first = `{"id":0,"day":"2026-03-01","at":"${TIMES[0]}+00:00"}`;
    assert.deepEqual(await read({ query: "select * from days where at < '2026-03-02'" }), [first]);
    assert.ok((await read({ table: "days" })).includes(first));
    const query =
      `select array[at, '0001-01-01 01:00+00', '0044-03-15 00:00+00 BC', '1800-01-01 00:00+00',
      '294276-01-01 00:00+00', 'infinity'] as times from t order by id`;
    assert.deepEqual(await read({ query }), await read({ query, serverSettings: false }));
    const polled = await readAll(POSTGRES_SOURCE, {
      ...options,
      table: "days",
      cursor: ["id"],
      follow: false,
    }, testContext());
    assert.match(polled[0] ?? "", /"day":"2026-03-01"/);
  });

  await t.step(
    "without the option it is that zone, or blocks where it may have been UTC",
    async () => {
      const view = { url, table: "days", cursor: ["id"] };
      const { payloads, warnings } = await readInJob(POSTGRES_SOURCE, view);
      assert.match(payloads[0] ?? "", /"day":"2026-03-01"/);
      assert.deepEqual(warnings, []);
      const poll = async (more: object, from?: SourceRecord): Promise<readonly SourceRecord[]> => {
        const found: SourceRecord[] = [];
        await openSource(POSTGRES_SOURCE, { ...view, follow: false, ...more }, testContext()).run({
          partition: 0,
          from,
          push: (records) => Promise.resolve(void found.push(...records as SourceRecord[])),
          signal: new AbortController().signal,
        });
        return found;
      };
      const [inZone] = await poll({});
      assert.match(new TextDecoder().decode(inZone?.payload), /"day":"2026-03-01"/);
      assert.equal((await poll({}, inZone)).length, TIMES.length - 1);
      const [inUtc] = await poll({ serverSettings: false });
      await assert.rejects(
        poll({}, inUtc),
        /America\/Los_Angeles, .* table days; set serverSettings/,
      );
      await withSink(POSTGRES_SINK, { url, table: "t" }, testContext(), async (sink) => {
        await assert.rejects(call(sink, [record({ id: 9 })]), /"loaded" .* set serverSettings/);
      });
    },
  );
});
