/** Cases of single connectors, which run on the servers of the contract. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { MONGODB_SINK } from "../../../lib/connectors/mongodb/sink.ts";
import { NATS_SOURCE } from "../../../lib/connectors/nats/source.ts";
import { REDIS_SOURCE } from "../../../lib/connectors/redis/source.ts";
import { openSource } from "../../../lib/engine/catalog/open_step.ts";
import {
  call,
  record,
  SourceRun,
  testContext,
  withSink,
} from "../../../lib/steps/fixtures_test.ts";
import type { SourceKind, SourceRecord } from "../../../lib/steps/step.ts";
import type { TestMongo } from "../../support/servers/mongodb.ts";
import type { TestNats } from "../../support/servers/nats.ts";
import type { TestRedis } from "../../support/servers/redis.ts";

/** Payloads in hex, most of which a conversion to a string would change. */
const PAYLOADS = Object.values({
  ascii: "61",
  controls: "000d0a",
  byteOrderMark: "efbbbf61",
  replacementCharacter: "efbfbd",
  cutCharacter: "61e282",
  overlongCharacter: "c080",
  surrogate: "eda080",
  allBytes: Uint8Array.from({ length: 256 }, (_, i) => i).toHex(),
});

async function read(kind: SourceKind, options: object, count: number): Promise<SourceRecord[]> {
  const run = new SourceRun(openSource(kind, options, testContext()));
  await run.waitFor(count).finally(() => run.stop());
  return run.records;
}

export async function checkNatsBytes(nats: TestNats): Promise<void> {
  const stream = await nats.createStream();
  for (const hex of PAYLOADS) {
    await nats.manager.jetstream().publish(stream, Buffer.from(hex, "hex"));
  }
  const records = await read(NATS_SOURCE, { url: nats.url, stream }, PAYLOADS.length);
  assert.deepEqual(records.map(({ payload }) => payload.toHex()), PAYLOADS);
}

/** Also reads each payload alone, since a single entry can change how the source decodes a whole page. */
export async function checkRedisBytes(redis: TestRedis): Promise<void> {
  for (const [i, page] of [PAYLOADS, ...PAYLOADS.map((it) => [it])].entries()) {
    const stream = `bytes${i}`;
    for (const hex of page) await redis.run("XADD", stream, "*", "data", Buffer.from(hex, "hex"));
    const records = await read(
      REDIS_SOURCE,
      { url: redis.url, stream, field: "data" },
      page.length,
    );
    assert.deepEqual(records.map(({ payload }) => payload.toHex()), page);
  }
}

export async function checkRedisBinaryFields(redis: TestRedis): Promise<void> {
  for (const [i, field] of [["a", Buffer.of(0xff)], [Buffer.of(0xff), "a"]].entries()) {
    const stream = `fields${i}`;
    await redis.run("XADD", stream, "*", ...field);
    const [entry] = await read(REDIS_SOURCE, { url: redis.url, stream }, 1);
    assert.match(entry?.error ?? "", /not UTF-8/);
  }
}

/** Tries every set of refused positions. With a key, the server stops at the first refusal. */
export async function checkMongoRefusals(mongo: TestMongo): Promise<void> {
  const length = 5;
  for (const [collection, more] of Object.entries({ unordered: {}, ordered: { key: ["id"] } })) {
    const stored = await mongo.database.createCollection(collection, {
      validator: { isValid: true },
    });
    const options = { url: mongo.url, collection, ...more };
    await withSink(MONGODB_SINK, options, testContext(), async (sink) => {
      for (let mask = 0; mask < 2 ** length; mask++) {
        const rows = Array.from({ length }, (_, i) => {
          return { id: mask * length + i, mask, isValid: (mask >> i & 1) === 0 };
        });
        const results = await call(sink, rows.map((row) => record(row)));
        assert.deepEqual(
          results.map((it) => it.split(":")[0]),
          rows.map(({ isValid }) => isValid ? "done" : "MongoDB refuses the document"),
        );
        const found = await stored.find({ mask }).project({ _id: 0 }).sort("id").toArray();
        assert.deepEqual(found, rows.filter(({ isValid }) => isValid));
      }
    });
  }
}
