/** Algorithms on directed graphs. They do not recurse, since graphs may be long chains. */

/** `graph[node]` lists the targets of the edges of `node`. */
export type Graph = readonly (readonly number[])[];

export function reversed(graph: Graph): Graph {
  const sources: number[][] = graph.map(() => []);
  graph.forEach((targets, node) => targets.forEach((target) => sources[target]?.push(node)));
  return sources;
}

/** The nodes reachable from `starts`, including `starts`. */
export function reachableFrom(graph: Graph, starts: Iterable<number>): ReadonlySet<number> {
  const seen = new Set(starts);
  const pending = [...seen];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    for (const next of graph[node] ?? []) {
      if (seen.has(next)) continue;
      seen.add(next);
      pending.push(next);
    }
  }
  return seen;
}

/**
 * The position of every node in an order in which all edges lead forward. Nodes on a cycle, and those
 * behind it, have none.
 *
 * Algorithm: Kahn, "Topological sorting of large networks" (1962).
 */
export function topologicalPositions(graph: Graph): ReadonlyMap<number, number> {
  const missing = reversed(graph).map((sources) => sources.length);
  const positions = new Map<number, number>();
  const ready = [...missing.keys()].filter((node) => missing[node] === 0);
  for (const node of ready) {
    positions.set(node, positions.size);
    for (const next of graph[node] ?? []) if (--missing[next]! === 0) ready.push(next);
  }
  return positions;
}

/**
 * Returns one cycle per strongly connected component. Edges from a node to itself are ignored.
 *
 * Algorithm: Tarjan, "Depth-First Search and Linear Graph Algorithms" (1972), with an explicit stack.
 */
export function cycles(graph: Graph): number[][] {
  const found: number[][] = [];
  for (const component of stronglyConnectedComponents(graph)) {
    const first = component[0];
    if (first === undefined || component.length < 2) continue;
    found.push(shortestCycle(graph, Math.min(...component), new Set(component)));
  }
  return found.sort((a, b) => (a[0] ?? 0) - (b[0] ?? 0));
}

function stronglyConnectedComponents(graph: Graph): number[][] {
  const found: number[][] = [];
  const order: number[] = [];
  const low: number[] = [];
  const stack: number[] = [];
  const onStack = new Set<number>();
  let count = 0;
  for (let root = 0; root < graph.length; root++) {
    if (order[root] !== undefined) continue;
    const path = [{ node: root, next: 0 }];
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const { node } = top;
      if (order[node] === undefined) {
        order[node] = low[node] = count++;
        stack.push(node);
        onStack.add(node);
      }
      const target = graph[node]?.[top.next++];
      if (target !== undefined) {
        if (order[target] === undefined) path.push({ node: target, next: 0 });
        else if (onStack.has(target)) low[node] = Math.min(low[node] ?? 0, order[target] ?? 0);
        continue;
      }
      path.pop();
      const parent = path.at(-1)?.node;
      if (parent !== undefined) low[parent] = Math.min(low[parent] ?? 0, low[node] ?? 0);
      if (low[node] !== order[node]) continue;
      const component = stack.splice(stack.lastIndexOf(node));
      component.forEach((member) => onStack.delete(member));
      found.push(component);
    }
  }
  return found;
}

/** The shortest cycle through `start` within its strongly connected component. */
function shortestCycle(graph: Graph, start: number, members: ReadonlySet<number>): number[] {
  const previous = new Map<number, number>();
  const queue = [start];
  for (let at = 0; at < queue.length; at++) {
    const node = queue[at] ?? start;
    for (const next of graph[node] ?? []) {
      if (next === start && node !== start) return pathTo(node, start, previous);
      if (next === start || previous.has(next) || !members.has(next)) continue;
      previous.set(next, node);
      queue.push(next);
    }
  }
  return [start];
}

function pathTo(end: number, start: number, previous: ReadonlyMap<number, number>): number[] {
  const path = [end];
  for (let node: number | undefined = end; node !== start;) {
    node = previous.get(node);
    if (node === undefined) break;
    path.push(node);
  }
  return path.reverse();
}
