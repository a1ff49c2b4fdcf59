import assert from "node:assert/strict";
import { nodeId } from "../../base/mod.ts";
import { ReplicatedState } from "../../cluster/state/mod.ts";
import { withAbsentNodes } from "./pipeline_progress.ts";

Deno.test("replayed dead letters that no node has counted are accepted records", () => {
  const adopter = { accepted: 5, delivered: 7, filtered: 0, dead: -3, waiting: 1 };
  const ledger = withAbsentNodes(adopter, new ReplicatedState(), "p", [nodeId(1)]);
  assert.deepEqual(ledger, { accepted: 8, delivered: 7, filtered: 0, dead: 0, waiting: 1 });
});
