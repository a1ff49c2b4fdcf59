/** Continues the page on another node when its own doesn't respond. */
import type { Cluster } from "../../../http/api/contract.ts";

export type NodePage = { readonly id: number; readonly href: string };

/** The same view on the other nodes, those that were healthy first. */
export function pagesOfOtherNodes(
  { nodes, node_id: own }: Pick<Cluster, "nodes" | "node_id">,
  page: URL,
): NodePage[] {
  return nodes.filter(({ id, http_url: url }) => id !== own && url !== null)
    .sort((a, b) => Number(b.is_healthy) - Number(a.is_healthy))
    .map(({ id, http_url: url }) => {
      const { href } = new URL(`${page.pathname}${page.search}#from-${own}-to-${id}`, url ?? "");
      return { id, href };
    });
}

/** What the page says when it has continued on this node. */
export function arrivalText({ hash }: Pick<URL, "hash">): string | undefined {
  const [, from, to] = /^#from-(\d+)-to-(\d+)$/.exec(hash) ?? [];
  return from === undefined ? undefined : `Node ${from} doesn't respond. Continued on node ${to}.`;
}

const PROBE_MS = 3_000;

/** Makes each URL a new one: browsers remember the images of a page. */
let probeCount = 0;

/**
 * The first of the pages whose node responds. Its icon is all that the page may load from other nodes; it also
 * shows that the node accepts the name in the address.
 */
export async function findResponding(pages: readonly NodePage[]): Promise<NodePage | undefined> {
  const probes = pages.map((page) =>
    new Promise<NodePage>((resolve, reject) => {
      const icon = new Image();
      icon.onload = () => resolve(page);
      icon.onerror = reject;
      setTimeout(reject, PROBE_MS);
      icon.src = new URL(`/icon.svg?${probeCount++}`, page.href).href;
    })
  );
  return await Promise.any(probes).catch(() => undefined);
}
