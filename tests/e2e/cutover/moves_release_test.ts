import { MysqlMirror } from "../../support/mysql/mirror.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { testMirrors, withMirrors } from "../../support/postgres/mirror.ts";
import { testFromMysql, testRareColumns, testZeroDates } from "./from_mysql.ts";
import { testFromPostgres } from "./from_postgres.ts";
import { MYSQL_CASES } from "./mysql_cases.ts";

for (const version of ["installed", "18"] as const) {
  testMirrors(
    "an application moves from PostgreSQL",
    version,
    (_, mirrors) => testFromPostgres(mirrors),
  );
}

testWithMysql(
  "an application moves to PostgreSQL",
  (t, server) =>
    withMirrors("installed", async (mirrors) => {
      await t.step("with its schema", () => testFromMysql(mirrors, server));
      await t.step("with rare columns", () => testRareColumns(mirrors, server));
      await t.step("with zero dates", () => testZeroDates(mirrors, server));
    }),
);

testWithMysql(
  "a cut-over from MySQL ends, and says what is known",
  (t, server) =>
    withMirrors("installed", async (mirrors) => {
      for (const [i, [name, body]] of Object.entries(MYSQL_CASES).entries()) {
        if (!new RegExp(Deno.env.get("CASE") ?? "").test(name)) continue;
        await t.step(name, async () => {
          await using m = await MysqlMirror.create(mirrors, server, `m${i}`, "mysql", "postgres");
          await body(m);
        });
      }
    }),
);
