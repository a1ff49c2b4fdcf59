import assert from "node:assert/strict";
import fc from "fast-check";
import { nodeId } from "../../../base/mod.ts";
import { planCluster, type PlannedPartition } from "./plan.ts";

const nodes = (count: number) => Array.from({ length: count }, (_, i) => nodeId(i + 1));

/** `counts[i]` partitions belong to node i; 0 is no node. */
function owned(sourceId: string, counts: number[], isMovable = true): PlannedPartition[] {
  return counts.flatMap((count, id) => Array(count).fill(id === 0 ? undefined : nodeId(id)))
    .map((owner, partition) => ({ sourceId, partition, owner, isMovable }));
}

function carryOut(nodeCount: number, partitions: readonly PlannedPartition[]) {
  const { assignments, moves } = planCluster(nodes(nodeCount), partitions);
  const after = partitions.map((it) => {
    const placed = [...assignments, ...moves]
      .find(({ sourceId, partition }) => sourceId === it.sourceId && partition === it.partition);
    return { ...it, owner: placed?.target ?? it.owner };
  });
  const shares = (source?: string) =>
    nodes(nodeCount).map((id) =>
      after.filter(({ owner, sourceId }) => owner === id && (source ?? sourceId) === sourceId)
        .length
    );
  return { after, moves, shares };
}

Deno.test("thirty new pipelines start evenly, without a move", () => {
  const pipelines = Array.from({ length: 30 }, (_, i) => owned(`p${i}`, [1])).flat();
  const { shares, moves } = carryOut(3, pipelines);
  assert.deepEqual(shares(), [10, 10, 10]);
  assert.deepEqual(moves, []);
});

Deno.test("only the partitions of a node that is gone get another owner", () => {
  const { shares, moves } = carryOut(2, owned("topic", [4, 4, 4]));
  assert.deepEqual(shares(), [6, 6]);
  assert.deepEqual(moves, []);
});

Deno.test("a new node gets a part of each topic", () => {
  const { shares } = carryOut(3, [...owned("a", [0, 6, 6]), ...owned("b", [0, 6, 6])]);
  assert.deepEqual(shares("a"), [4, 4, 4]);
  assert.deepEqual(shares("b"), [4, 4, 4]);
});

Deno.test("pinned partitions count as load, and stay", () => {
  const { shares } = carryOut(3, [...owned("files", [0, 9], false), ...owned("t", [0, 2, 2, 2])]);
  assert.deepEqual(shares("files"), [9, 0, 0]);
  assert.deepEqual(shares("t"), [0, 3, 3]);
});

Deno.test("the partitions of a node that takes no work stay", () => {
  assert.deepEqual(carryOut(2, owned("t", [0, 1, 1, 8])).moves, []);
});

const COUNTS = fc.array(fc.nat(12), { minLength: 2, maxLength: 7 });

Deno.test("a plan is even, and the next one moves nothing", () => {
  fc.assert(
    fc.property(COUNTS, COUNTS, (movable, pinned) => {
      const count = Math.max(movable.length, pinned.length) - 1;
      const { after, shares } = carryOut(count, [
        ...owned("m", movable),
        ...owned("p", pinned, false),
      ]);
      const least = Math.min(...shares());
      assert.ok(shares().every((share, i) => share <= least + 1 || shares("m")[i] === 0));
      assert.deepEqual(planCluster(nodes(count), after), { assignments: [], moves: [] });
    }),
    { seed: 1, numRuns: 300 },
  );
});

Deno.test("a plan has the fewest moves", () => {
  fc.assert(
    fc.property(COUNTS, (counts) => {
      const total = counts.reduce((a, b) => a + b);
      const loads = counts.slice(1).sort((a, b) => b - a);
      // The fullest nodes keep the remainder.
      const quota = (i: number) =>
        Math.floor(total / loads.length) + Number(i < total % loads.length);
      const surplus = loads.reduce((sum, load, i) => sum + Math.max(0, load - quota(i)), 0);
      assert.equal(carryOut(loads.length, owned("t", counts)).moves.length, surplus);
    }),
    { seed: 1, numRuns: 300 },
  );
});
