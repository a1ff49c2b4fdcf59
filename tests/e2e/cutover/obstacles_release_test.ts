import { MysqlMirror } from "../../support/mysql/mirror.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { testMirrors, withMirrors } from "../../support/postgres/mirror.ts";
import {
  JUDGMENT_CASES,
  MARIADB_JUDGMENT_CASES,
  POSTGRES_JUDGMENT_CASES,
} from "./judgment_cases.ts";
import { PLAN_CASES } from "./plan_cases.ts";

const TITLE = "a move names its obstacles early, and compares what has changed";

/** CASE=TEXT selects some. */
async function runInTurn<M extends AsyncDisposable>(
  t: Deno.TestContext,
  cases: Readonly<Record<string, (m: M) => Promise<void>>>,
  create: (name: string) => Promise<M>,
): Promise<void> {
  for (const [i, [name, body]] of Object.entries(cases).entries()) {
    if (!new RegExp(Deno.env.get("CASE") ?? "").test(name)) continue;
    await t.step(name, async () => {
      await using m = await create(`m${i}`);
      await body(m);
    });
  }
}

testWithMysql(
  TITLE,
  (t, server) =>
    withMirrors(
      "installed",
      (mirrors) =>
        runInTurn(t, { ...PLAN_CASES, ...JUDGMENT_CASES, ...MARIADB_JUDGMENT_CASES }, (name) =>
          MysqlMirror.create(mirrors, server, name, "mysql", "postgres")),
    ),
  ["MariaDB"],
);

testMirrors(
  TITLE,
  "18",
  (t, mirrors) =>
    runInTurn(t, { ...JUDGMENT_CASES, ...POSTGRES_JUDGMENT_CASES }, (name) => mirrors.create(name)),
);
