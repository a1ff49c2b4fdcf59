import assert from "node:assert/strict";
import { eventually } from "../../../tests/support/eventually.ts";
import type { Edge } from "../../../tests/support/pipelines.ts";
import {
  collectPayloads,
  mapPayloads,
  UserService,
  type Writer,
} from "../../../tests/support/user_services.ts";
import { ConveyorError } from "../../base/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { RecordSelection } from "../dead_letters/record_selection.ts";
import { sequences } from "../fixtures_test.ts";
import { TestPipeline } from "./fixtures_test.ts";

function update({ node }: TestPipeline, spec: PipelineSpec): Promise<unknown> {
  return node.plane.propose({ type: "update_pipeline", spec, expectedVersion: 0n });
}

function deletePipeline({ node: { plane } }: TestPipeline): Promise<unknown> {
  return plane.propose({
    type: "delete_pipeline",
    pipelineId: "p",
    force: true,
    expectedVersion: 0n,
  });
}

const CHANGES: Readonly<Record<string, readonly [before: Edge[], after: Edge[]]>> = {
  "a transform is removed": [
    [["src", "slow"], ["slow", "old"], ["old", "sink"]],
    [["src", "slow"], ["slow", "sink"]],
  ],
  "the sink is replaced": [
    [["src", "slow"], ["slow", "old"]],
    [["src", "slow"], ["slow", "sink"]],
  ],
};

for (const [change, [before, after]] of Object.entries(CHANGES)) {
  Deno.test(`later records do not overtake those in progress when ${change}`, async () => {
    const received: string[] = [];
    const gate = Promise.withResolvers<void>();
    const map = mapPayloads((payload) => payload);
    const services = {
      slow: await UserService.transform((request) => gate.promise.then(() => map(request))),
      sink: await UserService.sink(collectPayloads((payloads) => void received.push(...payloads))),
    };
    await TestPipeline.run(before, { services }, async (pipeline) => {
      const { node } = pipeline;
      await node.push(sequences(1, 1));
      await eventually("the first record is in progress", () => node.stage("slow").inFlight === 1);
      await update(pipeline, pipeline.spec(after));
      await eventually(
        "the stage is gone",
        () =>
          pipeline.dispatcher.runner("p")?.routes.stages.some(({ id }) => id === "old") === false,
      );
      await node.push(sequences(2, 2));
      gate.resolve();
      await eventually("both records are committed", () => node.committedOffset() === 2n);
      assert.deepEqual(received, ["payload 1", "payload 2"]);
    });
  });
}

Deno.test("a sink that gets an earlier record after a change gets no later one again, and warns", async () => {
  const received: string[] = [];
  const services = {
    sink: await UserService.sink(collectPayloads((payloads) => void received.push(...payloads))),
  };
  const onlyFirst = { type: "expression", expression: "record.sequence_number == 1" } as const;
  const others = { type: "not", condition: onlyFirst } as const;
  const edges: Edge[] = [["src", "old", onlyFirst], ["src", "sink", others]];
  await TestPipeline.run(edges, { services, limits: { batchRecords: 1 } }, async (pipeline) => {
    await pipeline.node.push(sequences(1, 2));
    await eventually(
      "the sink has the second record",
      () => pipeline.node.stage("sink").processed === 1,
    );
    await update(pipeline, pipeline.spec([["src", "sink"]]));
    await eventually("both records are committed", () => pipeline.node.committedOffset() === 2n);
    assert.deepEqual(received, ["payload 2", "payload 1"]);
    assert.match(pipeline.node.stage("sink").warnings.join(), /^1 record arrives after later ones/);
  });
});

Deno.test("a sink gets the parts of a split record that an edit routes to it", async () => {
  const received: string[] = [];
  const services = {
    sink: await UserService.sink(collectPayloads((payloads) => void received.push(...payloads))),
  };
  const part = (
    n: number,
  ) => ({ type: "expression", expression: `record.json.n == ${n}` } as const);
  const edges = (
    n: number,
  ): Edge[] => [["src", "split"], ["split", "sink", part(n)], ["split", "old"]];
  const split = { builtin: "split", config: new Map([["field", "parts"]]) };
  const changeStage = (stage: Stage) => stage.id === "split" ? { ...stage, ...split } : stage;
  await TestPipeline.run(edges(1), { services, changeStage }, async (pipeline) => {
    await pipeline.node.push([{
      partition: 0,
      sequence: 1,
      payload: '{"parts":[{"n":1},{"n":2}]}',
    }]);
    await eventually("the sink has a part", () => pipeline.node.stage("sink").processed === 1);
    await update(pipeline, pipeline.spec(edges(2).slice(0, 2)));
    await eventually("the record is committed", () => pipeline.node.committedOffset() === 1n);
    assert.deepEqual(received, ['{"n":1}', '{"n":2}']);
  });
});

Deno.test("a batch starts again only when its open calls have ended", async () => {
  const received: string[] = [];
  const gate = Promise.withResolvers<void>();
  const write = collectPayloads((payloads) => void received.push(...payloads));
  let callCount = 0;
  const sink = await UserService.sink(async (...call) => {
    if (callCount++ === 0) await gate.promise;
    return await write(...call);
  });
  const options = { services: { sink }, limits: { batchRecords: 1 } };
  await TestPipeline.run([["src", "old"], ["src", "sink"]], options, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 2));
    await eventually("the first call is open", () => callCount === 1);
    await update(pipeline, pipeline.spec([["src", "sink"]]));
    // Another partition takes as long as the first would to overtake its call.
    await node.push([1, 2, 3].map((sequence) => ({ partition: 1, sequence, payload: "other" })));
    await eventually("the other partition is committed", () => node.committedOffset(1) === 3n);
    gate.resolve();
    await eventually("all have arrived", () => received.length >= 5 && node.ledger.waiting === 0);
    assert.deepEqual(received.slice(3), ["payload 1", "payload 2"]);
  });
});

Deno.test("a call that hangs at a replaced sink does not hold up the new one", async () => {
  const received: string[] = [];
  const services = {
    old: await UserService.sink(() => new Promise(() => {})),
    sink: await UserService.sink(collectPayloads((payloads) => void received.push(...payloads))),
  };
  const limits = { callTimeoutMs: 600_000, formerTargetMs: 10 };
  await TestPipeline.run([["src", "old"]], { services, limits }, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 2));
    await eventually("the call is open", () => node.stage("old").inFlight === 2);
    await update(pipeline, pipeline.spec([["src", "sink"]]));
    await eventually("both records are committed", () => node.committedOffset() === 2n);
    assert.deepEqual(received, ["payload 1", "payload 2"]);
  });
});

Deno.test("the dead letters of a deleted pipeline can be replayed once it exists again", async () => {
  const received: string[] = [];
  const sink = await UserService.sink(
    collectPayloads((payloads) => void received.push(...payloads)),
  );
  await TestPipeline.run([["src", "absent"]], { services: { sink } }, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 2));
    await deletePipeline(pipeline);
    await eventually("both are dead letters", () => node.committedOffset() === 2n);
    await node.plane.propose({ type: "create_pipeline", spec: pipeline.spec([["src", "sink"]]) });
    node.router.refresh();
    const all = [{ pipelineId: "p", stageId: "" }, new RecordSelection(undefined)] as const;
    await node.router.deadLetters.replay(...all, { after: null, end: null, limit: 10 });
    await eventually("both have arrived", () => received.length === 2);
    assert.deepEqual(received, ["payload 1", "payload 2"]);
  });
});

Deno.test("a pipeline that is created again gets the records that could not be discarded", async () => {
  const services = { sink: await UserService.sink(collectPayloads(() => {})) };
  const limits = { batchRecords: 1, batchesBehindBlocked: 2, storedDeadLetterBytes: 0 };
  await TestPipeline.run([["src", "absent"]], { services, limits }, async (pipeline) => {
    const { node } = pipeline;
    await node.push(sequences(1, 20));
    await eventually("the stage is blocked", () => node.stage("absent").blockedBy !== undefined);
    await deletePipeline(pipeline);
    await eventually("its batches are discarded", () => node.ledger.dead > 0);
    await node.plane.propose({ type: "create_pipeline", spec: pipeline.spec([["src", "sink"]]) });
    await eventually("the others are delivered", () => node.ledger.waiting === 0);
    assert.ok(node.ledger.delivered > 0);
  });
});

const refuse: Writer = ({ batch }) => ({
  status: "WRITE_STATUS_PARTIAL",
  results: (batch?.records ?? []).map(({ id }) => {
    return { record_id: id, success: false, error: "no", retryable: false };
  }),
});

/** A refused record waits for a dead-letter service that is not registered. */
async function withAbsentDeadLetterService(
  test: (pipeline: TestPipeline) => Promise<void>,
): Promise<void> {
  const options = { services: { sink: await UserService.sink(refuse) }, deadLetter: {} };
  await TestPipeline.run([["src", "sink"]], options, async (pipeline) => {
    await pipeline.node.push(sequences(1, 1));
    await eventually("the record is refused", () => pipeline.node.stage("sink").errors > 0);
    await test(pipeline);
  });
}

Deno.test("a stage says that its dead letters wait for their service", () =>
  withAbsentDeadLetterService(async ({ node }) => {
    await eventually("the stage is blocked", () => node.stage("sink").blockedBy !== undefined);
    const expected = 'cannot send dead letters: no healthy service "dead" is registered';
    assert.equal(node.stage("sink").blockedBy, expected);
  }));

Deno.test("dead letters that wait for their service are stored once the pipeline has none", () =>
  withAbsentDeadLetterService(async (pipeline) => {
    await update(pipeline, { ...pipeline.spec([["src", "sink"]]), deadLetter: undefined });
    await eventually("the record is committed", () => pipeline.node.committedOffset() === 1n);
    assert.deepEqual(pipeline.deadLetters().map(({ error }) => error), ["no"]);
    assert.equal(pipeline.node.stage("sink").blockedBy, undefined);
  }));

Deno.test("dead letters that wait for their service are stored when the pipeline is deleted", () =>
  withAbsentDeadLetterService(async (pipeline) => {
    await deletePipeline(pipeline);
    await eventually("the record is stored", () => pipeline.deadLetters().length === 1);
    assert.equal(pipeline.node.ledger.waiting, 0);
  }));

Deno.test("a stage that has paused itself without a leader can be resumed", async () => {
  const services = { sink: await UserService.sink(refuse) };
  const options = { services, limits: { deadLettersInARow: 2 } };
  await TestPipeline.run([["src", "sink"]], options, async ({ node }) => {
    const { plane } = node;
    const propose = plane.propose.bind(plane);
    let failures = 2;
    plane.propose = (command, options) =>
      command.type === "pause_pipeline" && failures-- > 0
        ? Promise.reject(new ConveyorError("unavailable", "there is no leader"))
        : propose(command, options);
    await node.push(sequences(1, 2));
    await eventually(
      "the pause is replicated",
      () => plane.state.pipelines.get("p")?.partitionPauses?.length === 1,
    );
    await node.push(sequences(3, 3));
    await plane.propose({ type: "resume_pipeline", pipelineId: "p", stageId: "sink" });
    await eventually("the stage goes on", () => node.committedOffset() === 3n);
  });
});
