import assert from "node:assert/strict";
import * as fc from "fast-check";
import { pipelineOf } from "../../tests/support/pipelines.ts";
import { VirtualTime } from "../../tests/support/virtual_time.ts";
import { ConveyorError, nodeId } from "../base/mod.ts";
import { type Outcome, STATUS } from "./buffer/mod.ts";
import { RecordSelection } from "./dead_letters/record_selection.ts";
import { encodeRecord, TestNode, type TestRecord } from "./fixtures_test.ts";

const PIPELINES = ["p", "q"];
const EVERYTHING = { after: null, end: null, limit: Infinity };
const ALL = { pipelineId: "", stageId: "" };

type Step =
  | { readonly type: "push"; readonly numbered: number; readonly keyed: number }
  | { readonly type: "deliver"; readonly pipeline: number; readonly outcomes: readonly Outcome[] }
  | { readonly type: "wait"; readonly ms: number }
  | {
    readonly type:
      | "crash"
      | "replay"
      | "discard"
      | "fill_disk"
      | "free_disk"
      | "lose_leader"
      | "find_leader"
      | "take_over";
  };

const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      type: fc.constant("push" as const),
      numbered: fc.nat(5),
      keyed: fc.nat(2),
    }),
  },
  {
    weight: 12,
    arbitrary: fc.record({
      type: fc.constant("deliver" as const),
      pipeline: fc.nat(1),
      outcomes: fc.array(fc.constantFrom(STATUS.delivered, STATUS.filtered, STATUS.dead), {
        minLength: 1,
        maxLength: 4,
      }),
    }),
  },
  {
    weight: 5,
    arbitrary: fc.record({
      type: fc.constant("wait" as const),
      ms: fc.constantFrom(0, 0, 60, 700),
    }),
  },
  {
    weight: 5,
    arbitrary: fc.constantFrom<Step>(
      { type: "crash" },
      { type: "crash" },
      { type: "replay" },
      { type: "discard" },
      { type: "fill_disk" },
      { type: "free_disk" },
      { type: "lose_leader" },
      { type: "find_leader" },
      { type: "take_over" },
    ),
  },
);

/** A node whose pushes, deliveries, writes and crashes interleave. */
class LedgerRun {
  readonly time = new VirtualTime();
  readonly node = new TestNode();
  #hasLeader = true;
  #pushing = Promise.resolve();
  #lastSequence = 0;
  #lastKey = 0;
  #pushedCount = 0;
  #acceptedCount = 0;

  static async start(): Promise<LedgerRun> {
    const run = new LedgerRun();
    const { node, time } = run;
    [node.clock, node.timers] = [time, time];
    const propose = node.plane.propose.bind(node.plane);
    node.plane.propose = (command, options) => {
      if (run.#hasLeader) return propose(command, options);
      return Promise.reject(new ConveyorError("unavailable", "no leader"));
    };
    for (const id of PIPELINES) {
      await propose({ type: "create_pipeline", spec: pipelineOf(id, [["src", "sink"]]) });
    }
    await node.restart();
    return run;
  }

  async run(step: Step): Promise<void> {
    const { node, time } = this;
    switch (step.type) {
      case "push":
        return this.#push(step.numbered, step.keyed);
      case "deliver":
        return await this.#deliver(PIPELINES[step.pipeline] ?? "", step.outcomes);
      case "wait":
        return await time.advance(step.ms);
      case "crash":
        this.#pushing = Promise.resolve();
        await node.restart();
        return this.#check();
      case "replay":
        node.router.deadLetters.replay(ALL, new RecordSelection(undefined), EVERYTHING).catch(
          () => {},
        );
        return;
      case "discard":
        return void node.router.deadLetters.discard(
          ALL,
          new RecordSelection(undefined),
          EVERYTHING,
        );
      case "fill_disk":
      case "free_disk":
        node.disk.isFull = step.type === "fill_disk";
        return;
      case "lose_leader":
      case "find_leader":
        this.#hasLeader = step.type === "find_leader";
        return;
      case "take_over":
        return await this.#takeOver();
      default: {
        const rest: never = step;
        return rest;
      }
    }
  }

  /** Everything works again: all records are delivered. */
  async finish(): Promise<void> {
    const { node, time } = this;
    this.#hasLeader = true;
    node.disk.isFull = false;
    for (let round = 0; round < 20; round++) {
      await time.advance(1_000);
      for (const id of PIPELINES) await this.#deliver(id, [STATUS.delivered]);
    }
    this.#check();
    const used = PIPELINES.map((id) => node.router.buffer.backlog(id).ledger.waiting);
    assert.deepEqual(used, [0, 0], "nothing waits");
    assert.deepEqual([node.disk.items.size, node.router.buffer.flow.capacity.used], [0, 0]);
  }

  #push(numbered: number, keyed: number): void {
    const records: TestRecord[] = [];
    for (let i = 0; i < numbered; i++) records.push({ sequence: this.#lastSequence += 1 + i % 2 });
    for (let i = 0; i < keyed; i++) records.push({ key: `${this.#lastKey++}` });
    this.#pushedCount += records.length;
    // A source sends the next numbers once it knows the result of the last ones.
    this.#pushing = this.#pushing.then(() => this.node.push(records)).then((statuses) => {
      assert.ok(statuses.every((status) => status === "accepted"), `${statuses}`);
      this.#acceptedCount += statuses.length;
    });
  }

  /** Finishes the next records of a pipeline, as soon as the disk can be written. */
  async #deliver(pipelineId: string, outcomes: readonly Outcome[]): Promise<void> {
    const { router } = this.node;
    const partition = this.node.partition();
    for (let slice = this.node.take(7, partition, pipelineId); slice !== undefined;) {
      const each = Array.from(
        { length: slice.count },
        (_, i) => outcomes[i % outcomes.length] ?? 1,
      );
      const deadLetters = each.flatMap((outcome, index) => {
        if (outcome !== STATUS.dead) return [];
        const record = { bytes: encodeRecord({ key: "dead" }), index };
        return [{ record, stageId: "sink", error: "no", attempts: 1 }];
      });
      const all = outcomes.length === 1 ? each[0] ?? each : each;
      router.writer.settle(partition, slice, { outcomes: all, deadLetters })
        .then(() => router.onProgress(partition));
      await Promise.resolve();
      slice = this.node.take(7, partition, pipelineId);
    }
  }

  /** Another node owns the partition for a moment, and leaves nothing. */
  async #takeOver(): Promise<void> {
    const { plane } = this.node;
    if (!this.#hasLeader) return;
    for (const id of [nodeId(2), nodeId(1)]) {
      const { epoch } = plane.state.offsets.ownership("src", 0);
      const partitions = [{ sourceId: "src", partition: 0, epoch }];
      await plane.propose({ type: "claim_partitions", nodeId: id, partitions });
    }
    const { epoch } = plane.state.offsets.ownership("src", 0);
    const partitions = [{ sourceId: "src", partition: 0, epoch }];
    await plane.propose({ type: "settle_partitions", nodeId: nodeId(2), partitions });
  }

  #check(): void {
    for (const id of PIPELINES) {
      const { ledger, capacity } = this.node.router.buffer.backlog(id);
      const { accepted, delivered, filtered, dead, waiting } = ledger.counts;
      const counts = JSON.stringify(ledger.counts);
      assert.equal(accepted, delivered + filtered + dead + waiting, counts);
      assert.ok(Math.min(delivered, filtered, dead, waiting) >= 0, counts);
      assert.ok(accepted >= this.#acceptedCount && accepted <= this.#pushedCount, counts);
      assert.equal(capacity.used, waiting, counts);
    }
  }
}

Deno.test("a ledger adds up in every interleaving of pushes, deliveries, failures and crashes", async () => {
  const steps = fc.array(step, { minLength: 5, maxLength: 40 });
  const property = fc.property(steps, async (steps) => {
    const run = await LedgerRun.start();
    for (const step of steps) await run.run(step);
    await run.finish();
  });
  await fc.assert(property, { numRuns: 200, seed: 7 });
});
