import assert from "node:assert/strict";
import { MongoClient } from "mongodb";
import postgres from "postgres";
import { systemClock } from "../../../lib/base/system.ts";
import { record, typedRecord } from "../../../lib/steps/fixtures_test.ts";
import { StageNotices } from "../../../lib/steps/mod.ts";
import { jobFolder, once, rows, start, writeManifest } from "../../support/jobs.ts";
import { TestPostgres } from "../../support/postgres/start.ts";
import { TestMongo } from "../../support/servers/mongodb.ts";
import { assertEachMatches, writeOnce } from "../../support/servers/stream_job.ts";
import { until } from "../../support/until.ts";

Deno.test("the mongodb sink", async (t) => {
  await using mongo = await TestMongo.start();
  const { url, database } = mongo;
  const write = (options: object, payloads: readonly unknown[]): Promise<string[]> =>
    writeOnce("mongodb", { url, ...options }, payloads.map((it) => record(it)));

  await t.step("keeps the numbers of JSON, and warns of a cut time", async () => {
    const status = new StageNotices(systemClock);
    const payload = '{"n":[1,2147483648,9007199254740993,18446744073709551615,2.0,' +
      '0.12345678901234567890],"at":"1970-01-01T01:00:00.001999+01:00"}';
    const at = { kind: "timestamp", hasZone: true, precision: 6 } as const;
    await writeOnce("mongodb", { url, collection: "n" }, [typedRecord(payload, { at })], status);
    assert.deepEqual(JSON.parse(`${await mongo.read("n", true)}`), {
      n: [
        { $numberInt: "1" },
        { $numberLong: "2147483648" },
        { $numberLong: "9007199254740993" },
        { $numberDecimal: "18446744073709551615" },
        { $numberDouble: "2.0" },
        { $numberDecimal: "0.12345678901234567890" },
      ],
      at: { $date: { $numberLong: "1" } },
    });
    assert.deepEqual(status.warnings, []);
  });

  await t.step("never takes a value for an operator or a path", async () => {
    const options = { collection: "hostile", key: ["id"] };
    const kept = ['{"id":1}', '{"id":{"$gt":0},"a.b":"$id"}', '{"id":2,"a":{"$inc":1},"toBSON":1}'];
    const results = await write(options, [
      ...kept,
      '{"$set":{"a":1},"id":1}',
      '{"id":null}',
      '{"id":[1]}',
      '{"id":1,"a\\u0000":1}',
      '{"id":1,"_id":5}',
      `{"id":1,"a":${"[".repeat(101)}${"]".repeat(101)}}`,
      `{"id":1,"a":${"1".repeat(35)}}`,
      { id: 1, a: Array(1_500_000).fill(1) },
    ]);
    assertEachMatches(results.slice(kept.length), [
      /starts with \$/,
      /missing or null/,
      /is a list/,
      /null character/,
      /immutable/,
      /100 levels/,
      /34 digits/,
      /bytes as BSON/,
    ]);
    await writeOnce("mongodb", { url, ...options, deletes: true }, [
      record('{"id":{"$ne":7}}', { metadata: { op: "delete" } }),
      record('{"id":1,"a.b":"$id"}', { metadata: { op: "update", unchanged: '["c"]' } }),
    ]);
    assert.deepEqual(await mongo.read("hostile"), kept.with(0, '{"id":1,"a.b":"$id"}'));
  });

  await t.step("writes the rest of a batch once, and in order per key", async () => {
    const payloads = Array.from({ length: 40 }, (_, n) => {
      return { id: n % 3, n, isValid: n % 13 !== 0, fill: "x".repeat(500_000) };
    });
    const valid = payloads.filter((it) => it.isValid).map(({ n }) => n);
    for (const key of [[], ["id"]]) {
      const collection = `rest${key}`;
      await database.createCollection(collection, { validator: { isValid: true } });
      const results = await write({ collection, key }, payloads);
      assertEachMatches(results, payloads.map((it) => it.isValid ? /^done$/ : /failed validation/));
      const found = (await mongo.read(collection)).map((it) => JSON.parse(it).n);
      assert.deepEqual(found, key.length === 0 ? valid : [37, 38, 36]);
    }
  });

  await t.step("refuses only the records for a view", async () => {
    await database.createCollection("view", { viewOn: "n", pipeline: [] });
    const payloads = ["view", "system.js", "other"].map((to) => ({ to }));
    const results = await write({ collection: "${record.json.to}" }, payloads);
    assertEachMatches(results, [/refuses the collection view/, /has a dot/, /^done$/]);
  });

  await t.step("follows the changes of PostgreSQL with their types", async () => {
    await using server = await TestPostgres.start("server", { settings: ["wal_level = logical"] });
    await using stack = new AsyncDisposableStack();
    await using folder = await jobFolder();
    const sql = stack.adopt(postgres(server.url), (it) => it.end());
    await writeManifest(
      folder.path,
      `source: { postgres_changes: { url: "${server.url}", tables: [t] } },
       sink: { mongodb: { url: "${url}", collection: t, key: [id], deletes: true } }`,
    );
    const apply = async (statements: string): Promise<unknown[]> => {
      await sql.unsafe(statements);
      const { code, err } = await once(folder.path, ["--data-dir", "state"]);
      assert.equal(code, 0, err);
      return (await mongo.read("t", true)).map((it) => JSON.parse(it));
    };
    await apply(`create table t (id bigint primary key, n numeric(9,2), d date, b bytea, s text);
      alter table t alter s set storage external;
      insert into t values (1, 1, '1970-01-02', '\\xff00', repeat('x', 9000));
      insert into t values (2)`);
    assert.deepEqual(await apply("update t set n = 2.5; delete from t where id = 2"), [{
      id: { $numberLong: "1" },
      n: { $numberDecimal: "2.50" },
      d: { $date: { $numberLong: "86400000" } },
      b: { $binary: { base64: "/wA=", subType: "00" } },
      s: "x".repeat(9_000),
    }]);
    assert.deepEqual(await apply("truncate t"), []);
  });
});

Deno.test("inserts wait for a majority, and arrive once over changes of the primary", async () => {
  await using mongo = await TestMongo.startReplicaSet();
  const { url, database, servers } = mongo;
  const admin = database.admin();
  const target = await database.createCollection("orders");
  const findPrimary = async () => {
    const { primary } = await admin.command({ hello: 1 });
    return servers.find(({ address }) => address === primary)!;
  };
  const count = 20_000;
  await using folder = await jobFolder({ "in.jsonl": rows(1, count) });
  const sink = `{ mongodb: { url: "${url}", collection: orders }, batch: { maxRecords: 50 } }`;
  await writeManifest(folder.path, `source: { file: in.jsonl }, sink: ${sink}`);
  const job = start(folder.path, ["--timeout", "90s"]);
  await using _child = job.child;
  await job.close();
  const waitForMore = async (): Promise<void> => {
    const before = await target.countDocuments();
    await until(
      "more documents",
      async () => await target.countDocuments() > before + 500 || undefined,
    );
    assert(await target.countDocuments() < count, "the job has ended before the fault");
  };
  await waitForMore();
  await admin.command({ replSetStepDown: 10 });
  await waitForMore();
  // What the primary alone has is lost with it.
  const primary = await findPrimary();
  const setReplicationStop = async (mode: string): Promise<void> => {
    for (const { address } of servers.filter((it) => it !== primary)) {
      await using client = new MongoClient(`mongodb://${address}/?directConnection=true`);
      await client.db("admin").command({ configureFailPoint: "stopReplProducer", mode });
    }
  };
  await setReplicationStop("alwaysOn");
  await until("a write waits for the majority", async () => {
    const local = await target.countDocuments();
    const safe = await target.countDocuments({}, { readConcern: { level: "majority" } });
    return local > safe || undefined;
  });
  await primary.stop();
  await setReplicationStop("off");
  const { code, err } = await job.ended;
  assert.equal(code, 0, err);
  assert.equal((await target.distinct("id")).length, count);
  assert.equal(await target.countDocuments(), count);
});
