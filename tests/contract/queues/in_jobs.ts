// What every queue has to do in a job. One job reads all of them.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { range, Receiver } from "../../cluster/webhooks.ts";
import { jobFolder, once, read, start } from "../../support/jobs.ts";
import { runProgram } from "../../support/nodes.ts";
import { sleep, until } from "../../support/until.ts";
import {
  ACK_WAIT_MS,
  addToAll,
  type Brokers,
  createQueues,
  expectLeft,
  toManifest,
} from "./brokers.ts";

function writeJob(folder: string, ...args: Parameters<typeof toManifest>): Promise<void> {
  return Deno.writeTextFile(join(folder, "job.yaml"), toManifest(...args));
}

export async function checkFailedJob(brokers: Brokers, args: readonly string[]): Promise<void> {
  await using folder = await jobFolder();
  await using receiver = new Receiver();
  const queues = await createQueues(brokers);
  await writeJob(folder.path, queues, ({ name }) => ({
    sink: { http: { url: receiver.url(name), batch: "json" }, batch: { maxRecords: 50 } },
  }));
  await addToAll(queues, 1, 2_500);
  receiver.status = 200;
  receiver.limit = 1_234;
  const job = start(folder.path, args);
  for (const { name } of queues) {
    await until(`records of ${name}`, () => receiver.numbers(name).length > 1_184 || undefined);
  }
  for (const queue of queues.filter(({ hasIds }) => hasIds)) {
    await until(`acks of ${queue.name}`, async () => await queue.countLeft() <= 2_000 || undefined);
  }
  job.child.kill("SIGTERM");
  await job.close();
  assert.notEqual((await job.ended).code, 0);
  await expectLeft(queues, ({ name }) => 2_500 - receiver.numbers(name).length);

  receiver.limit = Infinity;
  const { code, err } = await once(folder.path, args);
  assert.equal(code, 0, err);
  for (const { name } of queues) {
    assert.deepEqual(receiver.numbers(name).toSorted((a, b) => a - b), range(1, 2_500), name);
  }
  await expectLeft(queues, () => 0);
}

export async function checkKilledJob(brokers: Brokers): Promise<void> {
  await using folder = await jobFolder();
  await using receiver = new Receiver();
  const queues = await createQueues(brokers, ACK_WAIT_MS);
  await writeJob(folder.path, queues, ({ name }) => ({
    sink: { http: { url: receiver.url(name), batch: "json" }, batch: { maxRecords: 50 } },
  }));
  await addToAll(queues, 1, 500);
  receiver.status = 200;
  receiver.limit = 200;
  const job = start(folder.path, []);
  for (const { name } of queues) {
    await until(`records of ${name}`, () => receiver.numbers(name).length > 150 || undefined);
  }
  job.child.kill("SIGKILL");
  await job.close();
  await job.ended;
  receiver.limit = Infinity;
  const { code, err } = await once(folder.path);
  assert.equal(code, 0, err);
  for (const { name } of queues) {
    assert.equal(new Set(receiver.numbers(name)).size, 500, name);
    assert.match(err, new RegExp(`${name}.*can arrive twice`));
  }
  await expectLeft(queues, () => 0);
}

/** A file with `requireEmpty` has its records only when the job has succeeded. */
export async function checkOutputAtEnd(brokers: Brokers): Promise<void> {
  await using folder = await jobFolder();
  await using receiver = new Receiver();
  const queues = await createQueues(brokers);
  const writeWith = (file: object) =>
    writeJob(folder.path, queues, ({ name }) => ({
      sinks: [
        { file: { path: `${name}.jsonl`, ...file } },
        { http: { url: receiver.url(name), batch: "json" }, batch: { maxRecords: 50 } },
      ],
    }));
  await addToAll(queues, 1, 900);
  await writeWith({ replace: true });
  assert.match((await once(folder.path)).err, /would lose the messages of the last run/);
  await writeWith({ requireEmpty: true });
  receiver.status = 200;
  receiver.limit = 800;
  assert.match((await once(folder.path, ["--timeout=1s"])).err, /gets them from the queue/);
  await expectLeft(queues, () => 900);
  receiver.limit = Infinity;
  const { code, err } = await once(folder.path);
  assert.equal(code, 0, err);
  for (const { name } of queues) {
    assert.equal((await read(folder.path, `${name}.jsonl`)).trim().split("\n").length, 900, name);
  }
  await expectLeft(queues, () => 0);
}

/** The job holds messages while their brokers restart. */
export async function checkJobOverRestart(brokers: Brokers): Promise<void> {
  await using folder = await jobFolder();
  await using receiver = new Receiver();
  const queues = (await createQueues(brokers, ACK_WAIT_MS)).filter(({ hasIds }) => hasIds);
  await writeJob(folder.path, queues, ({ name }) => ({
    maxBufferedRecords: 200,
    sink: { http: { url: receiver.url(name), batch: "json" }, batch: { maxRecords: 50 } },
  }));
  await addToAll(queues, 1, 900);
  receiver.status = 200;
  receiver.limit = 100;
  const job = start(folder.path, []);
  for (const { name } of queues) {
    await until(`records of ${name}`, () => receiver.numbers(name).length > 50 || undefined);
  }
  for (const { server } of [brokers.nats, brokers.redis]) {
    await server.stop("SIGTERM");
    await server.start();
  }
  receiver.limit = Infinity;
  await job.close();
  const { code, err } = await job.ended;
  assert.equal(code, 0, err);
  for (const { name } of queues) {
    assert.deepEqual(receiver.numbers(name).toSorted((a, b) => a - b), range(1, 900), name);
  }
  await expectLeft(queues, () => 0);
}

export async function checkSteadyProducer(brokers: Brokers): Promise<void> {
  await using folder = await jobFolder();
  const queues = await createQueues(brokers);
  await writeJob(folder.path, queues, ({ name }) => ({ sink: { file: `${name}.jsonl` } }));
  const readNumbers = async (name: string) =>
    (await read(folder.path, `${name}.jsonl`)).trim().split("\n").map((it) => JSON.parse(it).n);
  const backlog = 3_000;
  await addToAll(queues, 1, backlog);
  let count = backlog;
  let hasEnded = false;
  const job = once(folder.path, ["--timeout=60s"]).finally(() => hasEnded = true);
  while (!hasEnded) {
    count++;
    await addToAll(queues, count, count);
    await sleep(2);
  }
  const first = await job;
  assert.equal(first.code, 0, first.err);
  for (const { name } of queues) {
    assert.deepEqual((await readNumbers(name)).slice(0, backlog), range(1, backlog), name);
  }
  const second = await once(folder.path);
  assert.equal(second.code, 0, second.err);
  assert.doesNotMatch(first.err + second.err, /twice|remain in/);
  for (const { name } of queues) {
    assert.deepEqual((await readNumbers(name)).toSorted((a, b) => a - b), range(1, count), name);
  }
  await expectLeft(queues, () => 0);
}

/** One queue has a reserve, and the other job holds all its messages until its end. */
export async function checkSingleActiveJob({ rabbit }: Brokers): Promise<void> {
  await using folder = await jobFolder();
  await using receiver = new Receiver();
  const settings = { "x-single-active-consumer": true };
  const shared = await rabbit.createQueue("quorum", settings);
  const alone = await rabbit.createQueue("classic", settings);
  const payloads = range(1, 300).map((n) => `{"n":${n}}`);
  for (const queue of [shared, alone]) await rabbit.add(queue, payloads);
  const toQueue = (name: string) => ({
    name,
    source: { rabbitmq: { url: rabbit.url, queue: name } },
  });
  await writeJob(
    folder.path,
    [shared, alone].map(toQueue),
    ({ name }) =>
      name === shared
        ? { maxBufferedRecords: 10, sink: { http: { url: receiver.url(name), batch: "json" } } }
        : { sink: { file: { path: "out.jsonl", requireEmpty: true } } },
  );
  const job = once(folder.path);
  const channel = await rabbit.channel();
  await until("the job", async () => (await channel.checkQueue(shared)).consumerCount || undefined);
  let reserveCount = 0;
  await channel.consume(shared, () => reserveCount++, { noAck: true });
  receiver.status = 200;
  const { code, err } = await job;
  assert.equal(code, 0, err);
  assert.doesNotMatch(err, /twice|remain in/);
  assert.deepEqual([receiver.numbers(shared), reserveCount], [range(1, 300), 0]);
  assert.deepEqual((await read(folder.path, "out.jsonl")).trim().split("\n"), payloads);
}

export async function checkTrials(brokers: Brokers): Promise<void> {
  await using folder = await jobFolder({ "sample.jsonl": '{"n":1}\n' });
  const queues = await createQueues(brokers);
  await addToAll(queues, 1, 3);
  for (const queue of queues) {
    await writeJob(folder.path, [queue], () => ({ sink: { stdout: {} } }));
    const input = ["--input", join(folder.path, "sample.jsonl")];
    const tried = await runProgram(["test", "-f", join(folder.path, "job.yaml"), ...input]);
    assert.equal(tried.code, 0, tried.stderr);
    const { out, err } = await once(folder.path);
    assert.equal(out, '{"n":1}\n{"n":2}\n{"n":3}\n');
    assert.doesNotMatch(err, /twice/);
  }
}
