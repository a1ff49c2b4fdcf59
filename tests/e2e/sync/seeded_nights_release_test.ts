import { freshSeed } from "../../support/fresh_seeds.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { mysqlOpener, openPostgres } from "./pair.ts";
import { liveSyncedNights } from "./seeded_nights.ts";

const SEED = freshSeed();

Deno.test("PostgreSQL is exact after thirty synced nights", () =>
  liveSyncedNights(openPostgres, openPostgres, SEED, 30));

testWithMysql("the target is exact after fifteen synced nights", async (t, server) => {
  const open = mysqlOpener(server);
  await t.step("from PostgreSQL", () => liveSyncedNights(openPostgres, open, SEED + 1, 15));
  await t.step("to PostgreSQL", () => liveSyncedNights(open, openPostgres, SEED + 2, 15));
});
