import assert from "node:assert/strict";
import { join } from "@std/path";
import { once, writeManifest } from "../../support/jobs.ts";
import { until } from "../../support/until.ts";
import { type Cases, LARGE, T, waitForEndOfRead } from "./cases.ts";
import { TestLake } from "./lake.ts";

const WITH_NOTES = `${T}; alter table t add note text; update t set note = ${LARGE}`;

export const LAKE_CASES: Cases = {
  "the query of the manual gives the table from a lake": async (m) => {
    await m.from(`${WITH_NOTES}; alter table t add op text`);
    await using lake = await TestLake.start(m, {});
    await lake.equal("t", ["id"]);
    await m.from(`update t set v = 'x'; update t set note = null where id = 1; update t set v = 'y';
      delete from t where id = 3; update t set id = 4 where id = 2`);
    await lake.equal("t", ["id"]);
    await m.from(`alter table t add c int default 5; alter table t rename note to text;
      alter table t alter v type int[] using array[id]`);
    await lake.equal("t", ["id"]);
    await m.from("truncate t; insert into t (id) values (2)");
    await lake.equal("t", ["id"]);
  },

  "Parquet without changes names what it lacks": async (m) => {
    await m.from(WITH_NOTES);
    const file = { path: join(m.mirrors.folder, `${m.name}.parquet`), every: "100ms" };
    await m.apply({}, {}, { sink: { file } });
    await until("the first file", () => Deno.stat(file.path).catch(() => undefined));
    await waitForEndOfRead(m);
    await m.from("alter table t add c int default 5; insert into t (id) values (9)");
    await m.says(/table public.t was altered.*changes: true.*reread/);
    await m.from("update t set v = 'x'");
    await m.says(/lacks the large values of \["note"\].*set changes: true/);
  },

  "a job does not wait for the time of an object": async (m) => {
    await m.from(T);
    const folder = join(m.mirrors.folder, m.name);
    await Deno.mkdir(folder);
    const url = m.mirrors.urlOf(`${m.name}_from`);
    await writeManifest(
      folder,
      `source: { postgres_changes: { url: "${url}", tables: [t] } },
       sink: { file: { path: t.parquet, every: 24h } }`,
    );
    const { code, err } = await once(folder, ["--data-dir", "state"]);
    assert.equal(code, 0, err);
    assert((await Deno.stat(join(folder, "t.parquet"))).size > 0);
  },
};
