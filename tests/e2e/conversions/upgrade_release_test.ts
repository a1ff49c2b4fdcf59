import assert from "node:assert/strict";
import { join } from "@std/path";
import { PROGRAM } from "../../../scripts/program.ts";
import { checkOut, RELEASE_0_5_0 } from "../../cluster/released_program.ts";
import { testMirrors } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";
import { waitFor } from "./cases.ts";

const SELECT = "select took::text, title, jsonb_typeof(data) from t order by id";

testMirrors(
  "a mirror of 0.5.0 that changes values keeps running, and can be corrected",
  "installed",
  async (_, mirrors) => {
    await mirrors.node.crash();
    await mirrors.startNode(await checkOut(join(mirrors.folder, "old"), RELEASE_0_5_0), "stored");
    await using m = await mirrors.create("stored");
    const row = `90000000, 'Main_Page', '{"a": 1}'`;
    await m.from(`create table t (id int primary key, took bigint, title bytea, data text);
      insert into t values (1, ${row})`);
    await m.to("create table t (id int primary key, took interval, title text, data jsonb)");
    await m.apply();
    const changed = "25000:00:00,\\x4d61696e5f50616765";
    await waitFor(m, SELECT, [`${changed},string`]);

    await mirrors.node.stop();
    await mirrors.startNode(PROGRAM, "stored");
    await m.from(`insert into t values (2, ${row})`);
    await until("the new row", async () => (await m.to(SELECT))[1]);
    assert.equal((await m.to(SELECT))[1], `${changed},object`);
    await m.says(/"took" of table t is interval, the source has bigint, and a number has no unit/);
    const { equal, tables: [{ problem }] } = await m.post("verify");
    assert.equal(equal, false);
    assert.match(problem, /a number has no unit/);

    await m.apply({}, { convert: { "t.took": "microseconds", "t.title": "utf8" } });
    assert.equal((await m.post("verify", { repair: true })).equal, true);
    assert.deepEqual(await m.to(SELECT), Array(2).fill("00:01:30,Main_Page,object"));
  },
);
