import assert from "node:assert/strict";
import { settled, VirtualTime } from "../../../tests/support/virtual_time.ts";
import { DNS_LIMITS } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/mod.ts";
import { ReplicatedState } from "../../cluster/state/mod.ts";
import { ReadBatcher } from "./read_batcher.ts";

/** A batcher whose reads end when the test confirms them. */
class TestReads {
  readonly time = new VirtualTime();
  readonly confirmations: (() => void)[] = [];
  /** Whether each answered query has got the services. */
  readonly results: boolean[] = [];
  hasLeader = true;
  readonly #read: ControlPlane["read"] = (query, { signal, consistency }) =>
    new Promise((resolve, reject) => {
      assert.equal(consistency, "linearizable");
      this.confirmations.push(() => resolve(query(new ReplicatedState(), 1)));
      signal?.addEventListener("abort", reject);
    });
  readonly #batcher: ReadBatcher;
  staleCount = 0;

  constructor(allowsStale = false) {
    this.#batcher = new ReadBatcher({
      plane: { read: this.#read, localState: new ReplicatedState() },
      hasLeader: () => this.hasLeader,
      timers: this.time,
      electionTimeoutMs: 1_000,
      allowsStale,
      onStale: () => this.staleCount++,
    });
  }

  ask(count = 1): void {
    for (let i = 0; i < count; i++) this.#batcher.read((found) => this.results.push(!!found));
  }

  confirm(): Promise<void> {
    this.confirmations.at(-1)?.();
    return settled();
  }
}

Deno.test("queries share a read, but never one that started before them", async () => {
  const reads = new TestReads();
  reads.ask(3);
  await reads.confirm();
  assert.deepEqual(reads.results, [true]);
  await reads.confirm();
  assert.deepEqual([reads.results, reads.confirmations.length], [[true, true, true], 2]);
});

Deno.test("queries wait once for an election, then fail at once until there is a leader", async () => {
  const reads = new TestReads();
  reads.hasLeader = false;
  reads.ask(2);
  await reads.time.advance(DNS_LIMITS.readMs + 4_000 - 1);
  assert.equal(reads.results.length, 0);
  await reads.time.advance(1);
  reads.ask();
  assert.deepEqual(reads.results, [false, false, false]);
  reads.hasLeader = true;
  reads.ask();
  await reads.confirm();
  assert.equal(reads.results[3], true);
});

Deno.test("the number of waiting queries is limited", () => {
  const reads = new TestReads();
  reads.ask(1 + DNS_LIMITS.waitingQueries + 1);
  assert.deepEqual(reads.results, [false]);
});

Deno.test("stale answers come after a short wait, and at once without a leader", async () => {
  const reads = new TestReads(true);
  reads.ask();
  await reads.time.advance(DNS_LIMITS.staleReadMs);
  reads.ask();
  await reads.confirm();
  reads.hasLeader = false;
  reads.ask();
  await reads.time.advance(DNS_LIMITS.staleReadMs);
  reads.ask();
  assert.deepEqual([reads.results, reads.staleCount], [[true, true, true, true], 3]);
});
