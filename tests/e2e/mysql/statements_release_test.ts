// CI runs the same cases on MariaDB.

import { TestMysql } from "../../support/mysql/start.ts";
import { testMirrors } from "../../support/postgres/mirror.ts";
import { testStatements } from "./statement_cases.ts";

testMirrors("the catalog of MySQL shows what statements do", "installed", async (t, mirrors) => {
  await using server = await TestMysql.start("MySQL");
  await testStatements(t, mirrors, server);
});
