// Searches the heap of a process that runs with `--inspect`.

type Snapshot = {
  readonly snapshot: {
    readonly meta: { readonly node_fields: string[]; readonly edge_types: [string[]] };
  };
  readonly nodes: number[];
  /** Type, name and target of each edge, in the order of their nodes. */
  readonly edges: number[];
  readonly strings: string[];
};

/** A string in the heap, and the objects that keep it alive, nearest first. */
export type Retained = { readonly text: string; readonly path: readonly string[] };

const EDGE_FIELDS = 3;
const PATH_LENGTH = 8;

/** Finds the strings that match `pattern`, apart from those that only objects of the `ignored` classes keep. */
export async function findInHeap(
  inspectorAddress: string,
  pattern: RegExp,
  ignored: readonly string[],
): Promise<Retained[]> {
  const snapshot = await takeSnapshot(inspectorAddress);
  const nameOf = (node: number) => snapshot.strings[snapshot.nodes[node + 1]!]!;
  const parents = findParents(snapshot, (node) => ignored.includes(nameOf(node)));
  return [...parents.keys()].filter((node) => pattern.test(nameOf(node))).map((node) => {
    const path: string[] = [];
    for (let at = parents.get(node); at && path.length < PATH_LENGTH; at = parents.get(at)) {
      path.push(nameOf(at).slice(0, 40));
    }
    return { text: nameOf(node), path };
  });
}

async function takeSnapshot(address: string): Promise<Snapshot> {
  const [{ webSocketDebuggerUrl }] = await (await fetch(`http://${address}/json`)).json();
  const socket = new WebSocket(webSocketDebuggerUrl);
  const chunks: string[] = [];
  await new Promise((resolve, reject) => {
    socket.onerror = reject;
    socket.onopen = () => socket.send('{"id":1,"method":"HeapProfiler.takeHeapSnapshot"}');
    socket.onmessage = ({ data }) => {
      const { id, params } = JSON.parse(data);
      if (id === 1) resolve(undefined);
      else chunks.push(params?.chunk ?? "");
    };
  });
  socket.close();
  return JSON.parse(chunks.join(""));
}

/** The parent of each reachable node on a shortest path from the root. A node is its offset in `nodes`. */
function findParents(
  { snapshot: { meta }, nodes, edges }: Snapshot,
  isIgnored: (node: number) => boolean,
): Map<number, number> {
  const countField = meta.node_fields.indexOf("edge_count");
  const weak = meta.edge_types[0].indexOf("weak");
  const firstEdges = new Uint32Array(nodes.length);
  let edge = 0;
  for (let node = 0; node < nodes.length; node += meta.node_fields.length) {
    firstEdges[node] = edge;
    edge += EDGE_FIELDS * nodes[node + countField]!;
  }
  const parents = new Map([[0, 0]]);
  for (const node of parents.keys()) {
    const count = isIgnored(node) ? 0 : nodes[node + countField]!;
    for (let i = 0; i < count; i++) {
      const edge = firstEdges[node]! + EDGE_FIELDS * i;
      if (edges[edge] !== weak && !parents.has(edges[edge + 2]!)) {
        parents.set(edges[edge + 2]!, node);
      }
    }
  }
  return parents;
}
