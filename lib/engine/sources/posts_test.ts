import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { ConveyorError, finish, NO_BYTES, RECORD_LIMITS } from "../../base/mod.ts";
import { internalSourceOf } from "../../cluster/state/mod.ts";
import type { SourceRecord } from "../../model/record/mod.ts";
import { transientPrefixOf } from "../buffer/mod.ts";
import { TestCluster } from "../ownership/fixtures_test.ts";
import { completeKeys } from "./post_keys.ts";
import { Posts } from "./posts.ts";

function recordOf(payload: string, key?: string): SourceRecord {
  const idempotencyKey = key === undefined ? undefined : Buffer.from(key);
  return { sequence: 0n, position: NO_BYTES, payload: Buffer.from(payload), idempotencyKey };
}

/** A source on the last node of a cluster. Node 1 owns its partition. */
class Source {
  /** The number of duplicates, or the error, by payload. */
  readonly answers: Record<string, number | string> = {};
  readonly stop = new AbortController();
  hasExactlyOnce = false;
  readonly #posts: Posts;

  private constructor(readonly cluster: TestCluster) {
    const { router, member } = cluster.node(cluster.nodes.length);
    const options = {
      records: router,
      plane: member,
      clock: cluster.time,
      timers: cluster.time,
      sourceId: "src",
      createdRevision: 0,
      status: { report: () => {} },
      mayDrain: () => false,
      hasExactlyOnce: () => this.hasExactlyOnce,
    };
    this.#posts = new Posts(options, 0, this.stop.signal);
  }

  static async start(nodeCount: number, maxPerStage = 100): Promise<Source> {
    const buffer = { maxTotalRecords: 1_000, maxPerStage, backpressureThreshold: 0.8 };
    const cluster = await TestCluster.start(nodeCount, buffer);
    await cluster.allowCopies();
    await cluster.push(1, [{ key: "old" }]);
    await cluster.deliver(500);
    cluster.delivered.length = 0;
    return new Source(cluster);
  }

  /** The pipeline has an `http` source, which takes a post whole or not at all. */
  static async startAsWebhook(nodeCount: number, maxPerStage: number): Promise<Source> {
    const source = await Source.start(nodeCount, maxPerStage);
    const { member } = source.cluster.node(1);
    const { spec } = member.localState.pipelines.get("p")!;
    const stages = spec.stages.map((it) => it.id === "src" ? { ...it, builtin: "http" } : it);
    await member.propose({
      type: "update_pipeline",
      spec: { ...spec, stages },
      expectedVersion: 0n,
    });
    await source.cluster.deliver(500);
    return source;
  }

  post(payload: string, key?: string, sender?: AbortSignal): void {
    void this.#posts.post([recordOf(payload, key)], sender).catch(String)
      .then((answer) => this.answers[payload] = answer);
  }

  postList(name: string, count: number): void {
    const records = Array.from({ length: count }, () => recordOf(name));
    void this.#posts.post(records).catch(String).then((answer) => this.answers[name] = answer);
  }

  /** Posts one record and delivers one in each 100 ms, so that the pipeline is never empty by itself. */
  async trickle(ms: number, everyMs = 100): Promise<void> {
    const { cluster } = this;
    const node = cluster.node(1);
    const partition = node.router.buffer.findPartition(internalSourceOf("src"), 0);
    for (let passed = 0; passed < ms; passed += everyMs) {
      this.post(`small ${cluster.time.monotonic()}`);
      await cluster.time.advance(everyMs);
      const slice = node.take(1, partition);
      if (slice !== undefined) await node.finish(slice, undefined, partition);
    }
  }

  /** The keys that any node has got since the start. */
  get newKeys(): string[] {
    return this.cluster.nodes.flatMap(({ router }) => [...router.buffer.source("src").keys.keys()])
      .filter((key) => key !== "old");
  }
}

for (const nodeCount of [1, 3]) {
  const where = nodeCount === 1 ? "on the owner" : "through another node";

  Deno.test(`waiting posts share a push, and each gets its own answer, ${where}`, async () => {
    const source = await Source.start(nodeCount);
    const { intake } = source.cluster.node(1).router;
    const push = intake.push.bind(intake);
    const sizes: number[] = [];
    intake.push = (batches, ...rest) => {
      sizes.push(...batches.map(({ records }) => records.length));
      return push(batches, ...rest);
    };
    source.post("a");
    source.post("b", "twice");
    source.post("c", "old");
    source.post("invalid", "k".repeat(RECORD_LIMITS.keyBytes + 1));
    source.post("d", "twice");
    source.post("e");
    await source.cluster.deliver(500);
    assert.deepEqual(sizes, [1, 5]);
    assert.deepEqual(source.answers, { a: 0, b: 0, c: 1, invalid: 0, d: 1, e: 0 });
    assert.deepEqual(source.cluster.delivered, ["a", "b", "e"]);
  });

  Deno.test(`a cancelled post leaves its group, ${where}`, async () => {
    const source = await Source.start(nodeCount);
    const sender = new AbortController();
    for (const it of "abcd") source.post(it, undefined, it === "c" ? sender.signal : undefined);
    sender.abort();
    await source.cluster.deliver(500);
    assert.deepEqual(source.cluster.delivered, ["a", "b", "d"]);
    assert.match(String(source.answers.c), /disconnected|cancelled/);
  });

  Deno.test(`the posts of a group that find no room wait alone, ${where}`, async () => {
    const source = await Source.start(nodeCount, 2);
    const sender = new AbortController();
    for (const it of "abcd") source.post(it, undefined, it === "c" ? sender.signal : undefined);
    await source.cluster.time.advance(1_000);
    assert.deepEqual(source.answers, { a: 0, b: 0 });
    sender.abort();
    await source.cluster.deliver(1_000);
    assert.deepEqual(source.cluster.delivered, ["a", "b", "d"]);
  });

  Deno.test(`posts without room fail in time, and so do those of a stopped source, ${where}`, async () => {
    const source = await Source.start(nodeCount, 2);
    for (const it of "abc") source.post(it);
    await source.cluster.time.advance(RECORD_LIMITS.postWaitMs + 200);
    assert.match(String(source.answers.c), /no room.*nothing was accepted/);
    for (const it of "def") source.post(it);
    source.stop.abort();
    await source.cluster.deliver(500);
    for (const it of "def") assert.match(String(source.answers[it]), /disconnected|cancelled/);
    assert.deepEqual(source.cluster.delivered, ["a", "b"]);
  });

  Deno.test(`a large post keeps its turn before small ones, ${where}`, async () => {
    const source = await Source.startAsWebhook(nodeCount, 10);
    source.postList("first", 5);
    await source.trickle(500);
    source.postList("large", 10);
    await source.trickle(4_000);
    assert.equal(source.answers.large, 0);
    await source.cluster.deliver(1_000);
    assert.deepEqual(new Set(Object.values(source.answers)), new Set([0]));
  });

  Deno.test(`the repeat of a large post has the turn that was too late, ${where}`, async () => {
    const source = await Source.startAsWebhook(nodeCount, 10);
    source.postList("first", 8);
    await source.cluster.time.advance(100);
    source.postList("large", 10);
    await source.trickle(6_000, 1_000);
    assert.match(String(source.answers.large), /no room/);
    source.postList("large", 10);
    await source.trickle(4_800, 800);
    assert.equal(source.answers.large, 0);
  });

  Deno.test(`a large post keeps no small one out while the sink is down, ${where}`, async () => {
    const source = await Source.startAsWebhook(nodeCount, 10);
    source.postList("first", 2);
    await source.cluster.time.advance(100);
    source.postList("large", 10);
    await source.cluster.time.advance(100);
    source.post("small");
    await source.cluster.time.advance(RECORD_LIMITS.postWaitMs);
    assert.equal(source.answers.small, 0);
  });

  Deno.test(`a generated key is stored only for exactlyOnce, ${where}`, async () => {
    for (const hasExactlyOnce of [false, true]) {
      const source = await Source.start(nodeCount);
      source.hasExactlyOnce = hasExactlyOnce;
      for (const it of "abc") source.post(it);
      await source.cluster.deliver(1_000);
      const notes = source.cluster.nodes.flatMap(({ disk }) => [...disk.notes.values()]);
      const keys = Buffer.concat(notes).toString("latin1").match(/[\da-f-]{36}\/0/g);
      assert.equal(new Set(keys).size, hasExactlyOnce ? 3 : 0);
    }
  });
}

Deno.test("a single node forgets a generated key with the answer", async () => {
  const source = await Source.start(1);
  for (const it of "abc") source.post(it);
  await source.cluster.time.advance(100);
  assert.deepEqual(source.answers, { a: 0, b: 0, c: 0 });
  assert.deepEqual(source.newKeys, []);
});

Deno.test("generated keys prevent repeats after lost answers, and then expire on all nodes", async () => {
  const source = await Source.start(3);
  const { cluster } = source;
  const { pushes } = cluster.node(1).router;
  const accept = pushes.acceptForwarded.bind(pushes);
  pushes.acceptForwarded = async (push) => {
    await accept(push);
    throw new ConveyorError("unavailable", "the connection is lost");
  };
  for (const it of "abc") source.post(it);
  await cluster.deliver(RECORD_LIMITS.postWaitMs - 1_000);
  pushes.acceptForwarded = accept;
  await cluster.deliver(500);
  assert.deepEqual(source.answers, { a: 1, b: 1, c: 1 });
  assert.deepEqual(cluster.delivered, ["a", "b", "c"]);
  await cluster.time.advance(20_000);
  assert.deepEqual(source.newKeys, []);
});

Deno.test("a key that was generated for another source does not expire", async () => {
  const { cluster } = await Source.start(1);
  const passedOn = [{ key: `${transientPrefixOf("other")}1` }];
  await cluster.push(1, passedOn);
  await cluster.time.advance(30_000);
  assert.deepEqual(await cluster.push(1, passedOn), ["duplicate"]);
});

Deno.test("equal records without a key get different keys, within a post and between posts", () => {
  // More records than a slice of work or a 16-bit counter holds.
  const post = Array<SourceRecord>(2 ** 16 + 1).fill(recordOf("{}"));
  const records = [post, post.slice(0, 1)].flatMap((it) => finish(completeKeys(it, "", 7)));
  assert.equal(new Set(records.map((it) => String(it.idempotencyKey))).size, post.length + 1);
});
