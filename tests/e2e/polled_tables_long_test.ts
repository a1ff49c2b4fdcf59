// What a node that polls a table notices, and what it costs the server.

import assert from "node:assert/strict";
import { systemClock } from "../../lib/base/system.ts";
import { POSTGRES_SOURCE } from "../../lib/connectors/postgres/source.ts";
import { openSource } from "../../lib/engine/catalog/mod.ts";
import { readAll, SourceRun, testContext } from "../../lib/steps/fixtures_test.ts";
import { ON_NODE, type ResumePoint, StageNotices } from "../../lib/steps/mod.ts";
import { until } from "../support/until.ts";
import { openTarget } from "./copy/postgres_target.ts";
import { testChangedTables } from "./polled_changes.ts";

Deno.test("a node polls PostgreSQL", async (t) => {
  await using database = await openTarget();
  const { location: url, run } = database;
  await testChangedTables(t, POSTGRES_SOURCE, url, run);

  await t.step("payloads are those of row_to_json", async () => {
    await run(`create type pair as (a int, b text); create type level as enum ('low');
      create function wrap(level) returns json language sql as 'select json_build_array($1::text)';
      create cast (level as json) with function wrap`);
    const query = "select 1 as id, row(1, 'x') as r, array[(1, 'y')::pair] as p, 'low'::level as l";
    assert.deepEqual(
      await readAll(POSTGRES_SOURCE, { url, query, cursor: ["id"] }, testContext()),
      await run(`select row_to_json(q)::text from (${query}) q`),
    );
  });

  await t.step("ctid can be the cursor", async () => {
    await run("create table heap (n int); insert into heap values (2), (1)");
    const options = { url, table: "heap", cursor: ["ctid"] };
    assert.deepEqual(await readAll(POSTGRES_SOURCE, options, testContext()), [
      '{"n":2}',
      '{"n":1}',
    ]);
  });

  await t.step(
    "a truncated table with older rows is read again with a key, and reported without",
    async () => {
      for (const key of [["id"], []]) {
        await run(`drop table if exists cut; create table cut (id int primary key, at timestamptz);
        insert into cut values (1, '2020-03-02')`);
        const status = new StageNotices(systemClock);
        const options = { url, table: "cut", cursor: ["at"], follow: false };
        let from: ResumePoint | undefined;
        const read = async () => {
          const context = testContext({ status, sinkKey: () => key });
          const source = new SourceRun(openSource(POSTGRES_SOURCE, options, context), { from });
          await source.finished;
          assert.ifError(source.error);
          from = source.records.at(-1) ?? from;
          return source.payloads.map((it) => JSON.parse(it).id);
        };
        await read();
        await run("truncate cut");
        await read();
        await run("insert into cut values (2, '2020-03-01')");
        assert.deepEqual(await read(), key.length > 0 ? [2] : []);
        assert.equal(/ends before the position/.test(status.warnings.join()), key.length === 0);
      }
    },
  );

  await t.step("an idle poll is one request", async () => {
    await run("create table idle (id serial primary key); insert into idle default values");
    const options = { url: `${url}?application_name=idle`, table: "idle", interval: "100ms" };
    const source = new SourceRun(
      openSource(POSTGRES_SOURCE, options, testContext({ mode: ON_NODE })),
    );
    await source.waitFor(1);
    // A poll of several requests would rest after its commit.
    const session = `from pg_stat_activity where application_name = 'idle' and state = 'idle'
      and query like 'select set_config%'`;
    await until("an idle poll", async () => (await run(`select pid ${session}`))[0]);
    await source.stop();
  });

  await t.step("no transaction waits for a sink, and a warning ends with its cause", async () => {
    await run(`create table paged (id int primary key);
      insert into paged select generate_series(1, 60)`);
    const sessions = new Set<string>();
    const onPush = async (): Promise<void> => {
      const found = await run(
        "select pid, state from pg_stat_activity where application_name = 'paged'",
      );
      sessions.add(found.join(" "));
    };
    const status = new StageNotices(systemClock);
    const options = { url: `${url}?application_name=paged`, table: "paged", interval: "100ms" };
    const source = new SourceRun(
      openSource(POSTGRES_SOURCE, options, testContext({ status, mode: ON_NODE })),
      { onPush },
    );
    await source.waitFor(60);
    assert.match([...sessions].join(" "), /^\d+,idle$/);
    assert.match(status.warnings.join(), /does not come from a sequence/);
    await run(`alter table paged alter id add generated always as identity (start 61);
      insert into paged default values`);
    await source.waitFor(61);
    await until("no warning", () => status.warnings.length === 0 || undefined);
    await source.stop();
  });
});
