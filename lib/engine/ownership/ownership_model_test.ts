import assert from "node:assert/strict";
import * as fc from "fast-check";
import { ConveyorError } from "../../base/mod.ts";
import { OWNER_TIMEOUT_MS } from "../../../tests/support/memory_cluster.ts";
import { TestCluster } from "./fixtures_test.ts";

type Step =
  | { readonly type: "push"; readonly node: number; readonly gaps: readonly number[] }
  | { readonly type: "kill" | "cut_off" | "return" | "lose_response"; readonly node: number }
  | { readonly type: "deliver" | "time_out" | "reconnect" };

const NODES = 3;
const node = fc.integer({ min: 1, max: NODES });
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      type: fc.constant("push" as const),
      node,
      gaps: fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 1, maxLength: 4 }),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      type: fc.constantFrom("kill", "cut_off", "return", "return", "lose_response"),
      node,
    }),
  },
  {
    weight: 4,
    arbitrary: fc.constantFrom<Step>(
      { type: "deliver" },
      { type: "deliver" },
      { type: "time_out" },
      { type: "reconnect" },
    ),
  },
);

/** A source that keeps its records, and resumes behind the committed offset after an error. */
class Source {
  readonly numbers: number[] = [];
  readonly accepted = new Set<number>();
  #next = 0;
  #resumed = new Map([[0, 0n]]);

  constructor(private readonly cluster: TestCluster) {}

  reconnect(): void {
    const offset = this.cluster.committedOffset;
    this.#resumed = new Map([[0, offset]]);
    this.#next = this.numbers.filter((number) => BigInt(number) <= offset).length;
  }

  add(gaps: readonly number[]): void {
    for (const gap of gaps) this.numbers.push((this.numbers.at(-1) ?? 0) + gap);
  }

  async push(id: number): Promise<void> {
    const batch = this.numbers.slice(this.#next, this.#next + 6);
    if (batch.length === 0 || this.cluster.node(id).member.isDown) return;
    const records = batch.map((sequence) => ({ sequence }));
    const options = { resumedOffsets: this.#resumed, withinMs: 1_000 };
    const statuses = await this.cluster.push(id, records, options).catch((error) => {
      if (!(error instanceof ConveyorError)) throw error;
      return ["waits"];
    });
    if (statuses[0] === "waits") return this.reconnect();
    statuses.forEach((status, i) => {
      assert.notEqual(status, "rejected");
      if (status === "accepted") this.accepted.add(batch[i] ?? 0);
    });
    this.#next += batch.length;
  }
}

async function run(cluster: TestCluster, source: Source, step: Step): Promise<void> {
  switch (step.type) {
    case "push":
      source.add(step.gaps);
      return await source.push(step.node);
    case "kill":
      return cluster.kill(step.node);
    case "cut_off":
      cluster.node(step.node).member.isCutOff = true;
      return;
    case "return":
      return await cluster.return(step.node);
    case "lose_response":
      cluster.node(step.node).member.lostResponses = 1;
      return;
    case "deliver":
      return await cluster.deliver(200);
    case "time_out":
      return await cluster.time.advance(OWNER_TIMEOUT_MS);
    case "reconnect":
      return source.reconnect();
    default: {
      const rest: never = step;
      return rest;
    }
  }
}

Deno.test("no accepted record is lost or overtaken, whichever nodes fail", async () => {
  const steps = fc.array(step, { minLength: 5, maxLength: 30 });
  const property = fc.property(steps, async (steps) => {
    const cluster = await TestCluster.start(NODES);
    const source = new Source(cluster);
    for (const step of steps) {
      await run(cluster, source, step);
      const committed = Number(cluster.committedOffset);
      const passed = [...source.accepted].filter((number) => number <= committed);
      for (const number of passed) {
        assert.ok(cluster.delivered.includes(`payload ${number}`), `${committed} passes ${number}`);
      }
    }
    for (let id = 1; id <= NODES; id++) await cluster.return(id);
    for (let i = 0; i < 5; i++) {
      await source.push(1 + i % NODES);
      await cluster.deliver(3_000);
    }
    source.reconnect();
    for (let i = 0; i < 30; i++) await source.push(1);
    await cluster.deliver(5_000);
    const last = cluster.delivered.filter((it, i, all) => all.lastIndexOf(it) === i);
    assert.deepEqual(last, source.numbers.map((number) => `payload ${number}`));
    assert.equal(Number(cluster.committedOffset), source.numbers.at(-1) ?? 0);
    assert.deepEqual(cluster.cluster.leader.state.offsets.ownership("src", 0).earlier, []);
    const { accepted, delivered, waiting } = cluster.ledger;
    const { length } = source.numbers;
    assert.deepEqual({ waiting, accepted, delivered }, {
      waiting: 0,
      accepted: length,
      delivered: length,
    });
  });
  await fc.assert(property, { numRuns: 60, seed: 7 });
});
