import assert from "node:assert/strict";
import * as fc from "fast-check";
import { cycles, type Graph, reachableFrom, reversed, topologicalPositions } from "./graph.ts";

/** Up to 8 nodes without edges to themselves. */
const graphs: fc.Arbitrary<Graph> = fc.integer({ min: 1, max: 8 }).chain((size) =>
  fc.array(fc.uniqueArray(fc.nat(size - 1), { maxLength: 3 }), { minLength: size, maxLength: size })
    .map((out) => out.map((targets, node) => targets.filter((target) => target !== node)))
);

/** Nodes on any path from `from`, by breadth-first search. */
function successors(graph: Graph, from: number): ReadonlySet<number> {
  let seen = new Set(graph[from]);
  for (let i = 0; i < graph.length; i++) {
    seen = new Set([...seen, ...[...seen].flatMap((node) => graph[node] ?? [])]);
  }
  return seen;
}

Deno.test("cycles returns a cycle for each part of the graph that has one", async () => {
  await fc.assert(fc.property(graphs, (graph) => {
    const found = cycles(graph);
    for (const cycle of found) {
      assert.ok(cycle.length >= 2 && new Set(cycle).size === cycle.length);
      cycle.forEach((node, i) => {
        assert.ok(graph[node]?.includes(cycle[(i + 1) % cycle.length] ?? -1));
      });
    }
    for (let node = 0; node < graph.length; node++) {
      if (!successors(graph, node).has(node)) continue;
      // The node is on a cycle, so there must be a result in the same component.
      assert.ok(found.some(([first = -1]) => {
        return first === node ||
          (successors(graph, node).has(first) && successors(graph, first).has(node));
      }));
    }
  }));
});

Deno.test("reachableFrom returns the nodes on all paths", async () => {
  await fc.assert(fc.property(graphs, (graph) => {
    const found = reachableFrom(graph, [0]);
    assert.deepEqual([...found].sort(), [...new Set([0, ...successors(graph, 0)])].sort());
    for (const node of found) assert.ok(reachableFrom(reversed(graph), [node]).has(0));
  }));
});

Deno.test("a cycle of 50,000 nodes does not overflow the stack", () => {
  const chain = Array.from({ length: 50_000 }, (_, i) => [(i + 1) % 50_000]);
  assert.deepEqual(cycles(chain).map((cycle) => cycle.length), [50_000]);
});

Deno.test("topologicalPositions orders all nodes that are not behind a cycle", async () => {
  await fc.assert(fc.property(graphs, (graph) => {
    const positions = topologicalPositions(graph);
    const behindCycle = reachableFrom(graph, cycles(graph).flat());
    for (let node = 0; node < graph.length; node++) {
      assert.equal(positions.has(node), !behindCycle.has(node));
      for (const next of positions.has(node) ? graph[node] ?? [] : []) {
        assert.ok(positions.get(node)! < (positions.get(next) ?? Infinity));
      }
    }
    assert.equal(new Set(positions.values()).size, positions.size);
  }));
  assert.deepEqual([...topologicalPositions([[2], [], [1]])], [[0, 0], [2, 1], [1, 2]]);
});
