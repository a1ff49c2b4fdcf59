import { MysqlMirror } from "../../support/mysql/mirror.ts";
import { TestMysql } from "../../support/mysql/start.ts";
import { testMirrors } from "../../support/postgres/mirror.ts";
import { runCases } from "./cases.ts";
import {
  POSTGRES_TARGET_ROWS_CASES,
  TARGET_ROWS_CASES,
  testCrashInFirstRead,
} from "./target_rows_cases.ts";

testMirrors("rows that the sink has before the mirror", "installed", async (t, mirrors) => {
  await runCases(t, mirrors, { ...TARGET_ROWS_CASES, ...POSTGRES_TARGET_ROWS_CASES });

  for (const targetRows of ["refuse", "replace"]) {
    await t.step(`a first read with ${targetRows} continues after a crash`, async () => {
      await using m = await mirrors.create(`crash_${targetRows}`);
      await testCrashInFirstRead(m, targetRows);
    });
  }

  await t.step("from MariaDB", async (t) => {
    await using server = await TestMysql.start("MariaDB");
    for (const [i, [name, body]] of Object.entries(TARGET_ROWS_CASES).entries()) {
      await t.step(name, async () => {
        await using m = await MysqlMirror.create(mirrors, server, `my${i}`, "mysql", "postgres");
        await body(m);
      });
    }
  });
});
