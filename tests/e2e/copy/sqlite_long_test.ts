import { DatabaseSync } from "node:sqlite";
import { jobFolder } from "../../support/jobs.ts";
import { testReplace } from "./whole_writes.ts";

Deno.test("a job replaces the rows of a SQLite table", async (t) => {
  await using folder = await jobFolder();
  const location = `${folder.path}/shop.db`;
  const run = (statements: string) => {
    using database = new DatabaseSync(location, { timeout: 10_000 });
    if (!statements.startsWith("select")) return Promise.resolve(database.exec(statements) ?? []);
    const select = database.prepare(statements);
    select.setReturnArrays(true);
    return Promise.resolve(select.all().map(String));
  };
  const tables = () => run("select name from sqlite_schema order by 1");
  await testReplace(t, { location, sink: ["sqlite", `path: "${location}"`], run, tables });
});
