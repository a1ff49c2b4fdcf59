import postgres from "postgres";
import { createDatabase } from "../../support/shared_servers.ts";
import type { Target } from "./whole_writes.ts";

export async function openTarget(): Promise<Target & AsyncDisposable> {
  const database = await createDatabase();
  const sql = postgres(database.url, { max: 1, onnotice() {} });
  const run = async (statements: string) => (await sql.unsafe(statements).values()).map(String);
  return {
    location: database.url,
    sink: ["postgres", `url: "${database.url}"`],
    run,
    tables: () => run("select tablename from pg_tables where schemaname = 'public' order by 1"),
    [Symbol.asyncDispose]: () => sql.end().then(() => database[Symbol.asyncDispose]()),
  };
}
