import assert from "node:assert/strict";
import type { Stage } from "../../model/pipeline/mod.ts";
import { eventually } from "../../../tests/support/eventually.ts";
import type { Edge } from "../../../tests/support/pipelines.ts";
import { TestPipeline } from "./fixtures_test.ts";

type Service = { readonly keys: string[]; status: number };

/** Stages whose ids start with `sink` post to one URL, and the others pass their records on. */
async function withKeys(
  edges: Edge[],
  test: (pipeline: TestPipeline, service: Service) => Promise<void>,
): Promise<void> {
  const service: Service = { keys: [], status: 200 };
  await using server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
    service.keys.push(request.headers.get("idempotency-key") ?? "");
    return new Response(null, { status: service.status });
  });
  const url = `http://127.0.0.1:${server.addr.port}/`;
  const changeStage = (stage: Stage): Stage =>
    stage.stageType === "source"
      ? stage
      : stage.id.startsWith("sink")
      ? { ...stage, builtin: "http", config: new Map([["url", url]]) }
      : { ...stage, builtin: "remove", config: new Map([["fields", '["other"]']]) };
  await TestPipeline.run(edges, { services: {}, changeStage }, (it) => test(it, service));
}

Deno.test("each branch has its own key, also with the same content", async () => {
  const toTwoSinks: Edge[] = [["src", "sink1"], ["src", "sink2"]];
  const toOneSink: Edge[] = [["src", "a"], ["src", "b"], ["a", "c"], ["b", "c"], ["c", "sink"]];
  for (const edges of [toTwoSinks, toOneSink]) {
    await withKeys(edges, async (pipeline, { keys }) => {
      await pipeline.node.push([1, 2].map((sequence) => ({ sequence, payload: '{"other":1}' })));
      await eventually("all are committed", () => pipeline.node.committedOffset() === 2n);
      assert.deepEqual([keys.length, new Set(keys).size], [4, 4]);
    });
  }
});

Deno.test("a request keeps its key over a restart", () =>
  withKeys([["src", "sink"]], async (pipeline, service) => {
    const { node } = pipeline;
    const nextKey = async (): Promise<string | undefined> => {
      // One request of the stopped node can still arrive.
      const count = service.keys.length + 1;
      await eventually("it is sent again", () => service.keys.length > count);
      return service.keys[count];
    };
    service.status = 503;
    await node.push([{ sequence: 1, payload: "1" }]);
    const key = await nextKey();
    assert.match(key ?? "", /^[0-9a-f]{32}$/);
    await pipeline.crash();
    assert.equal(await nextKey(), key);
  }));
