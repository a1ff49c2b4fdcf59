// The page shows the WAL that a source retains, and what stays of a deleted pipeline.

import assert from "node:assert/strict";
import postgres from "postgres";
import { runProgram, withNode, withTempDir } from "../support/nodes.ts";
import { TestPostgres } from "../support/postgres/start.ts";
import { checkAccessibility, openPage, testInBrowser } from "./browser.ts";

const TEST = "the page shows retained WAL, and says how to drop a slot that stays";

const manifest = (url: string) => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: mirror }
spec:
  source: { postgres_changes: { url: "${url}", tables: [orders] } }
  sink: { stdout: {} }
`;

testInBrowser(TEST, async (browser) => {
  await using server = await TestPostgres.start("server", { settings: ["wal_level = logical"] });
  const sql = postgres(server.url);
  await sql`create table orders (id int primary key)`.finally(() => sql.end());
  await withTempDir((dir) =>
    withNode(async (node) => {
      const url = `http://${(await node.process.event("serving")).http}`;
      await Deno.writeTextFile(`${dir}/mirror.yaml`, manifest(server.url));
      await runProgram(["apply", "-f", `${dir}/mirror.yaml`, "--server", node.address]);
      const { page, errors } = await openPage(browser, `${url}/pipelines/mirror`);
      await page.getByRole("row", { name: /^source Retained WAL [\d.]+ k?B$/ }).waitFor();
      await checkAccessibility(page);
      assert.deepEqual(errors, []);

      await server.stop();
      const response = await fetch(`${url}/api/pipelines/mirror?force=true`, { method: "DELETE" });
      assert.match(
        (await response.json()).warning,
        /cannot connect.*run `select pg_drop_replication_slot\('conveyor_mirror_source_\w+'\); drop publication/,
      );
    })
  );
});
