import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";
import { join } from "@std/path";
import pg from "pg";
import { isMet } from "../../../tests/support/needs/mod.ts";
import { TestPostgres } from "../../../tests/support/postgres/start.ts";
import { MissingTool } from "../support/tools.ts";
import { eachVersion } from "../support/versions.ts";
import {
  expectCount,
  ifBento,
  type Job,
  orderOf,
  type Run,
  runBento,
  runNode,
  writeLines,
} from "./job.ts";

const CUSTOMERS = 50_000;

const TABLE = `create table customers as
    select id, 'Customer ' || id as name, 'user' || id || '@example.com' as email, 'DE' as country,
      timestamptz '2026-01-01' + id * interval '1 minute' as since
    from generate_series(1, ${CUSTOMERS}) id;
  alter table customers add primary key (id); analyze customers`;

/** The factor is prime, so every run of 50,000 orders has each customer once. */
function customerOf(id: number): number {
  return 1 + id * 7_919 % CUSTOMERS;
}

export const lookupJob: Job = {
  name: "lookup",
  title: "JSON lines, the customer from PostgreSQL, to a file",
  records: 400_000,
  async prepare(dir, count) {
    if (!await isMet("postgres")) throw new MissingTool("on Debian: apt-get install postgresql");
    const input = join(dir, "in.jsonl");
    const output = join(dir, "out.jsonl");
    await writeLines(
      input,
      count,
      (id) => JSON.stringify({ ...orderOf(id), customer: customerOf(id) }),
    );
    const server = await TestPostgres.start("server");
    const url = `${server.url}?sslmode=disable`;
    const client = new pg.Client(url);
    await client.connect();
    await client.query(TABLE).finally(() => client.end());
    const checked = (name: string, start: () => Promise<Run>) => async () => {
      const run = await start();
      expectCount(name, await countEnriched(output), count);
      await Deno.remove(output);
      return run;
    };
    const lookup = {
      postgres: { url, table: "customers" },
      column: "id",
      key: "record.json.customer",
      into: "buyer",
    };
    const spec = { source: { file: input }, steps: [{ lookup }], sink: { file: output } };
    return {
      runs: new Map([
        ...eachVersion((program) => checked("conveyor", () => runNode(dir, spec, count, program))),
        ...ifBento(checked("bento", () => runBento(dir, bentoOf(input, url, output)))),
      ]),
      [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
    };
  },
};

function bentoOf(input: string, dsn: string, output: string): object {
  const select = {
    driver: "postgres",
    dsn,
    table: "customers",
    columns: ["*"],
    where: "id = ?",
    args_mapping: "root = [this.customer]",
  };
  const cached = {
    cache: "customers",
    key: "${! this.customer }",
    processors: [{ sql_select: select }],
  };
  const lines = { file: { paths: [input] } };
  return {
    input: { broker: { inputs: [lines], batching: { count: 1_000, period: "100ms" } } },
    pipeline: {
      processors: [{ branch: { processors: [{ cached }], result_map: "root.buyer = this.0" } }],
    },
    cache_resources: [{ label: "customers", memory: {} }],
    output: {
      file: { path: output, codec: "lines" },
      processors: [{ archive: { format: "lines" } }],
    },
  };
}

/** Counts the distinct orders of the file. Throws if one lacks its own customer, or comes twice. */
async function countEnriched(path: string): Promise<number> {
  const ids = new Set<number>();
  for await (const line of createInterface({ input: createReadStream(path) })) {
    const { id, buyer } = JSON.parse(line);
    if (buyer?.name !== `Customer ${customerOf(id)}` || ids.has(id)) {
      throw new Error(`wrong or repeated output: ${line}`);
    }
    ids.add(id);
  }
  return ids.size;
}
