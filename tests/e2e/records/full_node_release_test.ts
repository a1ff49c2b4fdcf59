// What a node does with posts and healthy pipelines when it has no room.

import assert from "node:assert/strict";
import { PostingNode, webService } from "../../support/posting_node.ts";
import { fillDisk, withSmallDisk } from "../../support/storage/small_disk.ts";
import { until } from "../../support/until.ts";

const numbers = (from: number, count: number) =>
  Array.from({ length: count }, (_, i) => ({ n: from + i }));

Deno.test("a post without room gets 503, and neither it nor an abandoned one is accepted later", async () => {
  let status = 503;
  await using service = webService(() => status);
  await PostingNode.run({}, async (node) => {
    await node.apply({ p: { maxBufferedRecords: 10, sink: { http: { url: service.url } } } });
    await node.post("p", numbers(1, 8));
    const refused = node.tryPost("p", numbers(100, 3));
    await node.when("p", (it) => JSON.stringify(it).includes("waits for room: the pipeline has 8"));
    const { status: code, text } = await refused;
    assert.equal(code, 503);
    assert.match(text, /no room.*nothing was accepted/);
    await node.post("p", numbers(9, 1));

    const sender = new AbortController();
    const abandoned = node.tryPost("p", numbers(200, 2), { signal: sender.signal });
    await node.when("p", (it) => JSON.stringify(it).includes("waits for room"));
    sender.abort();
    await assert.rejects(abandoned);
    await node.when("p", (it) => !JSON.stringify(it).includes("waits for room"));

    status = 200;
    // The backoff of the sink would use up part of the time for which a post waits.
    await until("the sink is called again", () => service.received[0]);
    await node.post("p", numbers(10, 25));
    await until("all have arrived", () => service.received.length >= 34 || undefined);
    assert.deepEqual(service.received.map((it) => JSON.parse(it)), numbers(1, 34));
  });
});

Deno.test("new pipelines on a full node do not stall a healthy one", async () => {
  await using service = webService((path) => path === "/up" ? 200 : 503);
  const to = (path: string) => ({ sink: { http: { url: service.url + path, batch: "lines" } } });
  const env = {
    CONVEYOR_BUFFER__MAX_TOTAL_RECORDS: "1000",
    CONVEYOR_BUFFER__MAX_PER_STAGE: "1000",
  };
  await PostingNode.run({ env }, async (node) => {
    await node.apply({ dead: to("/down"), healthy: to("/up") });
    await node.post("dead", numbers(1, 750));
    await node.when("dead", (it) => JSON.stringify(it).includes("waits for room: node 1 has 750"));
    await node.apply({ a: to("/down"), b: to("/down"), c: to("/down") });
    for (const name of ["a", "b", "c"]) await node.post(name, numbers(1, 100));
    await node.post("healthy", numbers(1, 500));
    await node.when("healthy", ({ ledger }) => ledger.delivered === 500);
  });
});

Deno.test("a post to a node with a full disk gets 503 and is not accepted later", async () => {
  await using service = webService(() => 200);
  await withSmallDisk(
    64 << 20,
    (dir) =>
      PostingNode.run({ dataDir: `${dir}/data` }, async (node) => {
        await node.apply({ p: { sink: { http: { url: service.url } } } });
        const filler = await fillDisk(dir, 2 << 20);
        // The node looks at its disk from time to time.
        let n = 0;
        const { text } = await until("a post is refused", async () => {
          const answer = await node.tryPost("p", { n: ++n });
          return answer.status === 503 ? answer : undefined;
        }, { everyMs: 200 });
        assert.match(text, /disk is nearly full; nothing was accepted/);
        await Deno.remove(filler);
        await node.post("p", { n: 0 });
        await until("it has arrived", () => service.received.at(-1) === '{"n":0}' || undefined);
        assert.equal(service.received.length, n);
      }),
  );
});
