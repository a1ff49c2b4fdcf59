import { jobFolder } from "../../support/jobs.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import { postgresClient, sqliteClient } from "./database_clients.ts";
import { testSeededLoads } from "./seeded_loads.ts";

Deno.test("a seeded file leaves a table of PostgreSQL right or unchanged", async (t) => {
  await using database = await createDatabase();
  await testSeededLoads(t, await postgresClient(database.url), 1, 6);
});

Deno.test("a seeded file leaves a table of SQLite right or unchanged", async (t) => {
  await using folder = await jobFolder();
  await testSeededLoads(t, await sqliteClient(folder.path), 7, 6);
});
