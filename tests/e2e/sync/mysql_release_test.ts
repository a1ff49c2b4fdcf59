import { testWithMysql } from "../../support/mysql/start.ts";
import { testSync } from "./cases.ts";
import { mysqlOpener, openPostgres } from "./pair.ts";

testWithMysql("a sync", async (t, server) => {
  const open = mysqlOpener(server);
  await t.step("within the server", (t) => testSync(t, open, open));
  await t.step("from PostgreSQL", (t) => testSync(t, openPostgres, open));
  await t.step("to PostgreSQL", (t) => testSync(t, open, openPostgres));
});
