import assert from "node:assert/strict";
import { type NodeUrl, NodeUrls } from "./node_urls.ts";

Deno.test("the URL of a node is kept while it is absent, and replaced when it has another one", async () => {
  let nodes: NodeUrl[] = [{ nodeId: 1, httpUrl: "http://a" }, { nodeId: 2, httpUrl: "http://b" }];
  const urls = new NodeUrls(() => Promise.resolve(nodes));
  assert.deepEqual(await urls.all(), ["http://a", "http://b"]);
  nodes = [{ nodeId: 1 }];
  assert.deepEqual(await urls.all(), ["http://a", "http://b"]);
  nodes = [{ nodeId: 2, httpUrl: "http://c" }];
  assert.deepEqual(await urls.all(), ["http://a", "http://c"]);
});
