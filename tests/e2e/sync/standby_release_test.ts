import assert from "node:assert/strict";
import postgres from "postgres";
import { copy, jobFolder } from "../../support/jobs.ts";
import { TestPostgres } from "../../support/postgres/start.ts";
import { openPostgres } from "./pair.ts";

Deno.test("a standby that cancels every read ends a sync, and is named with its settings", async () => {
  await using primary = await TestPostgres.start("server", {
    settings: ["max_standby_streaming_delay = 100ms"],
  });
  const sql = postgres(primary.url, { max: 1, onnotice() {} });
  await using _ = { [Symbol.asyncDispose]: () => sql.end() };
  await sql.unsafe(`create table busy as select 1 as n;
    create view slow as select n from busy, pg_sleep(3)`);
  await using standby = await primary.startStandby();
  await using target = await openPostgres();
  await using folder = await jobFolder();
  let hasEnded = false;
  const ended = copy(folder.path, [
    standby.url,
    target.location,
    "--table",
    "slow",
    "--sync",
    "--timeout",
    "3s",
  ])
    .finally(() => hasEnded = true);
  while (!hasEnded) {
    await sql`update busy set n = n + 1`;
    await sql`vacuum busy`;
  }
  const { code, err } = await ended;
  assert.equal(code, 1, err);
  assert.match(err, /is a standby.*hot_standby_feedback.*max_standby_streaming_delay/);
});
