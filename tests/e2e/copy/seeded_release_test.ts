import { jobFolder } from "../../support/jobs.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import { mysqlClient, postgresClient, sqliteClient } from "./database_clients.ts";
import { testSeededLoads } from "./seeded_loads.ts";

const SEEDS = 45;

Deno.test("many seeded files leave a table of PostgreSQL right or unchanged", async (t) => {
  await using database = await createDatabase();
  await testSeededLoads(t, await postgresClient(database.url), 100, SEEDS);
});

Deno.test("many seeded files leave a table of SQLite right or unchanged", async (t) => {
  await using folder = await jobFolder();
  await testSeededLoads(t, await sqliteClient(folder.path), 200, SEEDS);
});

testWithMysql("many seeded files leave a table right or unchanged", async (t, server) => {
  await testSeededLoads(t, await mysqlClient(server), server.flavor === "MySQL" ? 300 : 400, SEEDS);
});
