import assert from "node:assert/strict";
import { Admin } from "@platformatic/kafka";
import { findStep } from "../../../../lib/engine/catalog/mod.ts";
import { withFolder } from "../../../../lib/steps/fixtures_test.ts";
import { once, writeManifest } from "../../../support/jobs.ts";
import { TestKafka } from "../../../support/kafka/start.ts";
import { createTopics } from "../../../support/kafka/topics.ts";
import { assertRefused, assertWorks, type Client, contextOf, sinkOf } from "./clients.ts";
import { PUBLIC_IP, tap } from "./network.ts";

const REMEDY = "set tls: true, or tls: false";

function clientsAt(broker: string, more: object = {}): Client[] {
  const options = { brokers: [broker], topic: "t", ...more };
  return [sinkOf("kafka", options), [findStep("source", "kafka")!, options]];
}

function portOf(address: string): number {
  return Number(address.split(":")[1]);
}

Deno.test("Kafka without tls gets nothing at a public address, and no password in a private network", () =>
  withFolder(async (folder) => {
    await using kafka = await TestKafka.start(undefined, PUBLIC_IP);
    const admin = new Admin({ clientId: "test", bootstrapBrokers: [kafka.address] });
    await createTopics(admin, { topics: ["t"], partitions: 1 }).finally(() => admin.close());
    using open = await tap(portOf(kafka.address));
    using sasl = await tap(portOf(kafka.saslAddress));
    using advertised = await tap(portOf(kafka.saslAddress), PUBLIC_IP, portOf(kafka.saslAddress));
    await Deno.writeTextFile(`${folder}/password`, "s3cret");
    const context = contextOf(folder);
    const login = { mechanism: "PLAIN", username: "me", password: { file: `${folder}/password` } };

    for (const client of clientsAt(`${PUBLIC_IP}:${open.port}`)) {
      await assertRefused(client, context, new RegExp(`has a public address.*${REMEDY}`));
    }
    for (const client of clientsAt(`private.test:${sasl.port}`, login)) {
      await assertRefused(client, context, new RegExp(`in clear text; ${REMEDY}`));
    }
    for (const client of clientsAt(kafka.saslAddress, login)) {
      await assertRefused(client, context, new RegExp(`${PUBLIC_IP}:\\d+ has a public address`));
    }
    assert.equal(await open.take() + await sasl.take() + await advertised.take(), "");

    for (const client of clientsAt(`private.test:${open.port}`)) await assertWorks(client, context);
    await Deno.writeTextFile(`${folder}/a.jsonl`, "{}\n");
    const options = { ...login, brokers: [`public.test:${sasl.port}`], topic: "t", tls: false };
    await writeManifest(
      folder,
      `source: { file: a.jsonl }, sink: { kafka: ${JSON.stringify(options)} }`,
    );
    const { code, err } = await once(folder);
    assert.equal(code, 0, err);
    assert.match(await sasl.take(), /s3cret/);
  }));
