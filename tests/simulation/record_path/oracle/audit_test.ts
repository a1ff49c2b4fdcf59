import assert from "node:assert/strict";
import { World } from "../../world.ts";
import type { Graph } from "../graph.ts";
import { drawScenario } from "../scenario.ts";
import { Audit } from "./audit.ts";
import { History } from "./history.ts";
import { Promises } from "./promises.ts";

function graphOf(...edges: (readonly [from: string, to: string])[]): Graph {
  return {
    sources: ["a"],
    generated: "",
    stages: [],
    nodeId: 0,
    maxRetries: 0,
    maxBufferedRecords: 0,
    overflows: false,
    deadLetterSink: "none",
    edges: edges.map(([from, to]) => ({ from, to, when: "always" })),
  };
}

/** A sink refuses a record. An edit then adds `step`, a `set` and a branch, and the sink gets `parts`. */
function findLoss(
  parts: readonly number[],
  isReplayed: boolean,
  step = "split-1",
  n = 1,
): string | undefined {
  const history = new History(new World(drawScenario(1).settings), ["p"]);
  const pipeline = history.pipeline("p");
  const item = { stream: "a/0", n, part: 0 };
  history.streams.set("a/0", [{ ...item, isNumbered: true, sentAt: 0, ackedAt: 0, pushCount: 1 }]);
  const edited = graphOf(["a", step], [step, "set-1"], ["set-1", "sink-1"], ["a", "sink-2"]);
  pipeline.versions.splice(0, 1, {
    graph: graphOf(["a", "sink-1"]),
    isEnabled: true,
    from: -Infinity,
    until: 1,
  }, { graph: edited, isEnabled: true, from: 1, until: Infinity });
  pipeline.onFailed("sink-1", item);
  pipeline.hasReplayedAll = isReplayed;
  for (const part of parts) pipeline.onProcessed("sink-1", { ...item, part });
  return new Audit(new Promises(history, pipeline), []).findLoss();
}

Deno.test("a replay that an added step splits owes all parts to its stage, and none to a new branch", () => {
  assert.equal(findLoss([1, 2], true), undefined);
  assert.ok(findLoss([1], true), "a part is lost");
  assert.ok(findLoss([], true), "the replay is lost");
  assert.ok(findLoss([1, 2], false), "only a replay skips the branch");
});

Deno.test("a replay that an added step drops is owed to no stage", () => {
  assert.equal(findLoss([], true, "filter-1", 5), undefined);
  assert.ok(findLoss([], true, "filter-1", 1), "the filter passes this record");
  assert.ok(findLoss([], false, "filter-1", 5), "only a replay skips the branch");
});
