import { jobFolder } from "../../support/jobs.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import { postgresClient, sqliteClient } from "./database_clients.ts";
import { databaseStory, folderStory } from "./night_stories.ts";
import { liveNights } from "./seeded_nights.ts";

for (const way of ["copy", "once"] as const) {
  Deno.test(`five seeded nights of a folder leave SQLite exact, by ${way}`, async () => {
    await using folder = await jobFolder();
    await liveNights(await sqliteClient(folder.path), folderStory, 1, 5, way);
  });

  Deno.test(`five seeded nights of a database leave PostgreSQL exact, by ${way}`, async () => {
    await using database = await createDatabase();
    await liveNights(await postgresClient(database.url), databaseStory, 2, 5, way);
  });
}
