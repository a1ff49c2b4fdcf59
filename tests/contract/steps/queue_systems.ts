/** NATS, Redis and MongoDB as systems of the contract. */
import type { TestMongo } from "../../support/servers/mongodb.ts";
import type { TestNats } from "../../support/servers/nats.ts";
import type { TestRedis } from "../../support/servers/redis.ts";
import { routeTo } from "../../support/servers/server_process.ts";
import { payloadOf, type SinkSystem, type SourceSystem } from "./contract.ts";

let nameCount = 0;

function toPayload(id: number | "bad"): string {
  return id === "bad" ? "x".repeat(9 << 20) : payloadOf(id);
}

export async function openNatsSink(nats: TestNats): Promise<SinkSystem> {
  const route = await routeTo(nats.server);
  const subject = await nats.createStream({ max_msg_size: 20_000 });
  const options = { url: `nats://${route.address}`, subject };
  return { ...route, options, read: () => nats.read(subject), badPayload: "x".repeat(30_000) };
}

export async function openNatsSource(nats: TestNats): Promise<SourceSystem> {
  const route = await routeTo(nats.server);
  const stream = await nats.createStream();
  const options = { url: `nats://${route.address}`, stream };
  return { ...route, options, add: (ids) => nats.add(stream, ids.map(toPayload)) };
}

export async function openRedisSink(redis: TestRedis): Promise<SinkSystem> {
  const route = await routeTo(redis.server);
  const stream = `s${++nameCount}`;
  const read = async (): Promise<string[]> =>
    (await redis.readFields(stream)).map(([a, id, b, text, c, amount]) =>
      `{"${a}":${id},"${b}":${JSON.stringify(text)},"${c}":${amount}}`
    );
  return { ...route, options: { url: `redis://${route.address}`, stream }, read, badPayload: "{}" };
}

export async function openRedisSource(redis: TestRedis): Promise<SourceSystem> {
  const route = await routeTo(redis.server);
  const stream = `s${++nameCount}`;
  const options = { url: `redis://${route.address}`, stream, field: "data" };
  return { ...route, options, add: (ids) => redis.add(stream, ids.map(toPayload)) };
}

export async function openMongoSink(mongo: TestMongo): Promise<SinkSystem> {
  const route = await routeTo(mongo.servers[0]!);
  const collection = `c${++nameCount}`;
  await mongo.database.createCollection(collection, { validator: { id: { $gt: 0 } } });
  const read = async (): Promise<string[]> =>
    (await mongo.read(collection)).map((it) => it.replace(/\{"\$numberDecimal":"(.*?)"\}/, "$1"));
  const options = { url: `mongodb://${route.address}/shop`, collection };
  return { ...route, options, read, badPayload: payloadOf(-1) };
}
