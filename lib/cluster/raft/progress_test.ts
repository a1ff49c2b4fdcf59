import assert from "node:assert/strict";
import { nodeId } from "../../base/mod.ts";
import { Progress } from "./progress.ts";

const NOW = 1_000;

/** A follower in state `replicate` that has everything up to `match`. */
function replicating(match: number): Progress {
  const progress = new Progress(nodeId(2), match + 1, NOW);
  progress.advance(match);
  return progress;
}

Deno.test("a probe sends one message at a time", () => {
  const progress = new Progress(nodeId(2), 10, NOW);
  assert.ok(progress.canSend(1));
  progress.recordSent(12, NOW + 5);
  assert.ok(!progress.canSend(100));
  assert.equal(progress.nextIndex, 10);
  assert.equal(progress.lastAppendAt, NOW + 5);

  progress.probeFrom(4);
  assert.ok(progress.canSend(1));
  assert.equal(progress.nextIndex, 4);
});

Deno.test("replicate pipelines messages up to the window", () => {
  const progress = replicating(9);
  for (const last of [12, 15]) progress.recordSent(last, NOW);
  assert.equal(progress.nextIndex, 16);
  assert.ok(!progress.canSend(2));
  assert.ok(progress.canSend(3));

  assert.ok(progress.advance(12));
  assert.ok(progress.canSend(2));
  assert.ok(!progress.advance(12));
  assert.ok(progress.advance(15));
  assert.deepEqual(progress.state, { kind: "replicate", inflight: [] });
});

Deno.test("one reply can acknowledge several messages", () => {
  const progress = replicating(0);
  for (const last of [1, 2, 3, 4]) progress.recordSent(last, NOW);
  progress.advance(3);
  assert.deepEqual(progress.state, { kind: "replicate", inflight: [4] });
  assert.equal(progress.matchIndex, 3);
});

Deno.test("an empty message does not use the window", () => {
  const progress = replicating(5);
  progress.recordSent(5, NOW + 1);
  assert.deepEqual(progress.state, { kind: "replicate", inflight: [] });
  assert.equal(progress.lastAppendAt, NOW + 1);
});

Deno.test("a late reply does not lower the progress", () => {
  const progress = replicating(9);
  progress.recordSent(12, NOW);
  assert.ok(!progress.advance(3));
  assert.equal(progress.matchIndex, 9);
  assert.equal(progress.nextIndex, 13);
});

Deno.test("a late reply during a probe tells where to continue", () => {
  const progress = replicating(9);
  progress.probeFrom(30);
  progress.recordSent(30, NOW);
  assert.ok(!progress.advance(7));
  assert.equal(progress.nextIndex, 10);
  assert.equal(progress.state.kind, "replicate");
});

Deno.test("a probe never starts before the match index", () => {
  const progress = replicating(9);
  progress.probeFrom(4);
  assert.equal(progress.nextIndex, 10);
});

Deno.test("a load keeps the messages in flight, and acknowledgements still free the window", () => {
  const progress = replicating(0);
  progress.recordSent(1, NOW);
  progress.recordSent(2, NOW);
  progress.startLoad();
  assert.ok(!progress.canSend(100));
  progress.advance(1);
  progress.finishLoad();
  assert.deepEqual(progress.state, { kind: "replicate", inflight: [2] });
  assert.equal(progress.nextIndex, 3);
});

Deno.test("a load that started during a probe returns to probe", () => {
  const progress = new Progress(nodeId(2), 10, NOW);
  progress.startLoad();
  progress.finishLoad();
  assert.deepEqual(progress.state, { kind: "probe", paused: false });
  assert.equal(progress.nextIndex, 10);
});

Deno.test("entries acknowledged during a load are not sent again", () => {
  const progress = new Progress(nodeId(2), 10, NOW);
  progress.startLoad();
  progress.advance(14);
  progress.finishLoad();
  assert.equal(progress.nextIndex, 15);
});

Deno.test("nothing is sent while a snapshot is being transferred", () => {
  const progress = replicating(3);
  progress.state = { kind: "snapshot", position: undefined };
  assert.ok(!progress.canSend(100));
  assert.ok(progress.advance(20));
  assert.equal(progress.state.kind, "snapshot");
});

Deno.test("after a snapshot transfer the follower is probed", () => {
  const progress = replicating(3);
  progress.state = { kind: "snapshot", position: { index: 20, term: 2 } };
  progress.finishSnapshot();
  assert.deepEqual(progress.state, { kind: "probe", paused: true });
  assert.equal(progress.nextIndex, 21);

  const silent = replicating(3);
  silent.state = { kind: "snapshot", position: undefined };
  silent.finishSnapshot();
  assert.equal(silent.nextIndex, 4);
});
