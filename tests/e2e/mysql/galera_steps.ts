// No Galera cluster is packaged. A proxy turns `get_lock` into a function that refuses as such a cluster does.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { Client, Database } from "../../../lib/connectors/mysql/connection/database.ts";
import { MYSQL_SINK } from "../../../lib/connectors/mysql/sink.ts";
import { NamedLocks } from "../../../lib/connectors/mysql/write/named_locks.ts";
import { testContext } from "../../../lib/steps/fixtures_test.ts";
import { writeInJob } from "../../support/job_writes.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import { until } from "../../support/until.ts";

const REFUSAL = "Percona-XtraDB-Cluster prohibits use of GET_LOCK with pxc_strict_mode = ENFORCING";

export async function testWithoutGetLock(server: TestMysql): Promise<void> {
  await server.run("create database galera");
  const run = (statements: string) => server.run(statements, "galera");
  await run(`create function not_lock(name text, secs int) returns int deterministic
    begin signal sqlstate 'HY000' set mysql_errno = 1105, message_text = '${REFUSAL}'; return 0; end`);
  const proxy = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ host: "127.0.0.1", port: server.port, noDelay: true });
    for (const it of [client, upstream]) it.on("error", () => {});
    client.on("data", (chunk: Buffer) => {
      upstream.write(
        Buffer.from(chunk.toString("latin1").replace("get_lock", "not_lock"), "latin1"),
      );
    });
    client.on("close", () => upstream.destroy());
    upstream.pipe(client);
  }).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  using stack = new DisposableStack();
  stack.defer(() => proxy.close());
  const url = `mysql://root@127.0.0.1:${
    (proxy.address() as AddressInfo).port
  }/galera?ssl-mode=disabled`;

  const options = { url, table: "t", create: true, replace: true };
  await writeInJob(MYSQL_SINK, options, [{ id: 1 }]);
  await writeInJob(MYSQL_SINK, options, [{ id: 2, added: "a" }]);
  assert.deepEqual(await run("select concat(floor(id), added) from t"), ["2a"]);

  const database = stack.use(new Database({ url }, 1, testContext()));
  const { signal } = new AbortController();
  const client = new Client(stack.use(await database.connect(signal)), { signal });
  const first = stack.use(new NamedLocks(database));
  const second = stack.use(new NamedLocks(database));
  const take = (locks: NamedLocks, name: string) => locks.take(client, name, "t", 0);
  assert.deepEqual([await take(first, "a"), await take(first, "b")], [true, true]);
  assert.deepEqual([await take(second, "a"), await take(second, "c")], [false, true]);
  first[Symbol.dispose]();
  await until("the free lock", async () => await take(second, "a") || undefined);
  assert.deepEqual(await run("select count(*) from conveyor_locks"), ["0"]);
}
