import { freshSeed } from "../../support/fresh_seeds.ts";
import { jobFolder } from "../../support/jobs.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import { mysqlClient, postgresClient, sqliteClient } from "./database_clients.ts";
import { testSeededLoads } from "./seeded_loads.ts";

const FIRST = freshSeed();
const SEEDS = 24;

Deno.test("many seeded files leave a table of PostgreSQL right or unchanged", async (t) => {
  await using database = await createDatabase();
  await testSeededLoads(t, await postgresClient(database.url), FIRST, SEEDS);
});

Deno.test("many seeded files leave a table of SQLite right or unchanged", async (t) => {
  await using folder = await jobFolder();
  await testSeededLoads(t, await sqliteClient(folder.path), FIRST + SEEDS, SEEDS);
});

testWithMysql("many seeded files leave a table right or unchanged", async (t, server) => {
  const first = FIRST + SEEDS * (server.flavor === "MySQL" ? 2 : 3);
  await testSeededLoads(t, await mysqlClient(server), first, SEEDS);
});
