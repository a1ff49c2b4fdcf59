/** The cases of the mongodb sink that need one server with test commands. */
import assert from "node:assert/strict";
import { BSON, type Document, ObjectId } from "mongodb";
import { systemClock } from "../../../lib/base/system.ts";
import { MONGODB_SINK } from "../../../lib/connectors/mongodb/sink.ts";
import { call, record, testContext, withSink } from "../../../lib/steps/fixtures_test.ts";
import { PermanentError, StageNotices } from "../../../lib/steps/mod.ts";
import type { TestMongo } from "../../support/servers/mongodb.ts";
import { assertEachMatches, writeOnce } from "../../support/servers/stream_job.ts";

const HEX = "65e1a2b3c4d5e6f708192a3b";

const CANONICAL = [
  { $oid: HEX },
  { $date: { $numberLong: "-1" } },
  { $numberInt: "1" },
  { $numberLong: "2" },
  { $numberDouble: "10.0" },
  { $numberDouble: "-Infinity" },
  { $numberDecimal: "1.50" },
  { $binary: { base64: "/wA=", subType: "80" } },
  { $timestamp: { t: 4294967295, i: 1 } },
  { $regularExpression: { pattern: ".*", options: "i" } },
  { $minKey: 1 },
  { $maxKey: 1 },
  { $code: "while (true) {}" },
  { $symbol: "s" },
];

type Written = { readonly results: string[]; readonly status: StageNotices };

async function write(mongo: TestMongo, options: object, payloads: unknown[]): Promise<Written> {
  const status = new StageNotices(systemClock);
  const records = payloads.map((it) => record(it));
  const results = await writeOnce("mongodb", { url: mongo.url, ...options }, records, status);
  return { results, status };
}

async function readCanonical(mongo: TestMongo, collection: string): Promise<Document[]> {
  const options = { projection: { _id: 0 }, promoteValues: false, bsonRegExp: true };
  const documents = await mongo.database.collection(collection).find({}, options).toArray();
  return documents.map((it) => BSON.EJSON.serialize(it, { relaxed: false }));
}

async function checkWrappers(mongo: TestMongo): Promise<void> {
  // A pattern as the key would match the first document.
  const payloads = ["text", ...CANONICAL].map((id) => ({ id, deep: [{ value: id }] }));
  for (const [collection, more] of Object.entries({ replaced: {}, updated: { merge: true } })) {
    await write(mongo, { collection, key: ["id"], ...more }, [...payloads, ...payloads]);
    assert.deepEqual(await readCanonical(mongo, collection), payloads);
  }
  const options = { url: mongo.url, collection: "updated", key: ["id"], deletes: true };
  const tombstones = CANONICAL.map((id) => record("", { key: JSON.stringify(id) }));
  await writeOnce("mongodb", options, tombstones);
  assert.deepEqual(await readCanonical(mongo, options.collection), payloads.slice(0, 1));
}

async function checkTypeWarnings(mongo: TestMongo): Promise<void> {
  const stored = mongo.database.collection("typed");
  await stored.insertOne({ _id: new ObjectId(HEX) });
  await stored.createIndex({ "log.at": 1 }, { expireAfterSeconds: 60 });
  const options = { collection: "typed", key: ["_id"] };
  const at = "2999-01-01T00:00:00Z";
  const right = await write(mongo, options, [{ _id: { $oid: HEX }, log: { at: { $date: at } } }]);
  assert.deepEqual([right.results, right.status.warnings], [["done"], []]);
  assert.equal(await stored.countDocuments(), 1);
  const { status } = await write(mongo, options, [{ _id: HEX, log: { at } }]);
  assertEachMatches(status.warnings, [
    /type string in the key field "_id".* objectId .*\$oid/,
    /strings in the field "log.at" of typed, whose TTL index/,
  ]);
  assert(status.problems.some(({ effect }) => effect === "repeat"));
}

async function checkRetries(mongo: TestMongo): Promise<void> {
  const stored = mongo.database.collection<{ _id: number; n: number }>("retried");
  await stored.insertOne({ _id: 7, n: 0 });
  await stored.createIndex({ unique: 1 }, { unique: true, sparse: true });
  const payloads = [{ n: 1 }, { n: 1 }, { unique: 1 }, { n: 2, _id: 8 }, { _id: 7, n: 3 }];
  const records = payloads.map((it) => record(it));
  await mongo.database.admin().command({
    configureFailPoint: "failCommand",
    mode: { times: 2 },
    data: { failCommands: ["insert"], writeConcernError: { code: 64, errmsg: "no majority" } },
  });
  const status = new StageNotices(systemClock);
  const options = { url: mongo.url, collection: "retried" };
  await withSink(MONGODB_SINK, options, testContext({ status }), async (sink) => {
    await assert.rejects(call(sink, records), /no majority/);
    await assert.rejects(call(sink, records), /no majority/);
    const results = await call(sink, records);
    assert.equal(await stored.countDocuments(), 5);
    assertEachMatches(results, [/^done/, /^done/, /^done/, /^done/, /duplicate key/]);
    assertEachMatches(status.warnings, [/^4 records were sent before, and not stored again/]);
    assert.equal(status.unansweredCount, 0);
    await call(sink, records.slice(0, 1));
    assert.equal(await stored.countDocuments({ n: 1 }), 3, "a further copy is a new record");
  });
}

async function checkMerge(mongo: TestMongo): Promise<void> {
  await mongo.database.collection("merged").insertOne({ id: 1, own: true, a: { b: 1 } });
  const payloads = [{ id: 1, a: { c: "$own" }, "x.y": 1 }, { id: 2 }];
  await write(mongo, { collection: "merged", key: ["id"], merge: true }, payloads);
  assert.deepEqual(await mongo.read("merged"), [
    '{"id":1,"own":true,"a":{"c":"$own"},"x.y":1}',
    '{"id":2}',
  ]);
  const repeats = [{ id: 2, n: 1 }, { id: 3, n: 2 }, { id: 3, n: 3 }];
  await write(mongo, { collection: "merged", key: ["id"], keepRow: "first" }, repeats);
  assert.deepEqual((await mongo.read("merged")).slice(1), ['{"id":2}', '{"id":3,"n":2}']);
}

async function checkTimeSeries(mongo: TestMongo): Promise<void> {
  const collection = "series";
  await mongo.database.createCollection(collection, { timeseries: { timeField: "at" } });
  const payloads = [{ id: 1, at: { $date: 0 } }, { id: 2, at: "1970-01-01" }];
  await assert.rejects(
    write(mongo, { collection, key: ["id"] }, payloads),
    (error) => error instanceof PermanentError && /time series.*remove key/.test(error.message),
  );
  const { results } = await write(mongo, { collection }, payloads);
  assertEachMatches(results, [/^done/, /refuses the document/]);
}

async function checkParameters(mongo: TestMongo): Promise<void> {
  const url = `mongodb://${mongo.servers[0]!.address}/?retrywrites=false&maxIdleTimeMS=120000` +
    "&appName=@acct@&readPreference=secondaryPreferred&serverSelectionTimeoutMS=9000&journal=true";
  await mongo.database.command({ profile: 2 });
  await write(mongo, { url, database: "shop", collection: "vendor" }, [{}]);
  await mongo.database.command({ profile: 0 });
  const profile = mongo.database.collection("system.profile");
  const { command } = (await profile.findOne({ "command.insert": "vendor" }))!;
  assert.deepEqual(command.writeConcern, { w: "majority", j: true });
}

async function checkListAsKey(mongo: TestMongo): Promise<void> {
  await mongo.database.collection("lists").insertOne({ k: [1, 2] });
  await write(mongo, { collection: "lists", key: ["k"] }, [{ k: 1 }, { k: 1, n: 2 }]);
  assert.deepEqual(await mongo.read("lists"), ['{"k":[1,2]}', '{"k":1,"n":2}']);
}

export const MONGODB_CASES: Readonly<Record<string, (mongo: TestMongo) => Promise<void>>> = {
  "Extended JSON keeps its types, and is only data in a key": checkWrappers,
  "a type that defeats a key or a TTL index gets a warning": checkTypeWarnings,
  "a retried insert adds no document": checkRetries,
  "a key does not match an item of a stored list": checkListAsKey,
  "merge keeps the other fields": checkMerge,
  "a key on a time series is a permanent error": checkTimeSeries,
  "the parameters of vendors keep the majority": checkParameters,
};
