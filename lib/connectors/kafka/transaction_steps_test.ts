/** Steps of kafka_long_test.ts: the source reads only committed messages. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { type Admin, Producer } from "@platformatic/kafka";
import { createTopics } from "../../../tests/support/kafka/topics.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { readAll, SourceRun, testContext } from "../../steps/fixtures_test.ts";
import { ON_NODE } from "../../steps/step.ts";
import { KAFKA_SOURCE } from "./source.ts";

export async function testTransactions(
  t: Deno.TestContext,
  address: string,
  admin: Admin,
): Promise<void> {
  const client = { clientId: "test", bootstrapBrokers: [address], retries: 600, retryDelay: 100 };
  for (const end of ["commit", "abort"] as const) {
    await t.step(`an open transaction holds back later messages until its ${end}`, async () => {
      const topic = `transaction-${end}`;
      const options = { brokers: [address], topic };
      const batchOf = (value: string) => ({ messages: [{ topic, value: Buffer.from(value) }] });
      await createTopics(admin, { topics: [topic], partitions: 1, replicas: 1 });
      await using stack = new AsyncDisposableStack();
      const plain = stack.adopt(new Producer(client), (it) => it.close());
      const transactional = new Producer({ ...client, idempotent: true, transactionalId: topic });
      stack.defer(() => transactional.close());

      await plain.send(batchOf("before"));
      const transaction = await transactional.beginTransaction();
      await transaction.send(batchOf("inside"));
      await plain.send(batchOf("after"));
      const run = new SourceRun(openSource(KAFKA_SOURCE, options, testContext({ mode: ON_NODE })));
      stack.defer(async () => void await run.stop());
      assert.deepEqual(await run.waitFor(1), ["before"]);
      assert.deepEqual(await readAll(KAFKA_SOURCE, options, testContext()), ["before"]);

      await transaction[end]();
      const rest = end === "commit" ? ["inside", "after"] : ["after"];
      assert.deepEqual(await run.waitFor(1 + rest.length), ["before", ...rest]);
      assert.deepEqual(
        await readAll(KAFKA_SOURCE, options, testContext(), run.resumeAfter(0)),
        rest,
      );
    });
  }
}
