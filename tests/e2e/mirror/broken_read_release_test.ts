// A table without a key, whose first read loses its connection on a node.

import assert from "node:assert/strict";
import { MysqlMirror } from "../../support/mysql/mirror.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { NO_FAULT, TcpProxy } from "../../support/network/tcp_proxy.ts";
import { withMirrors } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";
import { waitForEndOfRead } from "./cases.ts";

const ROW_COUNT = 12_000;
const BYTES_BEFORE_BREAK = 4_000_000;
const ROWS = `with recursive d (i) as (select 0 union all select i + 1 from d where i < 119)
  select 120 * a.i + b.i, repeat('x', 1000) from d a, d b where a.i < ${ROW_COUNT / 120}`;

type Case = { readonly deletes: boolean; readonly changesRow: boolean };

const CASES: Readonly<Record<string, Case>> = {
  "a mirror starts again": { deletes: true, changesRow: true },
  "a sink without deletes gets only the rest": { deletes: false, changesRow: false },
  "a changed row is not skipped, and the repeats are reported": {
    deletes: false,
    changesRow: true,
  },
};

async function testBrokenRead(m: MysqlMirror, { deletes, changesRow }: Case): Promise<void> {
  const isMysql = m.sides[0] === "mysql";
  await m.from(`create table t (id int, v text); insert into t ${ROWS}`);
  if (!isMysql) await m.from("alter table t replica identity full");
  await m.to("create table t (id int, v text)");
  const url = new URL((isMysql ? m.server : m.mirrors).urlOf(`${m.name}_from`));
  const host = "127.0.0.1";
  const proxy = await TcpProxy.listen({ host, port: 0 }, { host, port: Number(url.port) });
  try {
    url.port = String(proxy.port);
    proxy.setFaults((_from, _to, bytes) => ({ ...NO_FAULT, stalled: bytes > BYTES_BEFORE_BREAK }));
    await m.apply({ url: url.href }, { deletes });
    await until("the first rows", async () => (await m.to("select id from t limit 1"))[0]);
    if (changesRow) await m.from("update t set v = 'new' where id = 0");
    await m.from("insert into t values (-1, 'late')");
    proxy.closeConnections();
    proxy.setFaults(() => NO_FAULT);
    await m.equal("select count(distinct id) from t");
    await waitForEndOfRead(m);
    const status = await m.status();
    if (changesRow) await m.equal("select id from t where v = 'new'");
    if (!deletes) assert.equal(/is read from its start/.test(status), changesRow, status);
    if (deletes || !changesRow) {
      assert.deepEqual(await m.to("select count(*) from t"), [`${ROW_COUNT + 1}`], status);
    }
  } finally {
    await proxy.close();
  }
}

testWithMysql(
  "a table without a key has each row once after a broken first read",
  (t, server) =>
    withMirrors("installed", async (mirrors) => {
      for (const side of ["postgres", "mysql"] as const) {
        for (const [i, [name, given]] of Object.entries(CASES).entries()) {
          await t.step(`from ${side}, ${name}`, async () => {
            await using m = await MysqlMirror.create(
              mirrors,
              server,
              `${side}_${i}`,
              side,
              "postgres",
            );
            await testBrokenRead(m, given);
          });
        }
      }
    }),
  ["MariaDB"],
);
