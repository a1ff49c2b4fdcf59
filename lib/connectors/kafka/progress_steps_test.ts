/** Steps of the long test: where a source starts and ends, its lag, and what the sink can do. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { type Admin, Consumer, Producer } from "@platformatic/kafka";
import { until } from "../../../tests/support/until.ts";
import { systemClock } from "../../base/system.ts";
import { call, record, SourceRun, testContext, withSink } from "../../steps/fixtures_test.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { KAFKA_SINK } from "./sink.ts";
import { KAFKA_SOURCE } from "./source.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { type FullContext, ON_NODE, type Progress } from "../../steps/step.ts";
import { createTopics } from "../../../tests/support/kafka/topics.ts";

export async function testProgress(
  t: Deno.TestContext,
  address: string,
  admin: Admin,
): Promise<void> {
  const [brokers, client] = [[address], { clientId: "test", bootstrapBrokers: [address] }];
  const { signal } = new AbortController();
  const create = (...topics: string[]) =>
    createTopics(admin, { topics, partitions: 1, replicas: 1 });
  const produce = async (topic: string, values: readonly string[], partition = 0) => {
    const producer = new Producer(client);
    const messages = values.map((value) => ({ topic, partition, value: Buffer.from(value) }));
    await producer.send({ messages }).finally(() => producer.close());
  };
  const open = (options: object, context: Partial<Omit<FullContext, "env">> = {}) =>
    openSource(KAFKA_SOURCE, { brokers, ...options }, testContext(context));
  const finish = async (run: SourceRun) => {
    await run.finished;
    await run.stop();
    return run;
  };

  await t.step(
    "the lag follows the committed offset, also while the pipeline is full, and so does a group",
    async () => {
      await create("lag");
      await produce("lag", ["1", "2", "3"]);
      const status = new StageNotices(systemClock);
      let offset = 0n;
      const progress: Progress = {
        usedUpTo: 0n,
        rebase: () => {},
        committed: () => ({ offset, position: undefined }),
        mark() {},
      };
      const room = Promise.withResolvers<void>();
      const source = open({ topic: "lag", group: "tools" }, { status, mode: ON_NODE });
      const run = new SourceRun(source, { progress, onPush: () => room.promise });
      const lagIs = (records: number) =>
        until(`a lag of ${records}`, () => status.lags.find((it) => it.records === records));
      assert.deepEqual(await lagIs(3), { partition: 0, name: "lag/0", records: 3 });
      await produce("lag", ["4", "5"]);
      offset = 1n;
      await lagIs(4);
      const member = new Consumer({ ...client, groupId: "tools" });
      await until("the offset of the group", async () => {
        const offsets = await member.listCommittedOffsets({
          topics: [{ topic: "lag", partitions: [0] }],
        })
          .catch(() => undefined);
        return offsets?.get("lag")?.[0] === 1n || undefined;
      }, { everyMs: 200 });
      member.topics.track("lag");
      await member.joinGroup({});
      room.resolve();
      offset = 5n;
      await lagIs(0);
      assert.match(
        await until("a warning", () => status.warnings[0]),
        /group tools: it has members/,
      );
      assert.equal((await run.stop()).length, 5);
      assert.deepEqual(status.lags, []);
      await member.close();
    },
  );

  await t.step(
    "since: latest keeps its start, and reads a later partition from its beginning",
    async () => {
      await create("latest");
      await produce("latest", ["old"]);
      const positions = new Map<number, Uint8Array>();
      const progress: Progress = {
        usedUpTo: 0n,
        rebase: () => {},
        committed: () => ({ offset: 0n, position: undefined }),
        mark: (position) => positions.set(0, position),
      };
      const source = open({ topic: "latest", since: "latest" }, { positions: () => positions });
      assert.deepEqual((await finish(new SourceRun(source, { progress }))).payloads, []);
      await admin.createPartitions({
        topics: [{ name: "latest", count: 2, assignments: [{ brokerIds: [1] }] }],
      });
      await until("the new partition", async () => (await source.partitions(signal))[1]);
      for (const partition of [0, 1]) await produce("latest", ["new"], partition);
      const from = { sequence: 0n, position: positions.get(0)! };
      assert.deepEqual((await finish(new SourceRun(source, { from }))).payloads, ["new"]);
      assert.deepEqual((await finish(new SourceRun(source, { partition: 1 }))).payloads, ["new"]);
    },
  );

  await t.step("topics keep their numbers and offsets when the list changes", async () => {
    await create("ta", "tb");
    for (const topic of ["ta", "tb"]) await produce(topic, [`${topic}1`, `${topic}2`]);
    const numbers = await open({ topics: ["ta", "tb"] }).partitions(signal);
    assert.deepEqual(await open({ topics: ["tb"] }).partitions(signal), numbers.slice(1));
    // As 0.2.0 has stored it.
    const from = { sequence: 1n, position: Buffer.from("tb") };
    const source = open({ topics: ["ta", "tb"] }, {
      positions: () => new Map([[0, from.position]]),
    });
    assert.deepEqual(await source.partitions(signal), [numbers[0], 0]);
    assert.deepEqual((await finish(new SourceRun(source, { from }))).payloads, ["tb2"]);
    const { payloads, records } = await finish(new SourceRun(source, { partition: numbers[0]! }));
    assert.deepEqual([payloads, records[0]?.recordType], [["ta1", "ta2"], "ta"]);
  });

  await t.step(
    "the sink compresses, writes tombstones, and takes the topic from the record",
    async () => {
      await create("to.a", "to.b");
      const change = (op: string, table: string, key = "k") =>
        record("x".repeat(2_000_000), { key, metadata: { op, table } });
      const topic = "to.${record.metadata.table}";
      const kinds = ["gzip", "snappy", "lz4", "zstd"];
      for (const compression of kinds) {
        await withSink(
          KAFKA_SINK,
          { brokers, topic, compression, tombstones: true },
          testContext(),
          async (sink) => {
            // Without compression, the first exceeds the limit of the broker.
            const records = [
              change("insert", "a"),
              change("delete", "b"),
              change("delete", "b", ""),
              change("insert", "a/b"),
            ];
            assert.match(
              (await call(sink, records)).join("|"),
              /^done\|done\|a tombstone needs a key.*\|.* is "a\/b", which has/,
            );
          },
        );
      }
      const sizes = async (topic: string) =>
        (await finish(new SourceRun(open({ topic })))).payloads.map(({ length }) => length);
      assert.deepEqual(await sizes("to.a"), kinds.map(() => 2_000_000));
      assert.deepEqual(await sizes("to.b"), kinds.map(() => 0));
      await withSink(KAFKA_SINK, { brokers, topic }, testContext(), async (sink) => {
        const to = (...tables: string[]) =>
          call(sink, tables.map((table) => record(1, { metadata: { table } })));
        await assert.rejects(to("c", "d"), /Unknown topic to.c/);
        assert.match((await to("b", "c", "b")).join("|"), /^done\|.*Unknown topic to.c.*\|done$/);
      });
    },
  );
}
