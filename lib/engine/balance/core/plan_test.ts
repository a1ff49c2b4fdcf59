import assert from "node:assert/strict";
import * as fc from "fast-check";
import { nodeId } from "../../../base/mod.ts";
import { countNeededNodes, planCluster, type PlannedNode, type PlannedPartition } from "./mod.ts";

/** `traits[i]` belong to node i + 1. */
function nodes(count: number, ...traits: Partial<PlannedNode>[]): PlannedNode[] {
  return Array.from({ length: count }, (_, i) => ({
    nodeId: nodeId(i + 1),
    standing: "ready",
    isReserve: false,
    baseLoad: 0,
    isMeasured: true,
    ...traits[i],
  }));
}

/** `counts[i]` partitions belong to node i; 0 is no node. */
function owned(sourceId: string, counts: number[], isMovable = true): PlannedPartition[] {
  return counts.flatMap((count, id) => Array(count).fill(id === 0 ? undefined : nodeId(id)))
    .map((owner, partition) => ({ sourceId, partition, owner, isMovable, load: 0, unfit: [] }));
}

function carryOut(nodeCount: number, partitions: readonly PlannedPartition[]) {
  const { assignments, moves } = planCluster(nodes(nodeCount), partitions);
  const after = partitions.map((it) => {
    const placed = [...assignments, ...moves]
      .find(({ sourceId, partition }) => sourceId === it.sourceId && partition === it.partition);
    return { ...it, owner: placed?.target ?? it.owner };
  });
  const shares = (source?: string) =>
    nodes(nodeCount).map(({ nodeId: id }) =>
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

Deno.test("a plan is even, and the next one moves nothing", async () => {
  await fc.assert(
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

Deno.test("a plan has the fewest moves", async () => {
  await fc.assert(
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

function having(traits: Partial<PlannedPartition>, counts: number[]): PlannedPartition[] {
  return owned("busy", counts).map((it) => ({ ...it, ...traits }));
}

function describePlan(...input: Parameters<typeof planCluster>): string[] {
  const { assignments, moves } = planCluster(...input);
  return [...assignments, ...moves].map(({ reason, target }) => `${reason} ${target}`);
}

Deno.test("busy pipelines get their own nodes, in any order, and idle ones even out the counts", () => {
  const all = [...having({ load: 0.33 }, [0, 3]), ...owned("idle", [0, 30])];
  for (const partitions of [all, all.toReversed()]) {
    const { shares } = carryOut(4, partitions);
    assert.deepEqual(shares("busy").sort(), [0, 1, 1, 1]);
    assert.deepEqual(shares().sort(), [8, 8, 8, 9]);
  }
});

Deno.test("many small loads move together", () => {
  const { shares, after } = carryOut(2, [
    ...having({ load: 0.01 }, [0, 90]),
    ...owned("idle", [0, 0, 90]),
  ]);
  assert.ok(shares("busy")[1]! >= 39, `${shares("busy")}`);
  assert.deepEqual(carryOut(2, after).shares(), [90, 90]);
});

Deno.test("nothing moves for load below the threshold, without a gain, or on old figures", () => {
  const withIdle = (
    load: number,
  ) => [...having({ load }, [0, 2]), ...owned("idle", [0, 0, 1], false)];
  assert.deepEqual(describePlan(nodes(2), withIdle(0.2)), ["load 2"]);
  assert.deepEqual(describePlan(nodes(2), withIdle(0.19)), []);
  assert.deepEqual(describePlan(nodes(2, {}, { baseLoad: 0.11 }), withIdle(0.2)), []);
  assert.deepEqual(describePlan(nodes(2, {}, { isMeasured: false }), withIdle(0.5)), []);
  assert.deepEqual(describePlan(nodes(2, { baseLoad: 0.05 }), having({ load: 0.95 }, [0, 1])), []);
});

Deno.test("steady load comes to rest, and no plan makes the busiest node busier", async () => {
  const load = fc.constantFrom(0, 0, 0.004, 0.03, 0.11, 0.27, 0.62);
  const drawn = fc.array(fc.tuple(fc.integer({ min: 1, max: 4 }), load), { maxLength: 30 });
  const highestOf = (all: readonly PlannedPartition[]): number =>
    Math.max(
      0.3,
      ...Map.groupBy(all, (it) => it.owner).values().map((own) =>
        own.reduce((sum, it) => sum + it.load, 0)
      ),
    );
  await fc.assert(
    fc.property(drawn, (pairs) => {
      let all = pairs.flatMap(([id, load], partition) =>
        having({ owner: nodeId(id), load, partition }, [1])
      );
      for (let round = 0; round < 8; round++) {
        const { after } = carryOut(4, all);
        assert.ok(highestOf(after) <= highestOf(all) + 1e-9);
        all = after;
      }
      assert.deepEqual(carryOut(4, all).moves, []);
    }),
    { seed: 1, numRuns: 300 },
  );
});

Deno.test("a partition goes to the best node that can run it, or to any if none can", () => {
  const all = nodes(4, { standing: "crashing" }, { standing: "doubted" }, { isReserve: true });
  const without = (...ids: number[]) => describePlan(all, having({ unfit: ids.map(nodeId) }, [1]));
  assert.deepEqual(without(), ["unowned 4"]);
  assert.deepEqual(without(4), ["unowned 3"]);
  assert.deepEqual(without(3, 4), ["unowned 2"]);
  assert.deepEqual(without(2, 3, 4), ["unowned 1"]);
  assert.equal(without(1, 2, 3, 4).length, 1);
});

Deno.test("a blocked partition returns to its last owner, and a waiting node keeps the others", () => {
  const all = nodes(3, { standing: "waiting" }, {}, { isReserve: true });
  const blocked = having({ unfit: [nodeId(1)], returnsTo: nodeId(3) }, [0, 1]);
  assert.deepEqual(describePlan(all, [...blocked, ...owned("t", [0, 1, 5])]), ["rescue 3"]);
});

Deno.test("a partition needs at most one node, and idle ones need none of their own", () => {
  const loads = [[], [0, 0], [1, 0.01, 0], [0.33, 0.33, 0.33], [0.45, 0.45, 0.45], [0.35, 0.35]];
  assert.deepEqual(loads.map(countNeededNodes), [0, 1, 1, 2, 3, 1]);
});

Deno.test("a partition whose load is underestimated does not wander from node to node", () => {
  const all = nodes(3, { baseLoad: 0.6 });
  assert.deepEqual(describePlan(all, having({ load: 0.3 }, [0, 1])), ["load 2"]);
  const left = { nodeId: nodeId(3), isRecent: false };
  assert.deepEqual(describePlan(all, having({ load: 0.3, left }, [0, 1])), []);
});

Deno.test("a partition leaves a crashing node without waiting for the plan to settle", () => {
  const all = nodes(2, { standing: "crashing" });
  assert.deepEqual(describePlan(all, having({ owner: nodeId(1), isMovable: true }, [1])), [
    "rescue 2",
  ]);
});

Deno.test("counts bring no idle partition to a node that is full, or may still be", () => {
  const beside = (load: number) => [...having({ load }, [0, 1]), ...owned("idle", [0, 0, 3])];
  assert.deepEqual(describePlan(nodes(2), beside(0.3)), ["count 1"]);
  assert.deepEqual(describePlan(nodes(2), beside(0.95)), []);
  assert.deepEqual(describePlan(nodes(2, { isMeasured: false }), beside(0.3)), []);
});
