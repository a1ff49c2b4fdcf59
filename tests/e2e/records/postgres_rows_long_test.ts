// A file through filter and set into PostgreSQL, while the node is killed: exactly the expected rows.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { join } from "@std/path";
import postgres from "postgres";
import { runProgram, TestNode, withTempDir } from "../../support/nodes.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import { until } from "../../support/until.ts";

/** ROWS=1000000 for a longer run. */
const ROWS = Number(Deno.env.get("ROWS") ?? 50_000);
const TEST = `${ROWS} rows reach PostgreSQL exactly once, although the node is killed three times`;
const CHUNK = 10_000;
/** The sink creates the table from these. */
const FIRST_ROWS = Math.floor(ROWS / 10);

const manifest = (folder: string) => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: orders }
spec:
  source: { file: { path: ${folder}/orders.jsonl, follow: true } }
  steps:
    - filter: record.json.status != "cancelled"
    - set: { gross: "round(record.json.net * 1.19, 2)" }
  sink: { postgres: { url: { env: DATABASE_URL }, table: orders, key: [id], create: true } }
`;

const isKept = (id: number) => id % 10 !== 0;

async function writeOrders(path: string, first: number, last: number): Promise<void> {
  using file = await Deno.open(path, { append: true, create: true });
  for (let start = first; start <= last; start += CHUNK) {
    const ids = Array.from({ length: Math.min(CHUNK, last + 1 - start) }, (_, i) => start + i);
    const lines = ids.map((id) =>
      `{"id":${id},"status":"${isKept(id) ? "new" : "cancelled"}","net":${id / 100}}\n`
    );
    const bytes = Buffer.from(lines.join(""));
    for (let at = 0; at < bytes.length;) at += await file.write(bytes.subarray(at));
  }
}

async function run(folder: string): Promise<void> {
  await using server = await createDatabase();
  const sql = postgres(server.url, { onnotice: () => {} });
  await writeOrders(join(folder, "orders.jsonl"), 1, FIRST_ROWS);
  await Deno.writeTextFile(join(folder, "orders.yaml"), manifest(folder));
  const options = {
    dataDir: join(folder, "data"),
    env: { CONVEYOR_STEPS__PATHS: folder, DATABASE_URL: server.url },
  };
  const countRows = async () => {
    const [row] = await sql`select count(*)::int as count from orders`.catch(() => []);
    return Number(row?.count ?? 0);
  };
  const expected = Array.from({ length: ROWS }, (_, i) => i + 1).filter(isKept);
  let count = 0;
  const waitFor = (share: number) =>
    until(`${share} of the rows`, async () => {
      count = await countRows();
      return count >= share * expected.length || undefined;
    }, { progress: () => count, everyMs: 100 });
  let node = await TestNode.start(options);
  const start = performance.now();
  try {
    const args = ["apply", "-f", join(folder, "orders.yaml"), "--server", node.address];
    const { code, stderr } = await runProgram(args);
    assert.equal(code, 0, stderr);
    await until("the table", async () => await countRows() > 0 || undefined);
    // The sink waits for an uncommitted row with the same key, so it cannot finish before a kill.
    const kills = await Promise.all([0.2, 0.4, 0.7].map(async (share) => {
      const id = expected[Math.floor((share + 0.25) * expected.length)]!;
      const holder = await sql.reserve();
      await holder`begin`;
      await holder`insert into orders (id) values (${id})`;
      return { share, holder };
    }));
    await writeOrders(join(folder, "orders.jsonl"), FIRST_ROWS + 1, ROWS);
    for (const { share, holder } of kills) {
      await waitFor(share);
      await node.crash();
      assert.ok(await countRows() < expected.length, "it must be killed while it works");
      await holder`rollback`;
      holder.release();
      node = await TestNode.start(options);
    }
    await waitFor(1);
  } finally {
    await node.crash();
  }
  console.log(`${Math.round(1_000 * ROWS / (performance.now() - start))} rows per second`);
  const [sums] = await sql`select count(*)::int as count, sum(id)::text as ids,
    count(*) filter (where gross = round(net * 1.19, 2))::int as right from orders`;
  await sql.end();
  const ids = String(expected.reduce((sum, id) => sum + id, 0));
  assert.deepEqual({ ...sums }, { count: expected.length, ids, right: expected.length });
}

Deno.test(TEST, () => withTempDir(run));
