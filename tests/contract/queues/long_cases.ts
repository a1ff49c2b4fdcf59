// Cases of single brokers that take long.

import assert from "node:assert/strict";
import { AckPolicy } from "@nats-io/jetstream";
import { nanos } from "@nats-io/transport-node";
import { RECORD_LIMITS, STEP_LIMITS } from "../../../lib/base/mod.ts";
import { record } from "../../../lib/steps/fixtures_test.ts";
import { Receiver } from "../../cluster/webhooks.ts";
import { jobFolder, once, rows, writeManifest } from "../../support/jobs.ts";
import { PostingNode } from "../../support/posting_node.ts";
import { TestNats } from "../../support/servers/nats.ts";
import { writeOnce } from "../../support/servers/stream_job.ts";
import { sleep, until } from "../../support/until.ts";
import type { Brokers } from "./brokers.ts";

/** The server refuses the first acks. It repeats these messages when newer ones have filled the window of keys. */
export async function checkLateRepeat(): Promise<void> {
  const users = (deny: string) =>
    `authorization { users: [{ user: test, password: test }, { user: node, password: node, permissions: { publish: { deny: "${deny}" } } }] }`;
  await using nats = await TestNats.start(users("$JS.ACK.>"), { user: "test", pass: "test" });
  const stream = await nats.createStream();
  const config = { ack_policy: AckPolicy.Explicit, ack_wait: nanos(600_000), max_ack_pending: -1 };
  await nats.manager.consumers.add(stream, { ...config, durable_name: "c" });
  const count = RECORD_LIMITS.idempotencyKeysPerSource + 10_000;
  const add = (from: number, to: number) => nats.add(stream, rows(from, to).trim().split("\n"));
  await add(1, 10);
  await PostingNode.run({}, async (node) => {
    const applyAs = (user: string) => {
      const url = nats.url.replace("//", `//${user}:${user}@`);
      Deno.writeTextFileSync(`${node.folder}/${user}`, url);
      const source = { nats: { url: { file: `${node.folder}/${user}` }, stream, consumer: "c" } };
      return node.apply({ p: { source, sink: { file: `${node.folder}/out.jsonl` } } });
    };
    await applyAs("node");
    await node.when("p", (it) => /Permissions Violation/.test(JSON.stringify(it)));
    await applyAs("test");
    for (let at = 11; at < count; at += 2_000) await add(at, Math.min(count, at + 1_999));
    await node.when("p", ({ ledger }) => ledger.delivered === count);
    await nats.manager.consumers.update(stream, "c", { ack_wait: nanos(1_000) });
    await until("all acks", async () => {
      return (await nats.manager.consumers.info(stream, "c")).num_ack_pending === 0 || undefined;
    });
    assert.equal((await node.when("p", () => true)).ledger.accepted, count);
  });
}

/** The sink is down for longer than the server waits for an ack. */
export async function checkSlowJob({ rabbit }: Brokers): Promise<void> {
  await using folder = await jobFolder();
  const queue = await rabbit.createQueue("classic", { "x-consumer-timeout": 1_000 });
  await rabbit.add(queue, ['{"n":1}']);
  await using receiver = new Receiver();
  const source = `rabbitmq: { url: "${rabbit.url}", queue: ${queue} }`;
  await writeManifest(
    folder.path,
    `source: { ${source} }, sink: { http: { url: "${receiver.url("p")}" } }`,
  );
  const { code, err } = await once(folder.path, ["--timeout=20s"]);
  assert.equal(code, 1);
  assert.match(err, /timed out.*lower maxBufferedRecords/);
  assert.equal(await rabbit.count(queue), 1);
}

/** The plugin is not packaged. Its stand-in is a direct exchange without bindings, which also returns each message. */
export async function checkDelayedExchange({ rabbit }: Brokers): Promise<void> {
  const type = `exchange, <<"x-delayed-message">>, rabbit_exchange_type_direct`;
  await rabbit.control("eval", `rabbit_registry:register(${type}).`);
  await (await rabbit.channel()).assertExchange("later", "x-delayed-message");
  await rabbit.control("add_user", "writer", "writer");
  await rabbit.control("set_permissions", "writer", "^$", ".*", "^$");
  const options = { url: rabbit.url, exchange: "later" };
  const records = [record("a", { metadata: { "x-delay": "5000" } })];
  assert.deepEqual(await writeOnce("rabbitmq", options, records), ["done"]);
  await assert.rejects(writeOnce("rabbitmq", options, [record("b")]), /no queue takes/);
  const login = { username: "writer", password: "writer" };
  const [result] = await writeOnce("rabbitmq", { ...options, ...login }, records);
  assert.match(result!, /^outcome unknown: .* permission configure/);
}

export async function checkAlarm({ rabbit }: Brokers): Promise<void> {
  const queue = await rabbit.createQueue();
  await PostingNode.run({}, async (node) => {
    await node.apply({ p: { sink: { rabbitmq: { url: rabbit.url, queue } } } });
    await rabbit.control("set_vm_memory_high_watermark", "0.0001");
    try {
      await node.post("p", [{ id: 1 }, { id: 2 }]);
      await node.when("p", (it) => /blocks its publishers: low on memory/.test(JSON.stringify(it)));
      // The time is the fault: any other call ends at this limit.
      await sleep(STEP_LIMITS.callTimeoutMs + 2_000);
    } finally {
      await rabbit.control("set_vm_memory_high_watermark", "0.6");
    }
    const { problems } = await node.when("p", ({ ledger }) => ledger.delivered === 2);
    assert.deepEqual(problems.filter(({ effect }) => effect === "repeat"), []);
    assert.equal(await rabbit.count(queue), 2);
  });
}
