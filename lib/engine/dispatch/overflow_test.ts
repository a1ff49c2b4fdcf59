import assert from "node:assert/strict";
import { eventually } from "../../../tests/support/eventually.ts";
import { pipelineOf } from "../../../tests/support/pipelines.ts";
import { collectPayloads, UserService, type Writer } from "../../../tests/support/user_services.ts";
import { freePort } from "../../../tests/support/free_port.ts";
import { RecordSelection } from "../dead_letters/record_selection.ts";
import { sequences } from "../fixtures_test.ts";
import { TestPipeline } from "./fixtures_test.ts";

const BUFFER = { maxTotalRecords: 1_000, maxPerStage: 100, backpressureThreshold: 0.8 };
const ALL = { pipelineId: "p", stageId: "" };
const ALL_LETTERS = { after: null, end: null, limit: 100 };

Deno.test("a pipeline whose sink is absent doesn't stop another one with the same source", async () => {
  const received: string[] = [];
  const port = freePort();
  let sink = await UserService.sink(collectPayloads((all) => void received.push(...all)), port);
  const services = { sink };
  sink.crash();
  const limits = { overflowGraceMs: 10, batchRecords: 20 };
  const options = { services, limits, buffer: BUFFER, whenFull: "dead_letter" } as const;
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    const others = new Set<string>();
    const other = await UserService.sink(
      collectPayloads((all) => all.forEach((it) => others.add(it))),
    );
    const spec = pipelineOf("q", [["src", "other"]]);
    const stages = spec.stages.map((stage) => ({ ...stage, endpoint: other.endpoint }));
    await node.plane.propose({ type: "create_pipeline", spec: { ...spec, stages } });
    const statuses = await node.push(sequences(1, 600));
    assert.deepEqual(new Set(statuses), new Set(["accepted"]));
    await eventually("the other pipeline has them all", () => others.size === statuses.length);
    const letters = pipeline.deadLetters();
    assert.ok(letters.length >= 500, `${letters.length} dead letters`);
    for (const { error } of letters) assert.match(error, /^the pipeline is full: \d+ records wait/);
    assert.equal(node.stage("sink").blockedBy?.startsWith("paused"), false);
    sink = await UserService.sink(collectPayloads((all) => void received.push(...all)), port);
    await eventually("the rest is delivered", () => node.committedOffset() === 600n);
    while (pipeline.deadLetters().length > 0) {
      await eventually("the pipeline has space", () => node.ledger.waiting < 100);
      await node.router.deadLetters.replay(ALL, new RecordSelection(undefined), ALL_LETTERS);
    }
    await eventually("all records have arrived", () => new Set(received).size === 600);
    for (const service of [sink, other]) service.crash();
  });
});

Deno.test("at the limit of dead letters their stage waits, until some are discarded", async () => {
  const refuse: Writer = ({ batch }) => ({
    status: "WRITE_STATUS_PARTIAL",
    results: (batch?.records ?? []).map(({ id }) => {
      return { record_id: id, success: false, error: "no", retryable: false };
    }),
  });
  const services = { sink: await UserService.sink(refuse) };
  const limits = { storedDeadLetterBytes: 1_000, batchRecords: 1 };
  await TestPipeline.run([["src", "sink"]], { services, limits }, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 30));
    const isFull = () => node.router.deadLetters.bytes >= 1_000;
    await eventually("the stage is blocked", () => {
      return node.stage("sink").blockedBy?.includes("limit of 1000 bytes") === true;
    });
    const { size } = node.disk.deadLetters;
    assert.ok(isFull() && size < 30, `${size} dead letters`);
    const { committedOffset } = node.partition();
    await node.router.deadLetters.discard(ALL, new RecordSelection(undefined), ALL_LETTERS);
    await eventually("it goes on", () => node.partition().committedOffset > committedOffset);
  });
});

const REMEDIES = {
  "a larger limit": { maxBufferedRecords: 200 },
  "overflow into dead letters": { whenFull: "dead_letter" },
} as const;

for (const [name, change] of Object.entries(REMEDIES)) {
  Deno.test(`a push that waits for a full pipeline goes on when that gets ${name}`, async () => {
    const options = { services: {}, limits: { overflowGraceMs: 10 }, buffer: BUFFER };
    await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
      const { node } = pipeline;
      const push = node.push(sequences(1, 150));
      await eventually("the stage is blocked", () => node.stage("sink").blockedBy !== undefined);
      const spec = { ...pipeline.spec([["src", "sink"]]), ...change };
      await node.plane.propose({ type: "update_pipeline", spec, expectedVersion: 0n });
      await eventually("all records are accepted", () => node.ledger.accepted === 150);
      await push;
    });
  });
}

Deno.test("at the limit of dead letters they can be replayed, although the pipeline is full", async () => {
  let isRepaired = false;
  const sink = await UserService.sink(({ batch }) => ({
    status: "WRITE_STATUS_PARTIAL",
    results: (batch?.records ?? []).map(({ id }) => ({ record_id: id, success: isRepaired })),
  }));
  const limits = { storedDeadLetterBytes: 1_000, batchRecords: 1 };
  const options = { services: { sink }, limits, buffer: BUFFER };
  await TestPipeline.run([["src", "sink"]], options, async ({ node }) => {
    const push = node.push(sequences(1, 150));
    await eventually("the stage is blocked, and the pipeline is full", () => {
      return node.stage("sink").blockedBy !== undefined && node.ledger.waiting === 100;
    });
    isRepaired = true;
    const { count } = await node.router.deadLetters.replay(
      ALL,
      new RecordSelection(undefined),
      ALL_LETTERS,
    );
    assert.ok(count > 0);
    await push;
    await eventually("all records are finished", () => node.ledger.waiting === 0);
  });
});
