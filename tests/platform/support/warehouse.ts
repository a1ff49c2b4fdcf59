import { BOX_ADDRESS } from "../box/layout.ts";

/** The network of the box is private, so the port of the manual's URL is free. */
const PORT = 80;

export const WAREHOUSE_URL = `http://${BOX_ADDRESS}/orders`;

/** The service behind the sinks. It counts the arrivals of each id, and ignores idempotency keys. */
export class Warehouse implements AsyncDisposable {
  readonly arrivals: Map<number, number> = new Map();
  /** The addresses from which records have arrived. */
  readonly callers: Set<string> = new Set();
  /** While this is set, records wait in the cluster. */
  isRefusing: boolean = false;

  readonly #server = Deno.serve({ port: PORT, onListen: () => {} }, async (request, info) => {
    if (this.isRefusing || request.method !== "POST") return new Response(null, { status: 503 });
    this.callers.add(info.remoteAddr.hostname);
    const { id } = await request.json();
    if (id === undefined) return new Response("the order has no id", { status: 400 });
    this.arrivals.set(id, (this.arrivals.get(id) ?? 0) + 1);
    return new Response();
  });

  [Symbol.asyncDispose](): Promise<void> {
    return this.#server.shutdown();
  }
}
