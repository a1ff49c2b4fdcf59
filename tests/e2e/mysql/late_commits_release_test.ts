// MySQL sends a statement to the readers of its log before other sessions see its result.
// A primary that waits for a semisynchronous replica makes that time long.

import type { MysqlMirror } from "../../support/mysql/mirror.ts";
import { TestMysql } from "../../support/mysql/start.ts";
import { until } from "../../support/until.ts";
import { waitForEndOfRead } from "../mirror/cases.ts";
import { testMirrors } from "./mirror_steps.ts";

const SEMISYNCHRONOUS = [
  "--plugin-load=semisync_source.so",
  "--rpl-semi-sync-source-timeout=600000",
];
const MODES = ["ON", "OFF"];
const WAITS = /has logged a transaction and not committed it yet/;

/** No replica answers, so the statement commits only after the source has said that it waits. */
async function commitLate(
  m: MysqlMirror,
  statement: string,
  whileLogged?: () => Promise<void>,
): Promise<void> {
  const committed = m.from(`set global rpl_semi_sync_source_enabled = 1; ${statement}`);
  try {
    await until("the statement in the log", async () => {
      const [status] = await m.from("show status like 'Rpl_semi_sync_source_wait_sessions'");
      return status?.endsWith(",1") || undefined;
    });
    await whileLogged?.();
    await m.says(WAITS);
  } finally {
    await m.from("set global rpl_semi_sync_source_enabled = 0");
    await committed;
  }
  await until("the end of the wait", async () => !WAITS.test(await m.status()) || undefined);
}

async function createDuringStart(m: MysqlMirror): Promise<void> {
  // A first read would end with another look at the catalog.
  const start = () => m.apply({ tables: undefined, snapshot: false });
  await commitLate(m, "create table early (id int primary key)", start);
  await until("the start of the source", async () => {
    return (await m.from("show processlist")).find((it) => it.includes("Binlog Dump"));
  });
}

async function expectMirrored(m: MysqlMirror, table: string, id: number): Promise<void> {
  await m.from(`insert into ${table} values (${id})`);
  await m.equal(`select id from ${table} order by 1`);
  await waitForEndOfRead(m);
}

async function checkLateCommits(m: MysqlMirror): Promise<void> {
  await createDuringStart(m);
  await expectMirrored(m, "early", 1);
  await m.apply({ tables: undefined });
  await expectMirrored(m, "early", 2);
  await commitLate(m, "create table added (id int primary key)");
  await expectMirrored(m, "added", 3);
  await commitLate(m, "rename table early to renamed");
  await expectMirrored(m, "renamed", 4);
}

for (const mode of MODES) {
  Deno.test(`a mirror finds tables whose statements commit late (GTIDs ${mode})`, async (t) => {
    await using server = await TestMysql.start("MySQL", [
      ...SEMISYNCHRONOUS,
      `--gtid-mode=${mode}`,
    ]);
    await testMirrors(t, server, { "create and rename": ["mysql", "postgres", checkLateCommits] });
  });
}
