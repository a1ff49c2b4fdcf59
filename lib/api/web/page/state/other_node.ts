/** Continues the page on another node when its own doesn't respond. */

export type NodePage = { readonly id: number; readonly href: string };

/** The view `page` of node `own` on another node. */
export function pageOnNode(own: number, id: number, url: string, page: URL): NodePage {
  const { href } = new URL(`${page.pathname}${page.search}#from-${own}-to-${id}`, url);
  return { id, href };
}

/** What the page says when it has continued on this node. */
export function arrivalText({ hash }: Pick<URL, "hash">): string | undefined {
  const [, from, to] = /^#from-(\d+)-to-(\d+)$/.exec(hash) ?? [];
  return from === undefined ? undefined : `Node ${from} doesn't respond. Continued on node ${to}.`;
}
