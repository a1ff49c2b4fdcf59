import assert from "node:assert/strict";
import { FEATURE_VERSION } from "../../cluster/state/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { eventually } from "../../../tests/support/eventually.ts";
import { TestPipeline } from "./fixtures_test.ts";

type Service = {
  /** The bodies, by their key. */
  readonly stored: Map<string | null, string>;
  requestCount: number;
  /** Undefined: no response until the request is cancelled. */
  status: number | undefined;
};

/** The sink sends batches to a service that stores each key once, whatever it responds. */
async function withService(
  status: Service["status"],
  test: (pipeline: TestPipeline, service: Service) => Promise<void>,
  options: Readonly<Record<string, string>> = {},
): Promise<void> {
  const service: Service = { stored: new Map(), requestCount: 0, status };
  const end = Promise.withResolvers<void>();
  const address = { hostname: "127.0.0.1", port: 0, onListen() {} };
  await using server = Deno.serve(address, async (request) => {
    service.stored.set(request.headers.get("idempotency-key"), await request.text());
    service.requestCount++;
    if (service.status === undefined) await end.promise;
    return new Response(null, { status: service.status ?? 200 });
  });
  const config = new Map([["url", `http://127.0.0.1:${server.addr.port}/`], ["batch", "json"]]);
  for (const [name, value] of Object.entries(options)) config.set(name, value);
  const deadLetter = { serviceName: "", maxRetries: 100, initialBackoff: 60_000 };
  const changeStage = (stage: Stage): Stage =>
    stage.id === "sink" ? { ...stage, builtin: "http", config } : stage;
  const all = { services: {}, changeStage, deadLetter };
  await TestPipeline.run([["src", "sink"]], all, async (pipeline) => {
    await pipeline.node.plane.propose({ type: "raise_feature_version", version: FEATURE_VERSION });
    await test(pipeline, service);
  }).finally(end.resolve);
}

function push({ node }: TestPipeline, partition: number, ...numbers: number[]): Promise<string[]> {
  return node.push(numbers.map((sequence) => ({ partition, sequence, payload: `${sequence}` })));
}

async function restart(pipeline: TestPipeline): Promise<void> {
  await pipeline.dispatcher.stop(1);
  await pipeline.node.router.stop();
  await pipeline.node.restart();
  pipeline.start();
}

async function finish({ node }: TestPipeline, service: Service, count: number): Promise<string[]> {
  service.status = 200;
  await eventually("all are delivered", () => node.ledger.delivered === count);
  return [...service.stored.values()];
}

Deno.test("an unanswered batch is repeated alone after a stop", async () => {
  for (const status of [504, undefined]) {
    await withService(status, async (pipeline, service) => {
      await push(pipeline, 0, 1, 2);
      for (const next of [3, 4]) {
        const count = service.requestCount;
        await eventually("it is sent", () => service.requestCount > count);
        await push(pipeline, 0, next);
        await restart(pipeline);
      }
      const [first, ...others] = await finish(pipeline, service, 4);
      assert.deepEqual([first, others.flatMap((it) => JSON.parse(it))], ["[1,2]", [3, 4]]);
    });
  }
});

Deno.test("an unanswered batch is not merged with records of another partition", () =>
  withService(504, async (pipeline, service) => {
    await push(pipeline, 0, 1, 2);
    await eventually("it is repeated", () => service.requestCount > 1);
    await push(pipeline, 1, 7);
    const count = service.requestCount;
    await eventually("it is repeated again", () => service.requestCount > count + 2);
    assert.deepEqual(await finish(pipeline, service, 3), ["[1,2]", "[7]"]);
  }));

Deno.test("a warning counts the records of an unanswered batch that a start cannot repeat", () =>
  withService(503, async (pipeline, service) => {
    await push(pipeline, 0, 1, 2);
    await push(pipeline, 1, 7);
    const isMerged = (body: string) => JSON.parse(body).length === 3;
    await eventually("they are merged", () => service.stored.values().some(isMerged));
    service.status = 504;
    const count = service.requestCount;
    await eventually("it is repeated", () => service.requestCount > count + 1);
    await restart(pipeline);
    await finish(pipeline, service, 3);
    assert.match(
      JSON.stringify(pipeline.node.stage("sink").warnings),
      /3 records can arrive a second/,
    );
  }));

Deno.test("a batch that has got status 500 keeps its key over a stop", async () => {
  for (const [first, options] of [[[1, 2], { halve: "false" }], [[1], {}]] as const) {
    await withService(500, async (pipeline, service) => {
      await push(pipeline, 0, ...first);
      await eventually("it has failed", () => pipeline.node.stage("sink").errors > 0);
      await push(pipeline, 0, 3, 4);
      service.status = 200;
      await restart(pipeline);
      assert.deepEqual(await finish(pipeline, service, first.length + 2), [`[${first}]`, "[3,4]"]);
    }, options);
  }
});

Deno.test("a start warns of the rest of a batch that was halved after status 500", () =>
  withService(500, async (pipeline, service) => {
    await push(pipeline, 0, 1, 2, 3, 4);
    await eventually("it has failed", () => pipeline.node.stage("sink").errors > 0);
    service.status = 200;
    await restart(pipeline);
    await finish(pipeline, service, 4);
    assert.match(pipeline.node.stage("sink").warnings.join(), /3 records can arrive a second/);
  }));

Deno.test("the timeout of a built-in sink gets a warning, and its outage none", async () => {
  for (const status of [undefined, 503]) {
    await withService(status, async (pipeline, service) => {
      await push(pipeline, 0, 1, 2);
      await eventually("it is repeated", () => service.requestCount > 1);
      await finish(pipeline, service, 2);
      const expected = status === undefined ? /second time: the target has not confirmed/ : /^$/;
      assert.match(pipeline.node.stage("sink").warnings.join(), expected);
    }, status === undefined ? { timeoutMs: "100" } : {});
  }
});

Deno.test("the next start warns of a call that a stop has cancelled", async () => {
  const cases = [["none", /a stop cancelled its call/], ["json", /has not confirmed/]] as const;
  for (const [batch, warning] of cases) {
    await withService(undefined, async (pipeline, service) => {
      await push(pipeline, 0, 1, 2);
      await eventually("it is sent", () => service.requestCount > 0);
      service.status = 200;
      await restart(pipeline);
      assert.deepEqual((await finish(pipeline, service, 2)).flatMap((it) => JSON.parse(it)), [
        1,
        2,
      ]);
      assert.match(pipeline.node.stage("sink").warnings.join(), warning);
    }, { batch });
  }
});
