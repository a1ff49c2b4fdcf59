import assert from "node:assert/strict";
import { jobFolder, once, read, writeManifest } from "../../support/jobs.ts";
import { webService } from "../../support/posting_node.ts";
import { MockS3 } from "../../support/s3/mock.ts";
import { TestNats } from "../../support/servers/nats.ts";
import { TestRedis } from "../../support/servers/redis.ts";
import { StreamJob } from "../../support/servers/stream_job.ts";
import { createTopic } from "../../support/shared_servers.ts";

const LINES = ['cpu,host=a load=1.5,note="ü\\"', " { not json ", '{ "a": 1 }', '"quoted"'];
const TEXTS = LINES.toSpliced(1, 0, "two\nlines");

Deno.test("every sink for bytes or lines writes a text as it is", async () => {
  await using nats = await TestNats.start();
  await using redis = await TestRedis.start();
  await using topic = await createTopic();
  await using s3 = new MockS3();
  await using single = webService(() => 200);
  await using batched = webService(() => 200);
  const input = TEXTS.map((text) => `${JSON.stringify({ text })}\n`).join("");
  await using folder = await jobFolder({ "in.jsonl": input });
  const subject = await nats.createStream();
  const kafka = { brokers: [topic.broker], topic: topic.name };
  const sinks = JSON.stringify([
    { stdout: {} },
    { file: "out.txt" },
    { s3: s3.options },
    { http: { url: single.url } },
    { http: { url: batched.url, batch: "lines" } },
    { kafka },
    { nats: { url: nats.url, subject } },
    { redis: { url: redis.url, stream: "s", field: "data" } },
  ]);
  await writeManifest(
    folder.path,
    `source: { file: in.jsonl }, steps: [{ text: record.json.text }], sinks: ${sinks}`,
  );
  const { code, out, err } = await once(folder.path);
  assert.equal(code, 3, err);
  assert.match(err, /has several lines/);
  for (const text of [out, await read(folder.path, "out.txt"), batched.received.join("")]) {
    assert.equal(text, `${LINES.join("\n")}\n`);
  }
  assert.deepEqual(s3.lines(), LINES);
  assert.deepEqual(single.received, TEXTS);
  assert.deepEqual(await new StreamJob("kafka", kafka).read(), TEXTS);
  assert.deepEqual(await nats.read(subject), TEXTS);
  assert.deepEqual(await redis.read("s"), TEXTS);
});
