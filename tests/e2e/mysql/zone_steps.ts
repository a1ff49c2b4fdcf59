import assert from "node:assert/strict";
import { MYSQL_SINK } from "../../../lib/connectors/mysql/sink.ts";
import { MYSQL_SOURCE } from "../../../lib/connectors/mysql/source.ts";
import { readInJob } from "../../../lib/databases/tables/fixtures_test.ts";
import { call, readAll, record, testContext, withSink } from "../../../lib/steps/fixtures_test.ts";
import { writeInJob } from "../../support/job_writes.ts";
import type { TestMysql } from "../../support/mysql/start.ts";

/** Los Angeles in 2026. The servers have no zones of their own. */
const CREATE_ZONE = `
  insert ignore into mysql.time_zone values (900, 'N'); insert ignore into mysql.time_zone_name values ('Test/West', 900);
  insert ignore into mysql.time_zone_transition_type values (900, 0, -28800, 0, 'PST'), (900, 1, -25200, 1, 'PDT');
  insert ignore into mysql.time_zone_transition values (900, 1, 0), (900, 1772964000, 1), (900, 1793523600, 0)`;

/** An evening, a time whose digits the zone skips, and the two instants of one local time. */
const TIMES = [
  "2026-03-02T04:00:00.25",
  "2026-03-08T02:30:00",
  "2026-11-01T08:30:00",
  "2026-11-01T09:30:00",
];
const ROWS = TIMES.map((time, id) => ({ id, at: `${time}+00:00` }));

export async function testZones(t: Deno.TestContext, server: TestMysql): Promise<void> {
  await server.run(
    `create database zones; create user zones; grant all on zones.* to zones;
    grant process on *.* to zones; ${CREATE_ZONE};
    set global time_zone = 'Test/West', global sql_mode = 'NO_UNSIGNED_SUBTRACTION,ONLY_FULL_GROUP_BY'`,
  );
  await using stack = new AsyncDisposableStack();
  stack.defer(async () =>
    void await server.run("set global time_zone = default, global sql_mode = default")
  );
  const { run } = stack.use(await server.connect("zones"));
  await run(
    `create table t (id int primary key, at timestamp(6) null, day date, loaded datetime default now());
    create trigger x before insert on t for each row set new.day = date(new.at);
    create view v as select id, at from t where at >= '2026-03-01'`,
  );
  const url = server.urlOf("zones", "zones");
  const options = { url, serverSettings: true };
  const read = async (more: object) =>
    (await readInJob(MYSQL_SOURCE, { ...options, ...more })).payloads.map((it) => JSON.parse(it));

  await t.step("defaults and triggers get the zone, and values stay exact", async () => {
    await writeInJob(MYSQL_SINK, { ...options, table: "t" }, [{
      id: 0,
      at: "2026-03-01 20:00:00",
    }]);
    const inUtc = `${Date.parse("2026-03-02T04:00Z") / 1_000}`;
    assert.deepEqual(await run("select floor(unix_timestamp(at)) from t"), [inUtc]);
    for (const more of [{}, { key: ["id"] }, { replace: true }]) {
      await run("delete from t");
      await writeInJob(MYSQL_SINK, { ...options, table: "t", ...more }, ROWS);
      const stored = await run("select unix_timestamp(at) from t order by id");
      assert.deepEqual(stored.map(Number), ROWS.map(({ at }) => Date.parse(at) / 1_000));
      assert.deepEqual(await run("select day from t where id = 0"), ["2026-03-01"]);
      assert.deepEqual(
        await run("select id from t where abs(timestampdiff(minute, loaded, now())) > 20"),
        [],
      );
    }
    for (const at of ["1969-12-31T23:00:00Z", "2200-01-01T00:00:00Z"]) {
      await assert.rejects(writeInJob(MYSQL_SINK, { ...options, table: "t" }, [{ id: 9, at }]));
    }
  });

  await t.step("queries and views get the zone and the mode, and values stay exact", async () => {
    assert.deepEqual(await read({ query: "select id from t where date(at) = '2026-03-01'" }), [{
      id: 0,
    }]);
    assert.deepEqual(await read({ query: "select cast(0 as unsigned) - 1 as n" }), [{ n: -1 }]);
    assert.deepEqual(await read({ table: "v" }), ROWS);
    const early = "select id, at from t where at < '2026-03-08' order by id desc";
    assert.deepEqual(await read({ query: early }), ROWS.slice(0, 2).reverse());
    assert.deepEqual(
      await read({ query: "select id, at from t order by id desc" }),
      ROWS.toReversed(),
    );
    assert.deepEqual(await read({ query: "select at, at from t order by id desc limit 1" }), [
      { at: ROWS[3]?.at, at_2: ROWS[3]?.at },
    ]);
    assert.deepEqual(
      (await read({ tables: ["v", "t"] })).map(({ at }) => at),
      [...ROWS, ...ROWS].map(({ at }) => at),
    );
  });

  await t.step(
    "a repeated hour is exact in MariaDB, and refused where MySQL loses it",
    async () => {
      const query = "select id, at from t where hour(at) = 1 order by id";
      const read = () => readInJob(MYSQL_SOURCE, { ...options, query });
      const poll = { ...options, table: "v", cursor: ["at"], follow: false };
      const polled = readAll(MYSQL_SOURCE, poll, testContext());
      if (server.flavor === "MySQL") {
        await assert.rejects(polled, /would miss rows in an hour that repeats/);
        const byId = (more: object) =>
          readAll(
            MYSQL_SOURCE,
            { ...options, cursor: ["id"], follow: false, ...more },
            testContext(),
          );
        assert.deepEqual((await byId({ table: "v" })).map((it) => JSON.parse(it)), ROWS);
        await assert.rejects(byId({ query }), /have a timestamp in an hour that repeats/);
        return await assert.rejects(
          read,
          /2 rows of the query have a timestamp in an hour that repeats/,
        );
      }
      assert.deepEqual((await polled).map((it) => JSON.parse(it)), ROWS);
      assert.deepEqual((await read()).payloads.map((it) => JSON.parse(it)), ROWS.slice(2));
    },
  );

  await t.step("without the option a job has that zone, and a sink on a node blocks", async () => {
    const { payloads, warnings } = await readInJob(MYSQL_SOURCE, {
      url,
      query: "select date(at) d from t where id = 0",
    });
    assert.deepEqual([payloads, warnings], [['{"d":"2026-03-01"}'], []]);
    await withSink(MYSQL_SINK, { url, table: "t" }, testContext(), async (sink) => {
      await assert.rejects(call(sink, [record({ id: 9 })]), /Test\/West.*set serverSettings/);
    });
  });

  await t.step("a group_concat is whole, or fails", async () => {
    const read = (length: string) =>
      readInJob(MYSQL_SOURCE, {
        ...options,
        query: `select length(group_concat(repeat('x', ${length}))) as n from t`,
      });
    assert.deepEqual((await read("600000")).payloads, [`{"n":${ROWS.length * 600_001 - 1}}`]);
    await assert.rejects(read("@@max_allowed_packet + 1"), /MySQL has cut a value of the query/);
  });
}
