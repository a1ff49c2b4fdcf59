import assert from "node:assert/strict";
import { arrivalText, pageOnNode } from "./other_node.ts";

const PAGE = new URL("http://etl.example.com:9090/pipelines/orders?stage=mask#main");

Deno.test("the same view opens on another node", () => {
  const { href } = pageOnNode(1, 3, "https://[fd00::3]:9091", PAGE);
  assert.equal(href, "https://[fd00::3]:9091/pipelines/orders?stage=mask#from-1-to-3");
  assert.equal(arrivalText(new URL(href)), "Node 1 doesn't respond. Continued on node 3.");
  assert.equal(arrivalText(PAGE), undefined);
});
