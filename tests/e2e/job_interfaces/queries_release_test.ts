// A job that is stopped must leave no query running in its source.

import { jobFolder, start, writeManifest } from "../../support/jobs.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { needs } from "../../support/needs/mod.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import { until } from "../../support/until.ts";
import type { Database } from "../periods/cases.ts";
import { mysqlAt, postgresAt } from "../periods/databases.ts";

/** `listRunning` selects the statements that the server runs. */
async function expectQueryEnds(database: Database, listRunning: string): Promise<void> {
  await needs("signals");
  await using folder = await jobFolder();
  const values = Array.from({ length: 3_000 }, (_, i) => `(${i})`);
  await database.run(`create table big (n int); insert into big values ${values}`);
  const query = "select sum(a.n + b.n + c.n) as endless from big a, big b, big c";
  const source = `{ ${database.step}: { ${database.options}, query: "${query}" } }`;
  await writeManifest(folder.path, `source: ${source}, sink: { stdout: {} }`);
  const isRunning = async () => (await database.run(listRunning)).some((it) => /endless/.test(it));
  const job = start(folder.path, []);
  await until("the query runs", async () => await isRunning() || undefined);
  job.child.kill("SIGTERM");
  await job.ended;
  await until("the query has ended", async () => !await isRunning() || undefined);
}

Deno.test("the query of a job ends with it in PostgreSQL", async () => {
  await using server = await createDatabase();
  const running =
    "select query from pg_stat_activity where state = 'active' and clock_timestamp() - query_start > '0.5 s'";
  await expectQueryEnds(await postgresAt(server.url), running);
});

testWithMysql("the query of a job ends with it", async (_, server) => {
  const running = "select info from information_schema.processlist where time > 0";
  await expectQueryEnds(await mysqlAt(server, "shop", "+00:00"), running);
});
