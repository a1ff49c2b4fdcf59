// Cases of single brokers, which run on the servers of the contract.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import { systemClock } from "../../../lib/base/system.ts";
import { findStep, openSource } from "../../../lib/engine/catalog/mod.ts";
import {
  call,
  record,
  SourceRun,
  testContext,
  withSink,
} from "../../../lib/steps/fixtures_test.ts";
import { ON_NODE, PermanentError, StageNotices } from "../../../lib/steps/mod.ts";
import { assertEachMatches, writeOnce } from "../../support/servers/stream_job.ts";
import { until } from "../../support/until.ts";
import type { Brokers } from "./brokers.ts";

function startSource(name: string, options: object) {
  const status = new StageNotices(systemClock);
  const context = testContext({ status, mode: ON_NODE });
  return { status, run: new SourceRun(openSource(findStep("source", name)!, options, context)) };
}

async function read(name: string, options: object, count: number) {
  const { status, run } = startSource(name, options);
  const payloads = await run.waitFor(count).finally(() => run.stop());
  return { payloads, records: run.records, warnings: status.warnings, problems: status.problems };
}

export const CASES: Readonly<Record<string, (brokers: Brokers) => Promise<void>>> = {
  async "rabbitmq: a message that declares its compression is unpacked"({ rabbit }) {
    const queue = await rabbit.createQueue();
    await rabbit.add(queue, ['{"n":1}']);
    (await rabbit.channel()).sendToQueue(queue, gzipSync('{"n":2}'), { contentEncoding: "gzip" });
    await rabbit.add(queue, ['{"n":3}']);
    const { payloads, warnings } = await read("rabbitmq", { url: rabbit.url, queue }, 3);
    assert.deepEqual([payloads, warnings], [['{"n":1}', '{"n":2}', '{"n":3}'], []]);
  },

  async "redis: the entries of a dead consumer arrive, and a deleted one is reported"({ redis }) {
    const [, deleted] = await redis.add("dead", ["a", "b", "c", "d"]);
    await redis.run("XGROUP", "CREATE", "dead", "g", "0");
    await redis.run("XREADGROUP", "GROUP", "g", "other", "COUNT", "3", "STREAMS", "dead", ">");
    await redis.run("XDEL", "dead", deleted!);
    const options = { url: redis.url, stream: "dead", field: "data", group: "g", claimAfter: "1s" };
    const { payloads, warnings } = await read("redis", options, 3);
    assert.deepEqual(payloads.toSorted(), ["a", "c", "d"]);
    assertEachMatches(warnings, [/^1 entries .* deleted while their consumer had not/]);
    assert.equal((await redis.run<unknown[]>("XPENDING", "dead", "g"))[0], 0);
  },

  async "redis: unread entries that are trimmed are reported, and read ones are not"({ redis }) {
    const options = { url: redis.url, stream: "trimmed", field: "data", group: "g" };
    const readAfterTrim = async (payloads: string[], keptCount: number) => {
      await redis.add("trimmed", payloads);
      await redis.run("XTRIM", "trimmed", "MAXLEN", `${keptCount}`);
      return (await read("redis", options, keptCount)).warnings;
    };
    assert.deepEqual(await readAfterTrim(["a", "b", "c"], 2), []);
    assert.deepEqual(await readAfterTrim(["d"], 1), []);
    assertEachMatches(await readAfterTrim(["e", "f", "g"], 1), [
      /^2 entries .* before the group g/,
    ]);
  },

  async "redis: a burst that trims itself is reported once, also before the first read"({ redis }) {
    await redis.run("XGROUP", "CREATE", "burst", "g", "$", "MKSTREAM");
    const options = { url: redis.url, stream: "burst", field: "data", group: "g", delete: true };
    const { status, run } = startSource("redis", options);
    await until("the source waits", () => status.lags[0]);
    for (const round of [1, 2]) {
      const script = `for i = 1, ${
        10 * round
      } do redis.call('XADD', 'burst', 'MAXLEN', 2, '*', 'data', i) end`;
      await redis.run("EVAL", script, "0");
      await run.waitFor(2 * round);
    }
    await run.stop();
    assertEachMatches(status.warnings, [/^8 entries/, /^18 entries/]);
    await redis.add("burst", ["a"]);
    assert.deepEqual((await read("redis", options, 1)).warnings, []);
  },

  async "redis: a source that outlasts a reset of the count reports only what is trimmed"(
    { redis },
  ) {
    const options = { url: redis.url, stream: "reset", field: "data", group: "g", delete: true };
    const status = new StageNotices(systemClock);
    const context = testContext({ status, mode: ON_NODE });
    const source = openSource(findStep("source", "redis")!, options, context);
    const readAndFail = async (count: number) => {
      const run = new SourceRun(source);
      await run.waitFor(count);
      await until(
        "all is deleted",
        async () => await redis.run<number>("XLEN", "reset") === 0 || undefined,
      );
      await redis.run("CLIENT", "KILL", "TYPE", "normal");
      await run.finished;
      assert.ok(run.error);
    };
    // A restart of Redis 7.0 from its AOF has this effect.
    const resetCount = (id: string) =>
      redis.run("XGROUP", "SETID", "reset", "g", id, "ENTRIESREAD", "0");

    await redis.add("reset", ["a", "b", "c"]);
    await readAndFail(3);
    const [unanswered] = await redis.add("reset", ["d"]);
    const consumer = `conveyor-${context.pipelineId}`;
    await redis.run("XREADGROUP", "GROUP", "g", consumer, "STREAMS", "reset", ">");
    await resetCount(unanswered!);
    await redis.add("reset", ["e"]);
    await readAndFail(2);
    assert.deepEqual(status.warnings, []);

    await redis.add("reset", ["f"]);
    assert.deepEqual((await read("redis", options, 1)).warnings, [], "a new source");
    const [last] = await redis.add("reset", ["g"]);
    await readAndFail(1);
    await resetCount(last!);
    await redis.add("reset", ["h", "i", "j"]);
    await redis.run("XTRIM", "reset", "MAXLEN", "1");
    await readAndFail(1);
    assertEachMatches(status.warnings, [/missed 2 entries/]);
  },

  async "redis: earlier trimming is a possible loss for a group without a count"({ redis }) {
    await redis.run("XGROUP", "CREATE", "uncounted", "g", "0", "MKSTREAM");
    await redis.add("uncounted", ["a", "b", "c"]);
    await redis.run("XTRIM", "uncounted", "MAXLEN", "1");
    const { warnings, problems } = await read(
      "redis",
      { url: redis.url, stream: "uncounted", group: "g" },
      1,
    );
    assertEachMatches(warnings, [/may have missed 2 entries/]);
    assert.equal(problems[0]!.code, "input_missed");
  },

  async "nats: messages that are returned for the last time are a loss"({ nats }) {
    const stream = await nats.createStream();
    const config = { durable_name: "c", ack_policy: "explicit", max_deliver: 1 } as const;
    await nats.manager.consumers.add(stream, config);
    await nats.add(stream, ["a", "b"]);
    const status = new StageNotices(systemClock);
    const options = { url: nats.url, stream, consumer: "c" };
    const source = openSource(
      findStep("source", "nats")!,
      options,
      testContext({ status, mode: ON_NODE }),
    );
    const run = new SourceRun(source, { onPush: () => Promise.reject(new Error("no room")) });
    await until("the push fails", () => status.wait);
    await run.stop();
    const losses = status.problems.filter(({ effect }) => effect === "loss");
    assertEachMatches(losses.map(({ text }) => text), [/^2 messages were returned.*max_deliver 1/]);
  },

  async "redis: a stream that is created again gives other keys for the same ids"({ redis }) {
    const keys = new Set<string>();
    for (const payload of ["a", "b"]) {
      await redis.run("DEL", "again");
      await redis.run("XADD", "again", "1-1", "data", payload);
      const { records } = await read("redis", { url: redis.url, stream: "again", group: "g" }, 1);
      keys.add(records[0]!.idempotencyKey!.toHex());
    }
    assert.equal(keys.size, 2);
  },

  async "rabbitmq: headers and properties pass a relay"({ rabbit }) {
    const channel = await rabbit.channel();
    const from = await rabbit.createQueue();
    const to = await rabbit.createQueue();
    const headers = { n: 7, list: [true, { a: "ä" }], bytes: Buffer.of(0xff), CC: ["nowhere"] };
    const properties = { messageId: "m", contentType: "text/plain", priority: 3 };
    channel.sendToQueue(from, Buffer.from("a"), {
      ...properties,
      headers,
      timestamp: 1_700_000_000,
    });
    const { records: [first] } = await read("rabbitmq", { url: rabbit.url, queue: from }, 1);
    assert.deepEqual([first!.recordType, first!.eventTimeMs], [from, 1_700_000_000_000]);
    const relayed = record("a", { metadata: Object.fromEntries(first!.metadata!) });
    assert.deepEqual(await writeOnce("rabbitmq", { url: rabbit.url, queue: to }, [relayed]), [
      "done",
    ]);
    const [message] = await rabbit.take(to);
    assert.deepEqual(JSON.parse(JSON.stringify(message!.properties)), {
      ...properties,
      deliveryMode: 2,
      timestamp: 1_700_000_000,
      headers: { n: "7", list: '[true,{"a":"ä"}]', bytes: "/w==", "x-routed-by": "test@localhost" },
    });
  },

  async "rabbitmq: an integer above 2^53 in a header arrives exactly"({ rabbit }) {
    const channel = await rabbit.channel();
    const queue = await rabbit.createQueue();
    const ids = Array.from({ length: 200 }, (_, i) => 2n ** 60n + BigInt(i));
    // The padding lets frames span reads of the socket.
    const padding = "x".repeat(3_000);
    for (const value of ids) {
      channel.sendToQueue(queue, Buffer.from("a"), {
        headers: { padding, id: { "!": "long", value } },
      });
    }
    const { records, warnings } = await read("rabbitmq", { url: rabbit.url, queue }, ids.length);
    assert.deepEqual(records.map(({ metadata }) => metadata!.get("id")), ids.map(String));
    assert.deepEqual(warnings, []);
  },

  async "rabbitmq: a message that no queue takes is not delivered"({ rabbit }) {
    const { url } = rabbit;
    const channel = await rabbit.channel();
    const queue = await rabbit.createQueue("quorum");
    await channel.assertExchange("regions", "topic");
    await channel.bindQueue(queue, "regions", "eu.*");
    const records = ["eu.de", "us.ny", "eu.fr", "us.ny"].map((region) => record({ region }));
    const options = { url, exchange: "regions", routingKey: "${record.json.region}" };
    const unroutable = /^no queue takes the routing key "us.ny"/;
    assertEachMatches(await writeOnce("rabbitmq", options, records), [
      /done/,
      unroutable,
      /done/,
      unroutable,
    ]);
    assert.equal(await rabbit.count(queue), 2);
    for (const target of [{ queue: "missing" }, { exchange: "missing" }]) {
      const status = new StageNotices(systemClock);
      await assert.rejects(
        writeOnce("rabbitmq", { url, ...target }, records, status),
        PermanentError,
      );
      assert.equal(status.unansweredCount, 0);
    }
  },

  async "rabbitmq: of equal messages, only those without a matching header are returned"(
    { rabbit },
  ) {
    const channel = await rabbit.channel();
    await channel.bindQueue(await rabbit.createQueue("quorum"), "amq.headers", "", { kind: "a" });
    const records = ["a", "b", "a"].map((kind) => record("same", { metadata: { kind } }));
    await assert.rejects(
      writeOnce("rabbitmq", { url: rabbit.url, exchange: "amq.headers" }, records),
      ({ results }: PermanentError) => results.map((it) => it?.kind).join() === "done,,done",
    );
  },

  async "rabbitmq: a plain exchange does not deliver a returned message with x-delay"({ rabbit }) {
    const channel = await rabbit.channel();
    await channel.assertExchange("undelayed", "topic");
    await channel.bindQueue(await rabbit.createQueue(), "undelayed", "a");
    const metadata = { "x-delay": "1000", "x-routed-by": "another server" };
    const records = ["a", "b"].map((key) => record({ key }, { metadata }));
    const options = { url: rabbit.url, exchange: "undelayed", routingKey: "${record.json.key}" };
    assertEachMatches(await writeOnce("rabbitmq", options, records), [/done/, /^no queue takes/]);
  },

  async "rabbitmq: a full queue blocks the sink"({ rabbit }) {
    const queue = await rabbit.createQueue("classic", {
      "x-max-length": 1,
      "x-overflow": "reject-publish",
    });
    const written = writeOnce("rabbitmq", { url: rabbit.url, queue }, [record("a"), record("b")]);
    await assert.rejects(written, /a queue refuses messages/);
  },

  async "rabbitmq: a retry repeats one message in the other queues of a full one"({ rabbit }) {
    const channel = await rabbit.channel();
    const other = await rabbit.createQueue();
    const full = await rabbit.createQueue("classic", {
      "x-max-length": 0,
      "x-overflow": "reject-publish",
    });
    for (const queue of [other, full]) await channel.bindQueue(queue, "amq.fanout", "");
    await withSink(
      findStep("sink", "rabbitmq")!,
      { url: rabbit.url, exchange: "amq.fanout" },
      testContext(),
      async (sink) => {
        for (const _ of [1, 2]) {
          await assert.rejects(
            call(sink, ["a", "b", "c"].map((it) => record(it))),
          );
        }
      },
    );
    // The refusal of the full queue can come before the other one has its copy.
    await until("the copies", async () => await rabbit.count(other) >= 4 || undefined);
    assert.equal(await rabbit.count(other), 4);
  },

  async "rabbitmq: an exclusive queue, one with auto-delete, or a stream, is refused and keeps its messages"(
    { rabbit },
  ) {
    const channel = await rabbit.channel();
    await channel.assertQueue("automatic", { autoDelete: true });
    await channel.assertQueue("stream", { arguments: { "x-queue-type": "stream" } });
    await channel.assertQueue("exclusive", { exclusive: true });
    await rabbit.add("automatic", ["a"]);
    for (
      const [queue, error] of Object.entries({
        automatic: /has auto-delete/,
        stream: /is a stream/,
        exclusive: /use a queue that is not exclusive/,
      })
    ) {
      const { run } = startSource("rabbitmq", { url: rabbit.url, queue });
      assert.match(String(await until("the refusal", () => run.error)), error);
    }
    assert.equal(await rabbit.count("automatic"), 1);
  },

  async "rabbitmq: the dead-letter exchange gets a message that is too large"({ rabbit }) {
    const rest = await rabbit.createQueue();
    const deadLetters = { "x-dead-letter-exchange": "", "x-dead-letter-routing-key": rest };
    const queue = await rabbit.createQueue("classic", deadLetters);
    await rabbit.add(queue, ["a", "x".repeat(9 << 20), "b"]);
    await read("rabbitmq", { url: rabbit.url, queue }, 3);
    await until("the rejected message", async () => await rabbit.count(rest) === 1 || undefined);
    assert.equal(await rabbit.count(queue), 0);
  },

  async "rabbitmq: a wrong login, virtual host or queue is named"({ rabbit }) {
    const { url } = rabbit;
    const errors: string[] = [];
    for (const wrong of [{ username: "a", password: "wrong" }, { url: `${url}/other` }, {}]) {
      const { run } = startSource("rabbitmq", { url, queue: "missing", ...wrong });
      await run.finished;
      assert(run.error instanceof PermanentError, String(run.error));
      errors.push(run.error.message);
    }
    assertEachMatches(errors, [
      /check username/,
      /virtual host is refused/,
      /no queue 'missing'.*create it/,
    ]);
  },
};
