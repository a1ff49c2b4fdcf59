import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { cp } from "node:fs/promises";
import { headers } from "@nats-io/transport-node";
import { record } from "../../../lib/steps/fixtures_test.ts";
import { PermanentError } from "../../../lib/steps/mod.ts";
import { TestNats } from "../../support/servers/nats.ts";
import { assertEachMatches, StreamJob, writeOnce } from "../../support/servers/stream_job.ts";
import { retry, until } from "../../support/until.ts";

Deno.test("the nats source", async (t) => {
  await using nats = await TestNats.start();
  const { url, manager: { streams } } = nats;

  await t.step("reads its subject with headers, and only what is new", async () => {
    const stream = await nats.createStream();
    const head = headers();
    for (const value of ["a", "ä"]) head.append("trace", value);
    await nats.add(`${stream}.us`, ["0"]);
    await nats.manager.jetstream().publish(`${stream}.eu.de`, "1", { headers: head });
    await nats.add(`${stream}.us`, ["2", "3"]);
    const job = new StreamJob("nats", { url, stream, subject: `${stream}.eu.*` });
    assert.deepEqual(await job.read(), ["1"]);
    const { sequence, recordType, metadata } = job.records[0]!;
    assert.deepEqual([sequence, recordType, metadata?.get("trace")], [
      2n,
      `${stream}.eu.de`,
      "a, ä",
    ]);
    await streams.purge(stream);
    await nats.add(`${stream}.eu.fr`, [""]);
    assert.deepEqual([await job.read(), job.notices], [[""], []]);
  });

  await t.step("refuses a header that is not UTF-8", async () => {
    const stream = await nats.createStream();
    for (const bytes of [[0xe9], [0xef, 0xbf, 0xbd]]) {
      const block = Buffer.from(
        `NATS/1.0\r\na: caf${String.fromCharCode(...bytes)}\r\n\r\n`,
        "latin1",
      );
      const head = Object.assign(headers(), { encode: () => block });
      await nats.manager.jetstream().publish(`${stream}.a`, "1", { headers: head });
    }
    const job = new StreamJob("nats", { url, stream });
    await job.read();
    const [invalid, valid] = job.records;
    assert.match(invalid?.error ?? "", /a header is not UTF-8 \(a: caf\\xe9\)/);
    assert.deepEqual([valid?.error, valid?.metadata?.get("a")], [undefined, "caf\ufffd"]);
  });

  await t.step("reads messages of every size up to the server's limit", async () => {
    const stream = await nats.createStream();
    const sizes = [9, 1 << 20, 600_000, 600_000, 1, 1 << 20, 1 << 20, 0, 400_000];
    await nats.add(stream, sizes.map((size) => "x".repeat(size)));
    const payloads = await new StreamJob("nats", { url, stream }).read();
    assert.deepEqual(payloads.map(({ length }) => length), sizes);
  });

  await t.step("starts at since, and a rewind does not go before it", async () => {
    const stream = await nats.createStream();
    await nats.add(stream, ["old"]);
    const latest = new StreamJob("nats", { url, stream, since: "latest" });
    assert.deepEqual(await latest.read(), []);
    const since = new Date(Date.now() + 2);
    await until("that time", () => new Date() > since || undefined);
    await nats.add(stream, ["a", "b"]);
    for (const job of [latest, new StreamJob("nats", { url, stream, since: since.toJSON() })]) {
      assert.deepEqual(await job.read(), ["a", "b"]);
      job.rewind(0n);
      assert.deepEqual(await job.read(), ["a", "b"]);
      job.rewind(2n);
      assert.deepEqual([await job.read(), job.notices], [["b"], []]);
    }
  });

  await t.step("counts trimmed messages once", async () => {
    const stream = await nats.createStream({ max_msgs: 2 });
    const job = new StreamJob("nats", { url, stream });
    await nats.add(stream, ["1", "2", "3"]);
    assert.deepEqual([await job.read(), job.notices], [["2", "3"], []]);
    await nats.add(stream, ["4", "5", "6", "7", "8"]);
    assert.deepEqual(await job.read(), ["7", "8"]);
    assertEachMatches(job.notices, [/^3 messages of the stream .* were deleted/]);
    await nats.add(stream, ["9", "10"]);
    await streams.purge(stream);
    await job.read();
    assertEachMatches(job.notices, [/^2 messages/]);
    assert.deepEqual([await job.read(), job.notices], [[], []]);
  });

  await t.step("reads a new stream with the old name from its start", async () => {
    const stream = await nats.createStream();
    const job = new StreamJob("nats", { url, stream });
    await nats.add(stream, ["1", "2"]);
    await job.read();
    for (const payloads of [["a", "b", "c"], ["d"], ["d"]]) {
      await streams.delete(stream);
      await assert.rejects(job.read(), /stream not found; create it/);
      await nats.createStream({ name: stream });
      await nats.add(stream, payloads);
      assert.deepEqual(await job.read(), payloads);
      assertEachMatches(job.notices, [/was deleted and created again/]);
      assert.equal(job.hasRepeats, false);
    }
    job.options = { url, stream: await nats.createStream() };
    await assert.rejects(job.read(), /belongs to another stream/);
  });

  await t.step("leaves a work queue alone", async () => {
    const stream = await nats.createStream({ retention: "workqueue" });
    await assert.rejects(new StreamJob("nats", { url, stream }).read(), /retention workqueue/);
  });

  await t.step("tells a restart from a server that has lost its newest messages", async () => {
    const stream = await nats.createStream();
    const job = new StreamJob("nats", { url, stream });
    const { server } = nats;
    const restart = async (from: string, to: string): Promise<void> => {
      await server.stop("SIGINT");
      await cp(`${server.folder}/${from}`, `${server.folder}/${to}`, { recursive: true });
      await server.start();
      await retry("the client is back", () => nats.connection.rtt());
    };
    await nats.add(stream, ["1"]);
    await job.read();
    await restart("jetstream", "backup");
    await nats.add(stream, ["2", "3"]);
    assert.deepEqual([await job.read(), job.notices], [["2", "3"], []]);
    await restart("backup", "jetstream");
    await nats.add(stream, ["4", "5", "6"]);
    assert.deepEqual(await job.read(), ["4", "5", "6"]);
    assertEachMatches(job.notices, [/has lost its newest messages/]);
  });
});

Deno.test("the nats sink", async (t) => {
  const users = '{ user: me, password: p, permissions: { publish: { deny: "*.denied" } } }';
  await using nats = await TestNats.start(`authorization { users: [${users}] }\nno_auth_user: me`);
  const { url } = nats;

  await t.step("lets the server drop a repeat, and no other record", async () => {
    const subject = await nats.createStream();
    const metadata = { city: "Köln", "Nats-Msg-Id": "x", "Nats-Expected-Stream": "other" };
    const records = [
      record("ä", { metadata }),
      record("ä", { metadata }),
      record("b", { metadata }),
      record("b", { sequence: 2 }),
      record("no id", { sequence: 0 }),
    ];
    for (const _ of [1, 2]) await writeOnce("nats", { url, subject }, records);
    assert.deepEqual(await nats.read(subject), ["ä", "ä", "b", "b", "no id", "no id"]);
    assert.equal((await nats.readMessages(subject))[0]?.headers?.get("city"), "Köln");
  });

  await t.step("keeps a value within its token or header", async () => {
    const stream = await nats.createStream();
    const values = [
      "a.b",
      "*",
      ">",
      "a b",
      "a\r\nPUB x 0",
      "$JS",
      "x".repeat(1_000),
      "denied",
      "é",
    ];
    const results = await writeOnce("nats", { url, subject: `${stream}.\${record.json.r}` }, [
      record({ r: "a" }, { metadata: { a: "1\r\nNats-Rollup: all" } }),
      record({ r: "a", large: "é".repeat(1 << 19) }),
      ...values.map((r) => record({ r })),
    ]);
    assertEachMatches(results, [
      /cannot be a header/,
      /max_payload is 1048576/,
      ...Array(5).fill(/is not one token/),
      /is reserved/,
      /the limit is 1000/,
      /Permissions Violation/,
      /^done$/,
    ]);
    assert.deepEqual((await nats.readMessages(stream)).map((it) => it.subject), [`${stream}.é`]);
  });

  await t.step("takes only the ack of a stream for a delivery", async () => {
    const stream = await nats.createStream();
    nats.connection.subscribe("service", { callback: (_, message) => void message.respond("{}") });
    await nats.connection.flush();
    const records = ["none", "service", stream].map((r) => record({ r }));
    const results = await writeOnce("nats", { url, subject: "${record.json.r}" }, records);
    assertEachMatches(results, [/no stream for the subject none/, /no stream/, /^done$/]);
    await assert.rejects(writeOnce("nats", { url, subject: "none" }, records), PermanentError);
  });

  await t.step("waits while the stream is full", async () => {
    const subject = await nats.createStream({ max_msgs: 1, discard: "new" });
    const write = () => writeOnce("nats", { url, subject }, [record("a"), record("b")]);
    await assert.rejects(write(), /maximum messages exceeded/);
    await nats.manager.streams.update(subject, { max_msgs: 9 });
    await write();
    assert.deepEqual(await nats.read(subject), ["a", "b"]);
  });
});

Deno.test("the nats source warns of an unread message that is deleted within the stream", async () => {
  await using nats = await TestNats.start();
  const stream = await nats.createStream();
  const job = new StreamJob("nats", { url: nats.url, stream });
  const readWithout = async (sequence: number, ...added: string[]) => {
    await nats.add(`${stream}.a`, added);
    await nats.manager.streams.deleteMessage(stream, sequence);
    return [(await job.read()).join(), job.warnings.length];
  };
  assert.deepEqual(await readWithout(1, "1", "2", "3", "4"), ["2,3,4", 0]);
  assert.deepEqual(await readWithout(3, "5"), ["5", 0]);
  assert.deepEqual(await readWithout(6, "6", "7"), ["7", 1]);
  assert.deepEqual(await readWithout(9, "8", "9"), ["8", 2]);
});
