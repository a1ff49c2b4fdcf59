import assert from "node:assert/strict";
import type { ClusterNode } from "../../../http/api/contract.ts";
import { arrivalText, pagesOfOtherNodes } from "./other_node.ts";

const node = (id: number, http_url: string | null, is_healthy = true) =>
  ({ id, http_url, is_healthy }) as ClusterNode;

const PAGE = new URL("http://etl.example.com:9090/pipelines/orders?stage=mask#main");

Deno.test("the same view opens on the other nodes, healthy ones first", () => {
  const nodes = [
    node(1, "http://10.0.1.1:9090"),
    node(2, "http://10.0.1.2:9090", false),
    node(3, "https://[fd00::3]:9091"),
    node(4, null),
  ];
  const pages = pagesOfOtherNodes({ node_id: 1, nodes }, PAGE);
  assert.deepEqual(pages, [
    { id: 3, href: "https://[fd00::3]:9091/pipelines/orders?stage=mask#from-1-to-3" },
    { id: 2, href: "http://10.0.1.2:9090/pipelines/orders?stage=mask#from-1-to-2" },
  ]);
  const [next] = pages;
  assert.equal(
    arrivalText(new URL(next?.href ?? "")),
    "Node 1 doesn't respond. Continued on node 3.",
  );
  assert.equal(arrivalText(PAGE), undefined);
});
