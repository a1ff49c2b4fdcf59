// A job that polls into a table without a key: it must not repeat rows and succeed.

import assert from "node:assert/strict";
import postgres from "postgres";
import { withCluster } from "../../support/cluster.ts";
import { needs } from "../../support/needs/mod.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import { until } from "../../support/until.ts";
import { cli } from "../webhooks.ts";
import { manifestOf, runWhen } from "./runs.ts";

Deno.test("a start from the beginning is refused, and the repeats after a lost worker are a problem", async () => {
  await needs("postgres");
  await using database = await createDatabase();
  await using cleanUp = new AsyncDisposableStack();
  const sql = postgres(database.url);
  cleanUp.defer(() => sql.end());
  const countRows = async () => Number((await sql`select count(*) from items`)[0]?.count);
  let lastId = 2;
  let hold: PromiseWithResolvers<void> | undefined;
  await using api = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async ({ url }) => {
      const id = Number(new URL(url).searchParams.get("after")) + 1;
      if (id === 5) await hold?.promise;
      return Response.json({ data: id <= lastId ? [{ id }] : [] });
    },
  );
  const spec = `
  backoff: 0s
  retries: 1
  source: { poll: { url: "http://127.0.0.1:${api.addr.port}/", items: data, cursor: { itemField: id, parameter: after } } }
  sink: { postgres: { url: "${database.url}", table: items, create: true } }`;
  await withCluster({ size: 1, env: { CONVEYOR_JOBS__LEASE_SECS: "2" } }, async (cluster) => {
    const voter = cluster.node(1);
    const worker = await cluster.createWorker().start();
    await Deno.writeTextFile(`${cluster.dir}/a.yaml`, manifestOf("a", spec));
    assert.equal((await cli(voter, "apply", "-f", `${cluster.dir}/a.yaml`)).code, 0);
    assert.equal((await cli(voter, "run", "job", "a")).code, 0);
    const again = await cli(voter, "run", "job", "a", "--from-start");
    assert.match(again.stdout + again.stderr, /items has data, which --from-start would add again/);
    assert.equal((await cli(voter, "run", "job", "a")).code, 0);
    assert.equal(await countRows(), 2);

    lastId = 6;
    hold = Promise.withResolvers();
    await cli(voter, "run", "job", "a", "--no-wait");
    assert.notEqual(
      (await runWhen(voter, "a", ({ status }) => status === "running")).node_id,
      voter.id,
    );
    await until("the worker has written", async () => await countRows() > 2 || undefined)
      .then(() => worker.destroy()).finally(hold.resolve);
    const run = await runWhen(
      voter,
      "a",
      ({ number, ended_at }) => number === 4 && ended_at !== null,
    );
    assert.deepEqual([run.status, run.node_id], ["incorrect", voter.id]);
    assert.match(
      (await cli(voter, "get", "problems")).stdout,
      /job_incorrect.*can be in the target twice/s,
    );
  });
});
