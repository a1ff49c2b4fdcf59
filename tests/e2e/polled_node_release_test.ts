// The engine tells a polling source whether its sinks have keys.

import assert from "node:assert/strict";
import { testMirrors } from "../support/postgres/mirror.ts";
import { until } from "../support/until.ts";

testMirrors(
  "a node fills a new column only while its sinks have keys",
  "installed",
  async (_, mirrors) => {
    const m = await mirrors.create("polled");
    const source = {
      postgres: { url: mirrors.urlOf("polled_from"), table: "t", interval: "100ms" },
    };
    const sink = { url: mirrors.urlOf("polled_to"), table: "t", create: true };
    const arrives = (row: string): Promise<boolean> =>
      until(row, async () => `${await m.to("table t").catch(() => [])}` === row || undefined);
    await m.from("create table t (id serial primary key); insert into t default values");
    await m.apply({}, {}, { source, sink: { postgres: { ...sink, key: ["id"] } } });
    await arrives("1");
    await m.from("alter table t add a int default 7");
    await arrives("1,7");
    await m.apply({}, {}, { source, sink: { postgres: sink } });
    await m.from("alter table t add b int default 8");
    await until(
      "a warning",
      async () => /new or changed column "b"/.exec(await m.status()) ?? undefined,
    );
    assert.deepEqual(await m.to("table t"), ["1,7"]);
  },
);
