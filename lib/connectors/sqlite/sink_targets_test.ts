import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { STEP_LIMITS, type Timers } from "../../base/mod.ts";
import { systemClock, systemTimers } from "../../base/system.ts";
import { call, record, testContext, withFolder, withSink } from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { SQLITE_SINK } from "./sink.ts";

const table = "t_${record.json.v}";

Deno.test("a table that is missing or lacks a column costs only its records, unless they are changes", () =>
  withFolder(async (folder) => {
    const path = `${folder}/a.db`;
    const database = new DatabaseSync(path);
    database.exec("create table t_eu (v, n); create table t_us (v)");
    database.close();
    const records = [{ v: "xx" }, { v: "us", n: 1 }, { v: "us" }, { v: "eu", n: 1 }].map((it) =>
      record(it)
    );
    await withSink(SQLITE_SINK, { path, table }, testContext({ folder }), async (sink) => {
      await assert.rejects(call(sink, records.slice(0, 2)), /no table t_xx/);
      assert.match(
        (await call(sink, records)).join("\n"),
        /no table t_xx.*\n.*no column "n".*\ndone\ndone$/,
      );
    });
    await withSink(
      SQLITE_SINK,
      { path, table, deletes: true },
      testContext({ folder }),
      (sink) => assert.rejects(call(sink, records), /no table t_xx/),
    );
  }));

Deno.test("many tables are written with pauses and a warning, beside another sink on the file", () =>
  withFolder(async (folder) => {
    let [now, pauseCount] = [0, 0];
    // Every piece of work takes a millisecond.
    const clock = { wall: () => now, monotonic: () => now++ };
    const timers: Timers = {
      ...systemTimers,
      afterIo: (task) => (pauseCount++, systemTimers.afterIo!(task)),
    };
    const status = new StageNotices(systemClock);
    const count = STEP_LIMITS.openTargets + 1;
    const records = Array.from({ length: count }, (_, v) => record({ v }));
    await Promise.all([table, "all"].map((table) =>
      withSink(
        SQLITE_SINK,
        { path: `${folder}/a.db`, table, create: true },
        testContext({ folder, clock, timers, status }),
        async (sink) => assert.deepEqual(new Set(await call(sink, records)), new Set(["done"])),
      )
    ));
    assert.ok(pauseCount >= 4 * count / STEP_LIMITS.sliceMs, `${pauseCount} pauses`);
    assert.match(status.warnings.join(), /more than 256 tables/);
  }));
