import { MysqlMirror } from "../../support/mysql/mirror.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { testMirrors, withMirrors } from "../../support/postgres/mirror.ts";
import { runCases } from "../mirror/cases.ts";
import { CASES } from "./cases.ts";
import { POSTGRES_CASES } from "./from_postgres.ts";
import { testNegativeZero } from "./negative_zero.ts";
import { TIME_CASES } from "./time_cases.ts";

testWithMysql(
  "values keep their meaning in the user's tables",
  (t, server) =>
    withMirrors("installed", async (mirrors) => {
      for (const [i, [name, body]] of Object.entries({ ...CASES, ...TIME_CASES }).entries()) {
        if (!new RegExp(Deno.env.get("CASE") ?? "").test(name)) continue;
        await t.step(name, async () => {
          await using m = await MysqlMirror.create(mirrors, server, `own${i}`, "mysql", "postgres");
          await body(m);
        });
      }
    }),
);

testWithMysql(
  "a zero keeps its sign",
  (t, server) =>
    withMirrors("installed", async (mirrors) => {
      for (const side of ["postgres", "mysql"] as const) {
        await t.step(`in ${side}`, async () => {
          await using m = await MysqlMirror.create(mirrors, server, `in_${side}`, "mysql", side);
          await testNegativeZero(m);
        });
      }
    }),
);

testMirrors(
  "values keep their meaning in the user's tables",
  "18",
  (t, mirrors) => runCases(t, mirrors, POSTGRES_CASES),
);
