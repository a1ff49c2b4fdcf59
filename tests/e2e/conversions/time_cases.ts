// Mirrors from MySQL into the time columns of an application.

import assert from "node:assert/strict";
import { join } from "@std/path";
import type { MysqlMirror } from "../../support/mysql/mirror.ts";
import { ROUTED } from "../../support/postgres/mirror.ts";
import { assertEqual, plant, waitFor } from "./cases.ts";

const DIGITS = "%Y%m%d%H%M%S";

async function listObstacles(m: MysqlMirror, convert: object): Promise<string[]> {
  const path = join(m.mirrors.folder, `${m.name}.yaml`);
  const manifest = {
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: m.name },
    spec: {
      source: { mysql_changes: { url: m.server.urlOf(`${m.name}_from`) } },
      sink: { postgres: { url: m.mirrors.urlOf(`${m.name}_to`), ...ROUTED, convert } },
    },
  };
  await Deno.writeTextFile(path, JSON.stringify(manifest));
  const { code, stdout, stderr } = await m.mirrors.cli("apply", "-f", path, "--dry-run");
  assert.equal(code, 0, stderr);
  return stdout.match(/(?<=obstacle: ).*/g) ?? [];
}

export const TIME_CASES: Record<string, (m: MysqlMirror) => Promise<void>> = {
  async "bytes for a time are an obstacle, and the keys of the dry run end all"(m) {
    await m.from(`create table t (id int, at binary(14), ends varbinary(14), seen binary(14),
        title varbinary(50), note blob, kind varbinary(9), primary key (id, at));
      insert into t values (1, '20260102100821', 'infinity', null, 'Main_Page', 'é', 'page'),
        (2, '19991231235959', '20300101000000', '20240229000000', '', null, null)`);
    await m.to(`create type kind as enum ('page');
      create table t (id int, at timestamptz, ends timestamptz, seen timestamp, title text, note text,
        kind kind, primary key (id, at))`);
    const obstacles = (await listObstacles(m, {})).join("\n");
    assert.match(obstacles, /"at" of table t is timestamp with time zone, the source has binary/);
    assert.match(obstacles, /^`"\*\.\*": utf8` in the sink's convert ends 3 of these/m);
    assert.match(obstacles, /^`"binary\(14\)": "%Y%m%d%H%M%S"` in the sink's convert ends 2 of/m);

    await m.apply({}, { create: false, convert: { "*.*": "utf8" } });
    await m.says(/the target has 3 obstacles/);
    const convert = { "*.*": "utf8", "binary(14)": DIGITS, "t.ends": DIGITS };
    assert.deepEqual(await listObstacles(m, convert), []);
    await m.apply({}, { create: false, convert });
    const select =
      "set timezone = 'UTC'; select at::text, ends::text, seen::text, kind from t order by id";
    await waitFor(m, select, [
      "2026-01-02 10:08:21+00,infinity,,page",
      "1999-12-31 23:59:59+00,2030-01-01 00:00:00+00,2024-02-29 00:00:00,",
    ]);
    await assertEqual(m);
    await plant(m, "seen", "seen + '1 s'");
    await plant(m, "seen", "seen + '1 us'");
    await plant(m, "ends", "'-infinity'");
    await m.to("insert into t (id, at) values (3, '2020-01-01Z')");
    assert.equal((await m.post("verify", { repair: true })).equal, true);
    await m.from("delete from t where id = 2");
    await waitFor(m, "select id from t", ["1"]);
    await m.from("update t set seen = '20260230000000'");
    await m.says(/field "seen": .* is not a time in the pattern/);
  },

  async "patterns read text and numbers in the zone of the URL"(m) {
    await m.from(
      `create table t (id int primary key, at char(14), day int, exact varchar(30), n bigint,
        created char(14));
      insert into t values (1, '20260102100821', 20260102, '02.01.2026 at 10:08:21.050', 20260102100821,
        '20260102100821')`,
    );
    await m.to("create table t (id int primary key, at timestamptz, day date, exact timestamp)");
    const url = `${m.mirrors.urlOf(`${m.name}_to`)}?TimeZone=Asia/Tokyo`;
    await m.apply({}, { url });
    await m.says(/the target has \d obstacles: .*"at" of table t is timestamp/);
    const convert = {
      "t.at": DIGITS,
      "t.day": "%Y%m%d",
      "t.exact": "%d.%m.%Y at %T.%L",
      "t.n": DIGITS,
      "t.created": DIGITS,
    };
    await m.apply({}, { url, convert });
    const select = "set timezone = 'UTC'; select at::text, day::text, exact::text, n::text from t";
    await waitFor(m, select, [
      "2026-01-02 01:08:21+00,2026-01-02,2026-01-02 10:08:21.05,2026-01-02 01:08:21+00",
    ]);
    await assertEqual(m);
    assert.equal(await m.status(), "");
    await plant(m, "at", "'2026-01-02 10:08:21Z'");
    await plant(m, "day", "day + 1");
    await plant(m, "n", "n + '1 ms'");
  },

  async "a mirror runs until a value is refused, and its advice keeps the column's type"(m) {
    await m.from(`create table t (id int primary key, at varchar(30), unused binary(14), day date);
      insert into t (id, at) values (1, '2026-01-02 10:08:21')`);
    await m.to("create table t (id int primary key, at timestamptz, unused timestamptz, day date)");
    await m.apply({}, { create: false });
    await waitFor(m, "select at = '2026-01-02 10:08:21Z' from t", ["true"]);
    await assertEqual(m);
    await m.from("update t set unused = '20260102100821'");
    assert.match(await m.says(/field "unused" is .*/), /add t\.unused to the sink's convert/);
    await m.from("set sql_mode = ''; update t set unused = null, day = '0000-00-00'");
    await m.says(/field "day" is .*give the source `zeroDates: null`/);
    assert.doesNotMatch(await m.status(), /type text/);
  },
};
