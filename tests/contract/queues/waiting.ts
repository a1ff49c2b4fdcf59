// A source that waits for room keeps its place at the broker. The cases run side by side, since each takes seconds.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { AckPolicy, RetentionPolicy } from "@nats-io/jetstream";
import { nanos } from "@nats-io/transport-node";
import { KIB } from "../../../lib/base/mod.ts";
import { systemClock } from "../../../lib/base/system.ts";
import { findStep, openSource } from "../../../lib/engine/catalog/mod.ts";
import type { SourceRecords } from "../../../lib/model/record/mod.ts";
import { testContext } from "../../../lib/steps/fixtures_test.ts";
import { ON_NODE, StageNotices } from "../../../lib/steps/mod.ts";
import { range } from "../../cluster/webhooks.ts";
import type { QueueType, TestRabbit } from "../../support/servers/rabbitmq.ts";
import { sleep, until } from "../../support/until.ts";
import type { Brokers } from "./brokers.ts";

const EXPIRY_MS = 2_000;
const ACK_TIMEOUT_MS = 4_000;
/** The time is the fault: it exceeds both limits, and the intervals in which the servers check them. */
const OUTAGE_MS = 5_500;
const COUNT = 1_000;
const ROOM = 100;

/** A source on a node whose pipeline takes `limit` messages in all. */
class Reader {
  readonly numbers: number[] = [];
  readonly status = new StageNotices(systemClock);
  /** The source's clock is so far ahead. */
  skippedMs = 0;
  /** A push fails if the pipeline would then have more messages, as with a full disk. */
  diskLimit = Infinity;
  readonly #stop = new AbortController();
  readonly #finished: Promise<void>;
  #error: unknown;

  constructor(name: string, options: object, public limit: number) {
    const monotonic = () => systemClock.monotonic() + this.skippedMs;
    const clock = { ...systemClock, monotonic };
    const context = testContext({ status: this.status, mode: ON_NODE, clock });
    this.#finished = openSource(findStep("source", name)!, options, context).run({
      partition: 0,
      from: undefined,
      signal: this.#stop.signal,
      push: (records) => Promise.try(() => this.#take(records)),
      intake: {
        hasAccepted: () => false,
        findRoom: () => Math.max(0, this.limit - this.numbers.length),
        waitForRoom: () => sleep(50),
      },
    }).catch((error: unknown) => void (this.#error = error));
  }

  async waitFor(count: number): Promise<void> {
    await until(`${count} messages`, () => {
      if (this.#error !== undefined) throw this.#error;
      return this.numbers.length >= count || undefined;
    }, { state: () => `${this.numbers.length} have arrived` });
  }

  /** Makes room for all messages, and expects each once and in order. */
  async finish(count: number): Promise<void> {
    this.limit = Infinity;
    await this.waitFor(count).finally(() => this.stop());
    assert.deepEqual(this.numbers, range(1, count));
    assert.deepEqual(this.status.problems.filter(({ effect }) => effect !== "advice"), []);
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#finished;
  }

  #take(records: SourceRecords): void {
    if (this.numbers.length + records.length > this.diskLimit) throw new Error("the disk is full");
    for (const { payload } of records) this.numbers.push(parseInt(Buffer.from(payload).toString()));
  }
}

function toPayloads(count: number, bytes = 0): string[] {
  return range(1, count).map((n) => `${n}`.padEnd(bytes));
}

async function startOnRabbit(rabbit: TestRabbit, queue: string, limit: number): Promise<Reader> {
  const reader = new Reader("rabbitmq", { url: rabbit.url, queue }, limit);
  const channel = await rabbit.channel();
  const hasConsumer = async () => (await channel.checkQueue(queue)).consumerCount > 0 || undefined;
  await until("the subscription", hasConsumer);
  return reader;
}

async function checkExpiringQueue(rabbit: TestRabbit, type: QueueType, room: number) {
  const limits = { "x-expires": EXPIRY_MS, "x-consumer-timeout": ACK_TIMEOUT_MS };
  const queue = await rabbit.createQueue(type, limits);
  const reader = await startOnRabbit(rabbit, queue, room);
  await rabbit.add(queue, toPayloads(COUNT));
  await reader.waitFor(room);
  await sleep(OUTAGE_MS);
  assert.equal(reader.numbers.length, room);
  await reader.finish(COUNT);
  assert.equal(await rabbit.count(queue), 0);
}

async function checkSingleActive(rabbit: TestRabbit, type: QueueType, hasReserve: boolean) {
  const settings = { "x-single-active-consumer": true, "x-consumer-timeout": ACK_TIMEOUT_MS };
  const queue = await rabbit.createQueue(type, settings);
  const reader = await startOnRabbit(rabbit, queue, ROOM);
  const channel = await rabbit.channel();
  const ofReserve: string[] = [];
  const addReserve = () =>
    channel.consume(queue, (it) => ofReserve.push(String(it?.content)), { noAck: true });
  if (hasReserve) await addReserve();
  await rabbit.add(queue, toPayloads(COUNT));
  await until("messages", () => reader.numbers.length + ofReserve.length >= ROOM || undefined);
  await sleep(OUTAGE_MS);
  if (!hasReserve) await addReserve();
  assert.deepEqual(ofReserve, []);
  await reader.finish(COUNT);
  await rabbit.add(queue, ["after the stop"]);
  await until("the reserve takes over", () => ofReserve[0]);
  assert.deepEqual(ofReserve, ["after the stop"]);
}

/** The node takes a part of its parked messages, and then fails. */
async function checkParkedAreKept(rabbit: TestRabbit, type: QueueType) {
  const queue = await rabbit.createQueue(type, { "x-consumer-timeout": ACK_TIMEOUT_MS });
  const reader = await startOnRabbit(rabbit, queue, 0);
  await rabbit.add(queue, toPayloads(20, 300 * KIB));
  await sleep(OUTAGE_MS / 2);
  reader.diskLimit = 4;
  reader.limit = Infinity;
  await reader.waitFor(1);
  await sleep(OUTAGE_MS / 2);
  assert.equal(await rabbit.count(queue) <= 4, true, "the timeout has returned messages");
  await reader.stop();
  const leftCount = 20 - reader.numbers.length;
  await until("the returns", async () => await rabbit.count(queue) >= leftCount || undefined);
  const left = (await rabbit.take(queue)).map(({ content }) => parseInt(String(content)));
  assert.deepEqual([...reader.numbers, ...left.sort((a, b) => a - b)], range(1, 20));
}

async function checkSharedQueue(rabbit: TestRabbit) {
  const queue = await rabbit.createQueue("quorum");
  await rabbit.add(queue, toPayloads(COUNT));
  const reader = await startOnRabbit(rabbit, queue, ROOM);
  await reader.waitFor(ROOM);
  const others: number[] = [];
  const channel = await rabbit.channel();
  await channel.consume(queue, (it) => others.push(parseInt(String(it?.content))), { noAck: true });
  await until("the rest", () => others.at(-1) === COUNT || undefined);
  assert(others.length >= COUNT - 2 * ROOM, `${others.length}`);
  await until("the parked messages", () => {
    reader.skippedMs += 60_000;
    return reader.numbers.length > ROOM || undefined;
  });
  await reader.stop();
  assert.deepEqual([...reader.numbers, ...others].sort((a, b) => a - b), range(1, COUNT));
}

/** The prefetch has grown with small messages. */
async function checkGrowingMessages(rabbit: TestRabbit) {
  const queue = await rabbit.createQueue();
  const payloads = toPayloads(700).map((it, i) => i < 400 ? it : it.padEnd(100 * KIB));
  await rabbit.add(queue, payloads);
  const reader = await startOnRabbit(rabbit, queue, 600);
  await reader.waitFor(600);
  await until("few held messages", async () => await rabbit.count(queue) >= 50 || undefined);
  await reader.finish(700);
}

async function checkExpiringConsumer({ nats }: Brokers) {
  const stream = await nats.createStream({ retention: RetentionPolicy.Interest });
  await nats.manager.consumers.add(stream, {
    durable_name: "c",
    ack_policy: AckPolicy.Explicit,
    inactive_threshold: nanos(EXPIRY_MS),
  });
  const reader = new Reader("nats", { url: nats.url, stream, consumer: "c" }, ROOM);
  await nats.add(stream, toPayloads(COUNT));
  await reader.waitFor(ROOM);
  await sleep(OUTAGE_MS);
  assert.equal(await nats.count(stream), COUNT - ROOM);
  assert.match(reader.status.warnings.join(), /has inactive_threshold 2s/);
  await reader.finish(COUNT);
}

/** Another consumer claims every entry without an ack. */
async function checkClaimingConsumer({ redis }: Brokers) {
  await redis.add("claimed", toPayloads(COUNT));
  const options = { url: redis.url, stream: "claimed", field: "data", group: "g" };
  const reader = new Reader("redis", options, ROOM);
  await reader.waitFor(ROOM);
  await sleep(OUTAGE_MS);
  const [, claimed] = await redis.run<unknown[]>("XAUTOCLAIM", "claimed", "g", "other", "0", "0");
  assert.deepEqual(claimed, []);
  await reader.finish(COUNT);
}

export async function checkWaitingSources(brokers: Brokers): Promise<void> {
  const { rabbit } = brokers;
  await rabbit.channel();
  const cases = new Map([
    ["nats: inactive_threshold", checkExpiringConsumer(brokers)],
    ["redis: a consumer that claims", checkClaimingConsumer(brokers)],
    ["quorum: x-expires, full at the start", checkExpiringQueue(rabbit, "quorum", 0)],
    ["classic: large messages after small ones", checkGrowingMessages(rabbit)],
    ["quorum: another consumer", checkSharedQueue(rabbit)],
  ]);
  for (const type of ["classic", "quorum"] as const) {
    cases.set(`${type}: x-expires`, checkExpiringQueue(rabbit, type, ROOM));
    cases.set(`${type}: a reserve from the start`, checkSingleActive(rabbit, type, true));
    cases.set(`${type}: a reserve that comes later`, checkSingleActive(rabbit, type, false));
    cases.set(`${type}: a failure with parked messages`, checkParkedAreKept(rabbit, type));
  }
  const failures = await Promise.all(
    cases.entries().map(([name, ended]) => ended.then(() => [], (error) => `${name}: ${error}`)),
  );
  assert.deepEqual(failures.flat(), []);
}
