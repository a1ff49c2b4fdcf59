import assert from "node:assert/strict";
import { systemClock } from "../../../lib/base/system.ts";
import { readAll, SourceRun, testContext } from "../../../lib/steps/fixtures_test.ts";
import { openSource } from "../../../lib/engine/catalog/mod.ts";
import { ON_NODE, type ResumePoint, StageNotices } from "../../../lib/steps/mod.ts";
import { MYSQL_SOURCE } from "../../../lib/connectors/mysql/source.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import { until } from "../../support/until.ts";
import { createHardRow, hardValues } from "./values.ts";
import { testChangedTables } from "../polled_changes.ts";

export async function testPolling(t: Deno.TestContext, server: TestMysql): Promise<void> {
  await server.run("create database polling");
  const run = (statements: string) => server.run(statements, "polling");
  const url = server.urlOf("polling");
  const status = new StageNotices(systemClock);
  const warnings: string[] = [];
  const report = status.report.bind(status);
  status.report = (notice) =>
    notice.kind === "warning" ? void (notice.text && warnings.push(notice.text)) : report(notice);
  const context = testContext({ status, mode: ON_NODE });
  const open = (options: object, from?: ResumePoint) =>
    new SourceRun(openSource(MYSQL_SOURCE, { url, interval: "100ms", ...options }, context), {
      from,
    });
  const read = (options: object, from?: ResumePoint) =>
    readAll(MYSQL_SOURCE, { url, follow: false, ...options }, context, from);

  await testChangedTables(t, MYSQL_SOURCE, url, run);

  await t.step("values arrive as they are", async () => {
    const payloadOf = await createHardRow(run, "hard", hardValues(server.flavor));
    assert.deepEqual(await read({ table: "hard" }), [payloadOf(0)]);
    assert.deepEqual(await read({ query: "select * from hard -- all", cursor: ["id"] }), [
      payloadOf(0),
    ]);
  });

  await t.step("a large table gets a warning if its cursor has no index", async () => {
    await run("create table unindexed (n int) engine MyISAM; insert into unindexed values (1)");
    await run("insert into unindexed select n from unindexed;".repeat(14));
    await assert.rejects(
      read({ table: "unindexed", cursor: ["n"] }),
      /several rows have the same n/,
    );
    assert.match(warnings.join(), /"n" of table unindexed has no index/);
  });

  await t.step("JSON null differs from no value", async () => {
    await run(
      `create table docs (id int primary key, j json); insert into docs values (1, 'null'), (2, null)`,
    );
    const source = open({ table: "docs" });
    await source.waitFor(2);
    await source.stop();
    assert.deepEqual(source.records.map(({ shape }) => shape?.fields[1]?.literal), [
      "null",
      undefined,
    ]);
  });

  await t.step("every kind of key keeps its order over batches", async () => {
    await run(
      `create table mixed (e enum('z', 'a'), \`cursor\` varchar(9) character set latin1, b varbinary(2), f float,
      primary key (e, \`cursor\`, b, f));
      insert into mixed select e, c, b, f from (select 1 e union select 2) e,
        (select 'a''' c union select 'B' union select 'ä\\\\' union select '10' union select '9') c,
        (select x'00' b union select x'ff' union select x'ff00') b, (select 0.1 f union select 0.2 union select 0.7) f`,
    );
    const rows = await read({ table: "mixed" });
    assert.deepEqual([rows.length, new Set(rows).size], [90, 90]);
  });

  await t.step("a row waits for an open transaction that has one before it", async () => {
    await run(
      "create table orders (id int auto_increment primary key); insert into orders values ()",
    );
    await using other = await server.connect("polling");
    const source = open({ table: "orders" });
    await source.waitFor(1);
    const asked = async () =>
      Number((await run("show global status like 'Com_set_option'"))[0]?.split(",")[1]);
    await other.run("begin; insert into orders values ()");
    // The list of transactions has their statements in a character set without emojis.
    const sleeping = other.run("select '😀', sleep(0.5)");
    await run("insert into orders values ()");
    const before = await asked();
    // Each look at the open transactions sets an option.
    await until("several looks", async () => await asked() > before + 3 || undefined, {
      everyMs: 50,
    });
    assert.deepEqual(source.payloads, ['{"id":1}']);
    await sleeping;
    await other.run("commit");
    assert.deepEqual(await source.waitFor(3), ['{"id":1}', '{"id":2}', '{"id":3}']);
    await source.stop();

    await run("truncate orders; insert into orders values ()");
    assert.deepEqual(await read({ table: "orders" }, source.resumeAfter(-1)), ['{"id":1}']);
    await assert.rejects(
      read({ table: "hard" }, source.resumeAfter(-1)),
      /belongs to table polling.orders/,
    );
  });

  await t.step(
    "a change in the same second arrives, and a missing privilege is named",
    async () => {
      await run(
        `create table events (id int primary key, at timestamp default now() on update now(), n int, key (at));
      insert into events (id, n) values (1, 0), (2, 0);
      create user if not exists poller@'127.0.0.1'; grant select on polling.* to poller@'127.0.0.1'`,
      );
      const options = { url: server.urlOf("polling", "poller"), table: "events", cursor: ["at"] };
      await assert.rejects(read(options), /run `grant process on \*\.\* to 'poller'@'127.0.0.1'`/);
      await run("grant process on *.* to poller@'127.0.0.1'");
      const source = open(options);
      await source.waitFor(2);
      await run("update events set n = 1 where id = 1");
      assert.match((await source.waitFor(3))[2] ?? "", /^{"id":1,"at":".*\+00:00","n":1}$/);
      await source.stop();
    },
  );
}
