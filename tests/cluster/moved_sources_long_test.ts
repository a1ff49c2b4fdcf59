// The input of these sources is gone before they move.

import assert from "node:assert/strict";
import postgres from "postgres";
import { PROTOS, withCluster } from "../support/cluster.ts";
import { createDatabase } from "../support/shared_servers.ts";
import { until } from "../support/until.ts";
import { applyPipelines, pipelineWhen, Receiver } from "./webhooks.ts";

const env = { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "4" };

Deno.test("waiting rows of postgres and items of poll arrive after their node is stopped", async () => {
  await using database = await createDatabase();
  const run = (statements: string) => {
    const sql = postgres(database.url);
    return sql.unsafe(statements).finally(() => sql.end());
  };
  await run("create table t (n int primary key); insert into t values (1), (2)");
  let items = [{ n: 1 }, { n: 2 }];
  await using api = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => Response.json(items),
  );
  const sources = {
    rows: `{ postgres: { url: "${database.url}", table: t, cursor: [n] } }`,
    items: `{ poll: { url: "http://127.0.0.1:${api.addr.port}/" } }`,
  };
  await withCluster({ env }, async (cluster) => {
    await using receiver = new Receiver();
    const first = cluster.node(1);
    for (const [name, source] of Object.entries(sources)) {
      receiver.status = 503;
      await applyPipelines(cluster, receiver, { [name]: source });
      await pipelineWhen(first, name, (it) => it.backlog >= 2);
      const owner = await until(`${name} has an owner`, async () => {
        const request = { source_id: `${name}/source` };
        const { owners } = await first.client.call(PROTOS.checkpoint.GetSourceOffset, request);
        return cluster.nodes.find(({ id }) => `${id}` === owners[0]?.node_id);
      });
      await owner.stop();
      if (name === "rows") await run("delete from t");
      else items = [];
      receiver.status = 200;
      await until(
        `both ${name} arrive`,
        () => new Set(receiver.numbers(name)).size === 2 || undefined,
      );
      await owner.restart();
      await pipelineWhen(
        first,
        name,
        ({ ledger }) => ledger.delivered === 2 && ledger.accepted === 2,
      );
      assert.deepEqual(receiver.numbers(name), [1, 2]);
    }
  });
});
