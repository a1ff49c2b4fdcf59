import { freshSeed } from "../../support/fresh_seeds.ts";
import { jobFolder } from "../../support/jobs.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import {
  type DatabaseClient,
  mysqlClient,
  postgresClient,
  sqliteClient,
} from "./database_clients.ts";
import { databaseStory, folderStory } from "./night_stories.ts";
import { liveNights } from "./seeded_nights.ts";

const SEED = freshSeed();

for (const way of ["copy", "once", "both"] as const) {
  const testNights = async (t: Deno.TestContext, client: DatabaseClient, seed: number) => {
    await t.step("of a folder", () => liveNights(client, folderStory, seed, 30, way));
    await t.step("of a database", () => liveNights(client, databaseStory, seed, 30, way));
  };

  Deno.test(`SQLite is exact after thirty seeded nights, by ${way}`, async (t) => {
    await using folder = await jobFolder();
    await testNights(t, await sqliteClient(folder.path), SEED);
  });

  Deno.test(`PostgreSQL is exact after thirty seeded nights, by ${way}`, async (t) => {
    await using database = await createDatabase();
    await testNights(t, await postgresClient(database.url), SEED + 1);
  });

  testWithMysql(`the target is exact after thirty seeded nights, by ${way}`, async (t, server) => {
    await testNights(t, await mysqlClient(server), SEED + (server.flavor === "MySQL" ? 2 : 3));
  });
}
