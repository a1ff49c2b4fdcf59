import { join } from "@std/path";
import { jobFolder } from "../../support/jobs.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import { expectDeferrableKey, runCases } from "./cases.ts";
import { mysqlAt, postgresAt, sqliteAt } from "./databases.ts";

/** The rules of Berlin for 2025. A new server has no named zones. */
const ADD_ZONE = `insert into mysql.time_zone values (1, 'N');
  insert into mysql.time_zone_name values ('Test/Berlin', 1);
  insert into mysql.time_zone_transition_type values (1, 0, 3600, 0, 'CET'), (1, 1, 7200, 1, 'CEST');
  insert into mysql.time_zone_transition values (1, 1743296400, 1), (1, 1761440400, 0)`;

Deno.test("periods and replaceWhere in SQLite", async (t) => {
  await using folder = await jobFolder();
  await runCases(t, sqliteAt(join(folder.path, "shop.db")));
});

Deno.test("periods and replaceWhere in PostgreSQL", async (t) => {
  await using server = await createDatabase();
  const database = await postgresAt(server.url);
  await runCases(t, database);
  await t.step("a deferrable key", () => expectDeferrableKey(database));
});

testWithMysql("periods and replaceWhere", async (t, server) => {
  await server.run(ADD_ZONE);
  await server.restart();
  await t.step("behind UTC", async (t) => runCases(t, await mysqlAt(server, "west", "-07:00")));
  await t.step(
    "in a zone whose clocks go back",
    async (t) => runCases(t, await mysqlAt(server, "berlin", "Test/Berlin")),
  );
});
