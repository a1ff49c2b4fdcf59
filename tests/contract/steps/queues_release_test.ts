import { TestMongo } from "../../support/servers/mongodb.ts";
import { TestNats } from "../../support/servers/nats.ts";
import { TestRedis } from "../../support/servers/redis.ts";
import { assertPauseRepeatsNothing } from "./pause.ts";
import { openMongoSink, openNatsSink, openRedisSink } from "./queue_systems.ts";

Deno.test("sink nats: a pause repeats nothing", async () => {
  await using nats = await TestNats.start();
  await assertPauseRepeatsNothing("nats", () => openNatsSink(nats));
});

Deno.test("sink redis: a pause repeats nothing", async () => {
  await using redis = await TestRedis.start();
  await assertPauseRepeatsNothing("redis", () => openRedisSink(redis));
});

Deno.test("sink mongodb: a pause repeats nothing", async () => {
  await using mongo = await TestMongo.start();
  await assertPauseRepeatsNothing("mongodb", () => openMongoSink(mongo));
});
