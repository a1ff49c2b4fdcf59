// The example of docs/exactly-once.md, on real servers.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { Producer } from "@platformatic/kafka";
import { join } from "@std/path";
import postgres from "postgres";
import { ROOT, runProgram } from "../../support/nodes.ts";
import { PostingNode } from "../../support/posting_node.ts";
import { createDatabase, createTopic } from "../../support/shared_servers.ts";
import { until } from "../../support/until.ts";

const PARTITION_COUNT = 3;
const MESSAGES_PER_ROUND = 300;

/** Lets every commit of rows wait for an advisory lock. */
const GATE = `
  create function gate() returns trigger language plpgsql as
    'begin perform pg_advisory_xact_lock_shared(1); return null; end';
  create constraint trigger gate after insert on payments initially deferred
    for each row execute function gate()`;

async function readExample(broker: string, topic: string): Promise<string> {
  const page = await Deno.readTextFile(join(ROOT, "docs/exactly-once.md"));
  const [, manifest = ""] = /```yaml\n([^`]+)```/.exec(page) ?? [];
  return manifest.replace("kafka:9092", broker).replace("topic: payments", `topic: ${topic}`);
}

Deno.test("messages of Kafka arrive once, although the node is killed during its commits", async () => {
  await using stack = new AsyncDisposableStack();
  const { url } = stack.use(await createDatabase());
  const sql = stack.adopt(postgres(url), (it) => it.end());
  const gate = stack.adopt(postgres(url, { max: 1 }), (it) => it.end());
  const { broker, name: topic } = stack.use(await createTopic(PARTITION_COUNT));
  const producer = stack.adopt(
    new Producer({ clientId: "test", bootstrapBrokers: [broker] }),
    (it) => it.close(),
  );
  const sent: number[] = [];
  const send = async (): Promise<void> => {
    // Each value occurs twice: equal messages are two rows.
    const ids = Array.from({ length: MESSAGES_PER_ROUND }, (_, i) => sent.length + (i >> 1));
    const messages = ids.map((id, i) => {
      return { topic, partition: i % PARTITION_COUNT, value: Buffer.from(`{"id":${id}}`) };
    });
    await producer.send({ messages });
    sent.push(...ids);
  };
  const readIds = async (): Promise<number[]> => {
    const rows = await sql`select id from payments order by id`.catch(() => []);
    return rows.map(({ id }) => Number(id));
  };
  const waitForRows = (count: number): Promise<boolean> =>
    until(`${count} rows`, async () => (await readIds()).length >= count || undefined);

  await PostingNode.run({ env: { DATABASE_URL: url } }, async (posting) => {
    const path = join(posting.folder, "payments.yaml");
    await Deno.writeTextFile(path, await readExample(broker, topic));
    await send();
    const applied = await runProgram(["apply", "-f", path, "--server", posting.node.address]);
    assert.equal(applied.code, 0, applied.stderr);
    await waitForRows(sent.length);
    await sql.unsafe(GATE);
    for (let round = 0; round < 2; round++) {
      const before = sent.length;
      await gate`select pg_advisory_lock(1)`;
      await send();
      await until("a commit waits", async () => {
        const [waiting] = await sql`select from pg_stat_activity
          where datname = current_database() and wait_event = 'advisory' and query ilike '%commit%'`;
        return waiting;
      });
      await posting.node.crash();
      await gate`select pg_advisory_unlock(1)`;
      // The node has not learned of these rows.
      await waitForRows(before + 1);
      await posting.start();
      await waitForRows(sent.length);
    }
    await posting.when("payments", ({ ledger }) => ledger.delivered >= sent.length);
    assert.deepEqual(await readIds(), sent);
  });
});
