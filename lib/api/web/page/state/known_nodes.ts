/** The other nodes that the page has seen. An absent node reports no address, but can be back later. */
import type { Cluster } from "../../../http/api/contract.ts";
import { ROOT } from "./address.ts";
import { type NodePage, pageOnNode } from "./other_node.ts";

/** `probe` may request the node's icon; see `serveProbe`. */
type KnownNode = { readonly url: string; readonly probe: Worker };

const known = new Map<number, KnownNode>();

/** A worker whose script did not load never answers. */
const ANSWER_MS = 4_000;

export function rememberNodes({ nodes, node_id: own }: Cluster): void {
  // Below a path of a proxy, the page stays at its address.
  if (ROOT !== "/") return;
  for (const id of known.keys()) if (!nodes.some((node) => node.id === id)) known.delete(id);
  let probe: Worker | undefined;
  for (const { id, http_url: url } of nodes) {
    if (id === own || url === null || known.get(id)?.url === url) continue;
    probe ??= new Worker(`${ROOT}probe.js`);
    known.set(id, { url, probe });
  }
}

/** The same view on each known node. */
export function pagesOfOtherNodes(own: number): NodePage[] {
  return Array.from(known, ([id, { url }]) => pageOnNode(own, id, url, new URL(location.href)));
}

/** The id of the first node that responds. */
export async function findResponding(): Promise<number | undefined> {
  const answers = Array.from(
    known,
    ([id, { url, probe }]) =>
      new Promise<number>((resolve, reject) => {
        const { port1, port2 } = new MessageChannel();
        port1.onmessage = ({ data: responds }) => responds ? resolve(id) : reject();
        setTimeout(reject, ANSWER_MS);
        probe.postMessage(`${url}/icon.svg`, [port2]);
      }),
  );
  return await Promise.any(answers).catch(() => undefined);
}
