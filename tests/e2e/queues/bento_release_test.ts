/** Runs the examples of the page about Bento. No package has Bento, so these tests exist only if it is on PATH. */
import assert from "node:assert/strict";
import { parse } from "yaml";
import { isInstalled } from "../../../scripts/bench/support/tools.ts";
import { freeAddress } from "../../../scripts/ports.ts";
import { rows } from "../../support/jobs.ts";
import { PostingNode } from "../../support/posting_node.ts";
import { TestNats } from "../../support/servers/nats.ts";
import { TestRedis } from "../../support/servers/redis.ts";
import { until } from "../../support/until.ts";
import { waitForIds } from "./tables.ts";

const COUNT = 5_000;
const env = { PUSH_TOKEN: "a-token-for-bento" };
const PAGE = await Deno.readTextFile(new URL("../../../docs/bento.md", import.meta.url));
const BLOCKS = Array.from(PAGE.matchAll(/^```yaml\n(.*?)^```/gms), ([, text = ""]) => text);

type Example = {
  /** A manifest, and the configuration of Bento. */
  readonly blocks: readonly string[];
  /** The addresses and paths of the page, with those of the test. */
  readonly places: Readonly<Record<string, string>>;
  /** Waits for so many records in the target, and returns how many it has. */
  readonly waitFor: (count: number) => Promise<number>;
  readonly waitForAcks: () => Promise<unknown>;
};

async function runWithKills(node: PostingNode, example: Example): Promise<void> {
  const [manifest = "", config = ""] = example.blocks.map((block) =>
    Object.entries(example.places).reduce((text, [a, b]) => text.replaceAll(a, b), block)
  );
  const path = `${node.folder}/bento.yaml`;
  await Deno.writeTextFile(path, config);
  const { metadata, spec } = parse(manifest);
  await node.apply({ [metadata.name]: spec });
  const command = new Deno.Command("bento", { args: ["-c", path], env, stdout: "null" });
  let bento = command.spawn();
  const kill = async (): Promise<void> => {
    bento.kill("SIGKILL");
    await bento.status;
  };
  try {
    let count = 0;
    for (const victim of ["bento", "node", "bento"]) {
      await example.waitFor(count + 200);
      await (victim === "node" ? node.node.crash() : kill());
      count = await example.waitFor(0);
      assert(count < COUNT, "the kill came after the last record");
      if (victim === "node") await node.start();
      else bento = command.spawn();
    }
    await example.waitFor(COUNT);
    await example.waitForAcks();
    await node.when(metadata.name, ({ ledger }) => ledger.waiting === 0);
    assert.equal(await example.waitFor(COUNT), COUNT);
  } finally {
    await kill();
  }
}

Deno.test("the page has a pipeline and a configuration for each direction", () => {
  const kinds = BLOCKS.map((block) => parse(block).kind ?? Object.keys(parse(block)).join());
  assert.deepEqual(kinds, ["Pipeline", "http,input,output", "Pipeline", "http,input,output"]);
});

if (isInstalled("bento")) {
  Deno.test("each message from Bento is one row, over kill -9 of both", async () => {
    await using nats = await TestNats.start();
    await nats.createStream({ name: "orders", retention: "workqueue" });
    await nats.add("orders", rows(1, COUNT).trim().split("\n"));
    const http = freeAddress();
    await PostingNode.run({ env, flags: ["--http-addr", http] }, (node) => {
      const path = `${node.folder}/orders.db`;
      return runWithKills(node, {
        blocks: BLOCKS.slice(0, 2),
        places: { "nats://queue:4222": nats.url, "127.0.0.1:9090": http, "orders.db": path },
        waitFor: async (count) => (await waitForIds(path, count)).rows,
        waitForAcks: () =>
          until("all acks", async () => await nats.count("orders") === 0 || undefined),
      });
    });
  });

  Deno.test("each record to Bento is one hash, over kill -9 of both", async () => {
    await using redis = await TestRedis.start();
    await PostingNode.run({}, async (node) => {
      const path = `${node.folder}/orders.jsonl`;
      await Deno.writeTextFile(path, rows(1, COUNT));
      await runWithKills(node, {
        blocks: BLOCKS.slice(2),
        places: {
          "redis://cache:6379": redis.url,
          "127.0.0.1:4196": freeAddress(),
          "orders.jsonl": path,
        },
        waitFor: (count) =>
          until(`${count} hashes`, async () => {
            const size = await redis.run<number>("DBSIZE");
            return size >= count ? size : undefined;
          }),
        waitForAcks: () => node.when("outbound", ({ ledger }) => ledger.delivered >= COUNT),
      });
    });
    const keys = await redis.run<string[]>("KEYS", "*");
    assert.equal(
      new Set(await Promise.all(keys.map((it) => redis.run("HGET", it, "order")))).size,
      COUNT,
    );
  });
}
