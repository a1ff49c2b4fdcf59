import assert from "node:assert/strict";
import type { NodeId } from "../../../base/mod.ts";
import { isSuperseded } from "./superseded.ts";

const REMOVED = 3 as NodeId;
const RESET_REVISION = 8;

/** The removed node has handed the partition over to node 2, which is now alone and keeps no copies. */
function judge(letter: { sequence: string; epoch: number }, isPushed = false) {
  const partition = { offset: 10n, resetRevision: RESET_REVISION, ownership: { owner: 2 } };
  const state = {
    tombstones: { isReplayed: () => false },
    offsets: new Map([["p/in", new Map([[0, partition]])]]),
    pipelines: new Map([["p", { modifiedRevision: 4, createdAt: 0 }]]),
  };
  return isSuperseded(
    state as never,
    { isPushed: () => isPushed },
    REMOVED,
    { pipelineId: "p", stageId: "out", position: 1 },
    { sourceId: "p/in", partition: 0, failedAt: 1, ...letter } as never,
  );
}

Deno.test("a dead letter is not adopted if the next owner delivers its record again", () => {
  assert.equal(judge({ sequence: "11", epoch: RESET_REVISION }), true);
});

Deno.test("a dead letter is adopted if its record may not be delivered again", () => {
  assert.equal(judge({ sequence: "10", epoch: RESET_REVISION }), false);
  assert.equal(judge({ sequence: "11", epoch: RESET_REVISION - 1 }), false);
  assert.equal(judge({ sequence: "11", epoch: RESET_REVISION }, true), false);
});
