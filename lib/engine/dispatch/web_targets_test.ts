import assert from "node:assert/strict";
import type { Stage } from "../../model/pipeline/mod.ts";
import { eventually } from "../../../tests/support/eventually.ts";
import { TestPipeline } from "./fixtures_test.ts";

/** Every sink posts a record `t1` to `/SINK/t`. `received` has the paths and payloads that got status 200. */
async function withSinks(
  sinks: readonly string[],
  respond: (request: string) => number | Promise<number>,
  test: (
    pipeline: TestPipeline,
    received: string[],
    push: (...names: string[]) => Promise<unknown>,
  ) => Promise<void>,
): Promise<void> {
  const received: string[] = [];
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      const text = `${new URL(request.url).pathname}${(await request.json()).n}`;
      const status = await respond(text);
      if (status === 200) received.push(text);
      return new Response(null, { status });
    },
  );
  const changeStage = (stage: Stage) => {
    const url = `http://127.0.0.1:${server.addr.port}/${stage.id}/\${record.json.t}`;
    return sinks.includes(stage.id)
      ? { ...stage, builtin: "http", config: new Map([["url", url]]) }
      : stage;
  };
  const options = { services: {}, changeStage, limits: { drainSinksMs: 0 } };
  await TestPipeline.run(sinks.map((id) => ["src", id] as const), options, (pipeline) => {
    let sequence = 0;
    const push = (...names: string[]) =>
      pipeline.node.push(
        names.map(([t, n]) => ({ sequence: ++sequence, payload: JSON.stringify({ t, n }) })),
      );
    return test(pipeline, received, push);
  });
}

Deno.test("later batches tell a failing target from an outage", () =>
  withSinks(["sink"], (it) => it.includes("/x") ? 403 : 200, async (pipeline, received, push) => {
    await push("x1");
    await eventually("it is blocked", () => pipeline.node.stage("sink").blockedBy !== undefined);
    for (const name of ["x2", "a3", "a4"]) await push(name);
    await eventually("all are committed", () => pipeline.node.committedOffset() === 4n);
    assert.deepEqual(received, ["/sink/a3", "/sink/a4"]);
    assert.deepEqual(pipeline.deadLetters().map(({ sequence }) => sequence), ["1", "2"]);
  }));

Deno.test("batches that are sent early wait behind a record that is retried", async () => {
  const statuses: number[] = [];
  let [isDown, hasLookedAhead] = [true, false];
  const respond = (it: string) => {
    // The outage ends between two calls that have all three batches.
    if (isDown && hasLookedAhead && it.endsWith("a1")) [isDown, statuses[0]] = [false, 500];
    hasLookedAhead ||= it.endsWith("b3");
    return isDown ? 403 : statuses.shift() ?? 200;
  };
  await withSinks(["sink"], respond, async ({ node }, received, push) => {
    await push("a1");
    await eventually("it is blocked", () => node.stage("sink").blockedBy !== undefined);
    for (const name of ["a2", "b3"]) await push(name);
    await eventually("all are committed", () => node.committedOffset() === 3n);
    assert.deepEqual(received.map((it) => it.slice(-2)), ["a1", "a2", "b3"]);
  });
});

Deno.test("a stop commits what all sinks have answered, also if a request hangs", async () => {
  const answer = Promise.withResolvers<number>();
  let isHanging = false;
  const respond = (it: string) => it === "/sink2/a3" ? (isHanging = true, answer.promise) : 200;
  await withSinks(["sink", "sink2"], respond, async ({ node, dispatcher }, received, push) => {
    await push("a1", "a2", "a3", "a4");
    await eventually("one sink hangs", () => isHanging && received.includes("/sink/a4"));
    await dispatcher.stop(1).finally(() => answer.resolve(503));
    await node.router.stop();
    assert.deepEqual([node.committedOffset(), node.ledger.delivered, node.ledger.waiting], [
      2n,
      2,
      2,
    ]);
  });
});
