// A transform that calls another system, between two that compute.

import assert from "node:assert/strict";
import { DELIVERY_LIMITS, seededRng } from "../../../lib/base/mod.ts";
import { silentLogger } from "../../../lib/base/telemetry/mod.ts";
import { TestPipeline } from "../../../lib/engine/dispatch/fixtures_test.ts";
import { StepService } from "../../../lib/engine/services/step_service.ts";
import { NodeTrials } from "../../../lib/engine/trial/node_trials.ts";
import { PipelineTrial, TRIAL_ACCESS } from "../../../lib/engine/trial/pipeline_trial.ts";
import type { PipelineSpec, Stage } from "../../../lib/model/pipeline/mod.ts";
import { RecordList, StepRecord } from "../../../lib/model/record/mod.ts";
import { record } from "../../../lib/steps/fixtures_test.ts";
import { eventually } from "../../support/eventually.ts";
import { untilFreed } from "../../support/garbage.ts";
import { type Edge, pipelineOf } from "../../support/pipelines.ts";
import { collectPayloads, UserService } from "../../support/user_services.ts";
import { VirtualTime } from "../../support/virtual_time.ts";
import { Directory } from "./directory.ts";

const EDGES: Edge[] = [["src", "before"], ["before", "ask"], ["ask", "after"], ["after", "sink"]];

function withStep(stage: Stage, changes: Partial<Stage> = {}): Stage {
  const steps: Record<string, Partial<Stage>> = {
    before: { builtin: "filter", config: new Map([["where", 'record.json.id != "filtered"']]) },
    ask: { builtin: "directory", ...changes },
    after: { builtin: "set", config: new Map([["isDone", "true"]]) },
  };
  return { ...stage, ...steps[stage.id] };
}

function createSpec(): PipelineSpec {
  const spec = pipelineOf("p", EDGES);
  return { ...spec, stages: spec.stages.map((stage) => withStep(stage)) };
}

type Run = {
  readonly directory: Directory;
  readonly pipeline: TestPipeline;
  /** The payloads that the sink has got. */
  readonly written: readonly string[];
  push(...ids: string[]): Promise<void>;
  untilFinished(): Promise<void>;
};

async function run(changes: Partial<Stage>, test: (run: Run) => Promise<void>): Promise<void> {
  using directory = new Directory();
  const written: string[] = [];
  const sink = await UserService.sink(collectPayloads((all) => void written.push(...all)));
  const options = {
    services: { sink },
    deadLetter: { serviceName: "", maxRetries: 2 },
    changeStage: (stage: Stage) => withStep(stage, changes),
  };
  let count = 0;
  await TestPipeline.run(EDGES, options, (pipeline) =>
    test({
      directory,
      pipeline,
      written,
      async push(...ids) {
        await pipeline.node.push(
          ids.map((id) => ({ sequence: ++count, payload: `{"id":"${id}"}` })),
        );
      },
      untilFinished: () =>
        eventually("all are committed", () => pipeline.node.committedOffset() === BigInt(count)),
    }));
}

function named(id: string): string {
  return `{"id":"${id}","name":"name of ${id}","isDone":true}`;
}

Deno.test("a transform that calls out changes, filters and rejects records", () =>
  run({}, async ({ directory, pipeline, written, push, untilFinished }) => {
    await push("a", "filtered", "hidden", "invalid", "b");
    await untilFinished();
    assert.deepEqual(written, [named("a"), named("b")]);
    assert.deepEqual(directory.asked.map(({ id }) => id), ["a", "hidden", "invalid", "b"]);
    assert.deepEqual(pipeline.deadLetters().map((it) => [it.error, it.attempts]), [[
      "no such id",
      1,
    ]]);
    assert.equal(pipeline.node.stage("ask").deadLettered, 1);
    assert.equal(pipeline.node.ledger.filtered, 2);
  }));

Deno.test("a transform that calls out gets the retries of its pipeline", () =>
  run({}, async ({ directory, pipeline, written, push, untilFinished }) => {
    await push("busy once", "always busy", "a");
    await untilFinished();
    assert.deepEqual(written.toSorted(), [named("a"), named("busy once")]);
    assert.deepEqual([directory.countCalls("busy once"), directory.countCalls("always busy")], [
      2,
      3,
    ]);
    assert.deepEqual(pipeline.deadLetters().map((it) => [it.error, it.attempts]), [[
      "try again",
      3,
    ]]);
  }));

Deno.test("an outage blocks the stage, and costs no attempt", () =>
  run({}, async ({ directory, pipeline, written, push, untilFinished }) => {
    directory.isDown = true;
    await push("a", "b");
    await eventually("there are more calls than retries", () => directory.countCalls("a") > 5);
    assert.match(pipeline.node.stage("ask").blockedBy ?? "", /the directory is down/);
    directory.isDown = false;
    await untilFinished();
    assert.deepEqual([written, pipeline.deadLetters()], [[named("a"), named("b")], []]);
  }));

Deno.test("partial results are progress, so the backoff does not grow", async () => {
  using directory = new Directory();
  directory.recordsPerCall = 1;
  const time = new VirtualTime();
  const service = new StepService(createSpec().stages.find(({ id }) => id === "ask")!, {
    pipelineId: "p",
    access: TRIAL_ACCESS,
    clock: time,
    timers: time,
    rng: seededRng(1),
    logger: silentLogger(),
    limits: DELIVERY_LIMITS,
    nextProbes: new Map(),
  });
  const records = RecordList.of([record({ id: "a" }), record({ id: "b" })]);
  for (let i = 0; i < 10; i++) {
    const call = service.call(records, new AbortController().signal);
    await Promise.all([assert.rejects(call, /overloaded/), time.advance(10)]);
  }
  assert.ok(service.backoffUntil <= time.monotonic() + DELIVERY_LIMITS.coolDownMs);
});

Deno.test("an unexpected error makes a dead letter only once the system answers a probe", () =>
  run({}, async ({ directory, pipeline, written, push, untilFinished }) => {
    directory.isCrashing = true;
    await push("a", "poison", "b");
    await eventually("there are more probes than retries", () => directory.probeCount > 5);
    assert.match(pipeline.node.stage("ask").blockedBy ?? "", /connection reset/);
    assert.deepEqual(pipeline.deadLetters(), []);
    directory.isCrashing = false;
    await untilFinished();
    assert.deepEqual(written.toSorted(), [named("a"), named("b")]);
    assert.deepEqual(pipeline.deadLetters().map(({ error }) => error), [
      "cannot decode the answer",
    ]);
  }));

Deno.test("a transform that calls out gets no more records per second than its limit", () =>
  run({ maxRecordsPerSecond: 50 }, async ({ directory: { asked }, push, untilFinished }) => {
    await push(...Array.from({ length: 75 }, (_, i) => `${i}`));
    await untilFinished();
    assert.equal(asked.length, 75);
    assert.ok(asked[74]!.atMs - asked[0]!.atMs >= 450);
  }));

Deno.test("kept state outlives failures, and is freed by an edit and by a deletion", () =>
  run({}, async ({ directory, pipeline, push, untilFinished }) => {
    directory.isDown = true;
    await push("a");
    await eventually("the step was replaced", () => directory.openCount > 3);
    directory.isDown = false;
    await untilFinished();
    assert.equal(directory.states.length, 1);

    const { plane } = pipeline.node;
    const spec = pipeline.spec(EDGES);
    const stages = spec.stages.map((it) =>
      it.id === "ask" ? { ...it, config: new Map(it.config).set("version", "1") } : it
    );
    await plane.propose({
      type: "update_pipeline",
      spec: { ...spec, stages },
      expectedVersion: 0n,
    });
    await push("b");
    await untilFinished();
    assert.equal(directory.states.length, 2);
    await untilFreed("the states of the old options", directory.states.slice(0, 1));
    assert.notEqual(directory.states[1]?.deref(), undefined);

    await plane.propose({
      type: "delete_pipeline",
      pipelineId: "p",
      force: true,
      expectedVersion: 0n,
    });
    await untilFreed("the states of the pipeline", directory.states.slice(1));
  }));

Deno.test("the web editor neither opens nor calls a transform that calls out", async () => {
  using directory = new Directory();
  const samples = [{ payload: '{"id":"a"}', metadata: {} }];
  const { records, warnings } = await new NodeTrials(TRIAL_ACCESS).run(
    createSpec(),
    samples,
  );
  assert.deepEqual([directory.openCount, directory.asked], [0, []]);
  assert.equal(
    new TextDecoder().decode(records[0]?.at(-1)?.payloads[0]),
    '{"id":"a","isDone":true}',
  );
  assert.deepEqual(warnings, [
    "ask uses another system and is not called; records pass it unchanged",
  ]);
});

Deno.test("the web editor takes the fields that a transform that calls out would add", async () => {
  using directory = new Directory();
  const samples = [{ payload: '{"id":"a"}', metadata: {} }];
  const run = (given: Record<string, string>) =>
    new NodeTrials(TRIAL_ACCESS).run(createSpec(), samples, given);
  const { records, warnings, uncalledStages } = await run({
    ask: '{\n"n":9007199254740993}',
    before: "{}",
  });
  assert.equal(
    new TextDecoder().decode(records[0]?.at(-1)?.payloads[0]),
    '{"id":"a","n":9007199254740993,"isDone":true}',
  );
  assert.deepEqual([directory.openCount, uncalledStages], [0, ["ask"]]);
  assert.match(warnings.join("\n"), /^the answer of before is not used[^\n]*$/);
  await assert.rejects(run({ ask: "[1]" }), /the answer of ask is not a JSON object/);
});

Deno.test("`test` neither opens nor calls a transform that calls out", async () => {
  using directory = new Directory();
  const trial = new PipelineTrial(createSpec());
  await trial.run("src", [record({ id: "a" }).bytes]).finally(() => trial.close());
  assert.deepEqual([directory.openCount, trial.skippedStages], [0, ["ask"]]);
});

Deno.test("the answers of a test case replace a transform that calls out", async () => {
  using directory = new Directory();
  const answers = new Map([["ask", [{ set: new Map([["name", '"name of a"']]) }]]]);
  const trial = new PipelineTrial(createSpec(), { answers });
  const [result] = await trial.run("src", [record({ id: "a" }).bytes]).finally(() => trial.close());
  assert.equal(new StepRecord(result!.steps.at(-1)!.input).text, named("a"));
  assert.equal(directory.openCount, 0);
});
