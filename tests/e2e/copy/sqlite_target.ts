import { DatabaseSync } from "node:sqlite";
import type { Target } from "./whole_writes.ts";

export function sqliteTarget(location: string): Target {
  const run = (statements: string): Promise<string[]> =>
    Promise.try(() => {
      using database = new DatabaseSync(location, { timeout: 10_000 });
      if (!statements.startsWith("select")) return database.exec(statements) ?? [];
      const select = database.prepare(statements);
      select.setReturnArrays(true);
      return select.all().map(String);
    });
  const tables = () => run("select name from sqlite_schema order by 1");
  return { location, sink: ["sqlite", `path: "${location}"`], run, tables };
}
