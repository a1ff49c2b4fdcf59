/** A URL is undefined if the node has none for other hosts. */
export type NodeUrl = { readonly nodeId: number; readonly httpUrl?: string | undefined };

/** URLs of the web page on the other nodes. Those of absent nodes are remembered. */
export class NodeUrls {
  readonly #urls = new Map<number, string>();

  /** `read` returns what the nodes that respond report. */
  constructor(private readonly read: () => Promise<readonly NodeUrl[]>) {}

  async all(): Promise<readonly string[]> {
    for (const { nodeId, httpUrl } of await this.read()) {
      if (httpUrl !== undefined) this.#urls.set(nodeId, httpUrl);
    }
    return [...this.#urls.values()];
  }
}
