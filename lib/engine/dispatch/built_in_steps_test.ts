import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import type { Stage } from "../../model/pipeline/mod.ts";
import { eventually } from "../../../tests/support/eventually.ts";
import { collectPayloads, UserService } from "../../../tests/support/user_services.ts";
import { TestPipeline } from "./fixtures_test.ts";

const EDGES = [["src", "only_new"], ["only_new", "gross"], ["gross", "sink"]] as const;

/** Stages that run built-in steps, with their options. */
const STEPS: Readonly<Record<string, readonly [builtin: string, Record<string, string>]>> = {
  only_new: ["filter", { where: 'record.json.status == "new"' }],
  gross: ["set", { gross: "record.json.net * 2" }],
};

function withStep(stage: Stage): Stage {
  const [builtin, options] = STEPS[stage.id] ?? [""];
  return builtin === ""
    ? stage
    : { ...stage, builtin, config: new Map(Object.entries(options ?? {})) };
}

const order = (sequence: number, status: string) => {
  return { sequence, payload: JSON.stringify({ net: sequence, status }) };
};

Deno.test("records pass built-in transforms on their way to a service", async () => {
  const received: string[] = [];
  const services = {
    sink: await UserService.sink(collectPayloads((payloads) => void received.push(...payloads))),
  };
  await TestPipeline.run([...EDGES], { services, changeStage: withStep }, async ({ node }) => {
    await node.push([order(1, "new"), order(2, "cancelled"), order(3, "new")]);
    await eventually("all records are committed", () => node.committedOffset() === 3n);
    assert.deepEqual(received.map((payload) => JSON.parse(payload).gross), [2, 6]);
    assert.equal(node.ledger.filtered, 1);
  });
});

Deno.test("a record that an expression cannot read becomes a dead letter", async () => {
  const services = { sink: await UserService.sink(collectPayloads(() => {})) };
  await TestPipeline.run([...EDGES], { services, changeStage: withStep }, async (pipeline) => {
    await pipeline.node.push([{ sequence: 1, payload: '{"status":"new","net":"much"}' }]);
    await eventually("it is committed", () => pipeline.node.committedOffset() === 1n);
    const [letter] = pipeline.deadLetters();
    assert.equal(letter?.attempts, 1);
    assert.match(letter.error, /net|string/);
  });
});

Deno.test("dead letters are written by a built-in sink, and copies are kept", async () => {
  const folder = await Deno.makeTempDir();
  const path = `${folder}/rejects.jsonl`;
  const services = { sink: await UserService.sink(collectPayloads(() => {})) };
  const builtIn = { builtin: "file", config: new Map([["path", path]]) };
  const deadLetter = { serviceName: "rejects", keep: true, builtIn };
  const options = { services, changeStage: withStep, deadLetter };
  await TestPipeline.run([...EDGES], options, async (pipeline) => {
    const payload = '{"status":"new","net":"much"}';
    await pipeline.node.push([order(1, "new"), { sequence: 2, payload }]);
    await eventually("both are committed", () => pipeline.node.committedOffset() === 2n);
    assert.deepEqual(JSON.parse(await Deno.readTextFile(path)).payload, JSON.parse(payload));
    assert.equal(pipeline.deadLetters().length, 1);
    const { delivered, dead } = pipeline.node.ledger;
    assert.deepEqual([delivered, dead], [1, 1]);
  });
  await Deno.remove(folder, { recursive: true });
});

Deno.test("a sink whose file cannot be written blocks its stage, and goes on later", async () => {
  const folder = await Deno.makeTempDir();
  const path = `${folder}/orders.db`;
  await Deno.mkdir(path);
  const changeStage = (stage: Stage): Stage =>
    stage.id !== "sink" ? withStep(stage) : {
      ...stage,
      builtin: "sqlite",
      config: new Map([["path", path], ["table", "orders"], ["create", "true"]]),
    };
  await TestPipeline.run([...EDGES], { services: {}, changeStage }, async ({ node }) => {
    await node.push([order(1, "new")]);
    await eventually("the stage is blocked", () => node.stage("sink").blockedBy !== undefined);
    assert.equal(node.committedOffset(), 0n);
    await Deno.remove(path);
    await eventually("the record is written", () => node.committedOffset() === 1n);
  });
  await Deno.remove(folder, { recursive: true });
});

Deno.test("a web service with a rate limit gets every record once", async () => {
  const received: number[] = [];
  let requestCount = 0;
  const address = { hostname: "127.0.0.1", port: 0, onListen: () => {} };
  await using server = Deno.serve(address, async (request) => {
    const { net } = await request.json();
    if (++requestCount % 3 === 0) return new Response(null, { status: 429 });
    received.push(net);
    return new Response();
  });
  const config = new Map([["url", `http://127.0.0.1:${server.addr.port}/`]]);
  const changeStage = (stage: Stage) =>
    stage.id === "sink" ? { ...stage, builtin: "http", config } : stage;
  await TestPipeline.run([["src", "sink"]], { services: {}, changeStage }, async ({ node }) => {
    await node.push([1, 2, 3, 4, 5].map((sequence) => order(sequence, "new")));
    await eventually("all records are committed", () => node.committedOffset() === 5n);
    assert.deepEqual(received, [1, 2, 3, 4, 5]);
  });
});

Deno.test("a stage gets batches that are larger than the default if it asks for them", async () => {
  const sizes: number[] = [];
  const services = {
    sink: await UserService.sink(collectPayloads(({ length }) => void sizes.push(length))),
  };
  const changeStage = (stage: Stage) =>
    stage.id === "sink" ? { ...stage, batch: { maxRecords: 600, maxWaitMs: 0 } } : stage;
  const buffer = { maxTotalRecords: 600, maxPerStage: 600, backpressureThreshold: 1 };
  await TestPipeline.run([["src", "sink"]], { services, changeStage, buffer }, async ({ node }) => {
    await node.push(Array.from({ length: 600 }, (_, i) => order(i + 1, "new")));
    await eventually("all records are committed", () => node.committedOffset() === 600n);
    assert.deepEqual(sizes, [600]);
  });
});

type WebService = { readonly received: number[]; hangsUp: (body: string) => boolean };

/** Runs a pipeline to a web service that can close the connection in place of a response. */
async function withWebService(
  batch: string,
  test: (pipeline: TestPipeline, service: WebService) => Promise<void>,
): Promise<void> {
  const service: WebService = { received: [], hangsUp: () => false };
  const server = createServer(async (request, response) => {
    const body = await text(request);
    if (service.hangsUp(body)) return void request.socket.destroy();
    if (body !== "") service.received.push(...[JSON.parse(body)].flat().map(({ net }) => net));
    response.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const config = new Map([["url", url], ["batch", batch]]);
  const changeStage = (stage: Stage) =>
    stage.id === "sink" ? { ...stage, builtin: "http", config } : stage;
  try {
    const options = { services: {}, changeStage };
    await TestPipeline.run([["src", "sink"]], options, (pipeline) => test(pipeline, service));
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

for (const batch of ["none", "json"]) {
  Deno.test(`a record on which a web service hangs up dies alone (batch: ${batch})`, () =>
    withWebService(batch, async (pipeline, service) => {
      service.hangsUp = (body) => body.includes("poison");
      await pipeline.node.push([1, 2, 3, 4, 5].map((n) => order(n, n === 3 ? "poison" : "new")));
      await eventually("all records are committed", () => pipeline.node.committedOffset() === 5n);
      assert.deepEqual(service.received, [1, 2, 4, 5]);
      const [letter, ...others] = pipeline.deadLetters();
      assert.deepEqual([letter?.sequence, others], ["3", []]);
      assert.match(letter?.error ?? "", /does not answer: connection closed/);
    }));

  Deno.test(`no record dies while a proxy hangs up on every request (batch: ${batch})`, () =>
    withWebService(batch, async (pipeline, service) => {
      let requestCount = 0;
      service.hangsUp = () => ++requestCount <= 30;
      await pipeline.node.push([order(1, "new")]);
      await eventually("the record is committed", () => pipeline.node.committedOffset() === 1n);
      assert.deepEqual([service.received, pipeline.deadLetters()], [[1], []]);
    }));
}
