// Changes that the binary log lacks.

import assert from "node:assert/strict";
import { MysqlMirror } from "../../support/mysql/mirror.ts";
import { TestMysql } from "../../support/mysql/start.ts";
import { testMirrors } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";
import { T, waitForEndOfRead } from "../mirror/cases.ts";
import { openChanges } from "./changes_steps.ts";
import { testStatements } from "./statement_cases.ts";

testMirrors("changes that MariaDB does not log", "installed", async (t, mirrors) => {
  await using server = await TestMysql.start("MariaDB");

  await t.step("the catalog shows what statements do", (t) => testStatements(t, mirrors, server));

  await t.step(
    "only verify finds writes with sql_log_bin = 0, or with the log off during a stop",
    async () => {
      await using m = await MysqlMirror.create(mirrors, server, "unlogged", "mysql", "postgres");
      await m.from(T);
      await m.apply();
      await m.equal("select * from t order by 1");
      await waitForEndOfRead(m);
      // It returns when the position is committed.
      assert.equal((await m.post("verify")).equal, true);
      await m.from("set sql_log_bin = 0; delete from t where id = 1");
      await m.whileStopped(async () => {
        await server.restart(["--skip-log-bin"]);
        await m.from("delete from t where id = 2");
        await server.restart();
      });
      await m.from("insert into t values (4, 'd')");
      await m.equal("select * from t where id = 4");
      assert.equal(await m.status(), "");
      const { tables: [{ differences }] } = await m.post("verify");
      const keys = differences.map((it: { key: string }) => it.key);
      assert.deepEqual(keys.sort(), ['{"id":1}', '{"id":2}']);
    },
  );

  await t.step(
    "a replica without log_slave_updates blocks, unless it is writable and that is accepted",
    async () => {
      await using replica = await server.copy(["--skip-log-slave-updates"]);
      await replica.run(`set global gtid_slave_pos = @@gtid_binlog_pos;
      change master to master_host = '127.0.0.1', master_port = ${server.port},
        master_user = 'root', master_use_gtid = slave_pos;
      start replica`);
      await server.run(T);
      await until(
        "the table is replicated",
        () => replica.run("select 1 from t").catch(() => undefined),
      );
      await assert.rejects(
        openChanges(replica.url, ["t"]).read(),
        /acceptUnlogged: \[replication\]/,
      );
      const source = openChanges(replica.url, ["t"], { acceptUnlogged: ["replication"] });
      await source.read();
      await replica.run("set global read_only = 1");
      await assert.rejects(source.read(), /set log_slave_updates/);
    },
  );
});
