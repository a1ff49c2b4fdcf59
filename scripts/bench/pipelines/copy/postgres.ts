/** The PostgreSQL server of the benchmark `copy`, and its table. */
import pg from "pg";
import { isMet } from "../../../../tests/support/needs/mod.ts";
import { TestPostgres } from "../../../../tests/support/postgres/start.ts";
import { MissingTool, requireTools } from "../../support/tools.ts";

export const TABLE = `create table orders (id bigint, status text, net numeric, customer text,
  email text, country text, at timestamptz, note text)`;
export const KEYED_TABLE: string = TABLE.replace("id bigint", "$& primary key");

export type Database = AsyncDisposable & { readonly url: string; readonly client: pg.Client };

export function psqlCopy(url: string, direction: "from" | "to", path: string): string[] {
  return ["psql", url, "-c", `\\copy orders ${direction} '${path}' csv header`];
}

export async function startDatabase(settings: readonly string[] = []): Promise<Database> {
  if (!await isMet("postgres")) throw new MissingTool("on Debian: apt-get install postgresql");
  requireTools("psql");
  const server = await TestPostgres.start("server", { settings });
  const url = `${server.url}?sslmode=disable`;
  const client = new pg.Client(url);
  await client.connect();
  await client.query("alter system set fsync = on");
  await client.query("select pg_reload_conf()");
  const stop = () => client.end().then(() => server[Symbol.asyncDispose]());
  return { url, client, [Symbol.asyncDispose]: stop };
}
