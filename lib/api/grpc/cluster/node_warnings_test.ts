import assert from "node:assert/strict";
import { nodeId } from "../../../base/mod.ts";
import { findNodeWarnings } from "./node_warnings.ts";

Deno.test("the warnings of nodes name only pipelines that the client may see", () => {
  const unfit = ["hidden", "a", "b"].map((id) => [id, `${id} lacks AUTH`] as const);
  const usage = [
    { nodeId: nodeId(3), problems: { crashCount: 1, waitMs: 0, unfit } },
    { nodeId: nodeId(2), problems: { crashCount: 3, waitMs: 99_500, unfit: [] } },
    { nodeId: nodeId(1) },
  ];
  assert.deepEqual(findNodeWarnings(usage, (id) => id !== "hidden"), [
    "node 2 has crashed 3 times in a row; other nodes get its partitions for another 100 s",
    "node 3 cannot run pipeline a (and 1 more): a lacks AUTH",
  ]);
});
