// A short form of the cases in `databases_release_test.ts`.

import { createDatabase } from "../../support/shared_servers.ts";
import { CASES } from "./cases.ts";
import { postgresAt } from "./databases.ts";

Deno.test("replaceWhere replaces only its period in PostgreSQL", async () => {
  await using server = await createDatabase();
  const database = await postgresAt(server.url);
  await CASES["a period without rows is emptied, and a dry run counts its rows"](database);
  await CASES["a row outside the condition is a dead letter, and the old rows stay"](database);
});
