import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { tcpSocketOf } from "../../base/credentials/mod.ts";

/**
 * The connections of a server. At the limit, a new connection replaces the one that has waited longest for
 * its client, so that silent and slow clients cannot keep out others, such as health checks.
 */
export class Connections {
  /**
   * The connections in the order of their latest requests, with the response to each. A response is no value of the
   * map itself, since V8's earlier hash tables would keep it until the next major collection.
   */
  readonly #open = new Map<Socket, { response?: ServerResponse }>();

  /** `mustShed` can lower the limit. */
  constructor(server: Server, limit: number, mustShed: () => boolean = () => false) {
    server.on("connection", (socket: Socket) => {
      this.#open.set(socket, {});
      socket.once("close", () => this.#open.delete(socket));
      if (this.#open.size > limit || mustShed()) this.#closeOldestIdle();
    });
    server.on("request", (request: IncomingMessage, response: ServerResponse) => {
      const socket = tcpSocketOf(request.socket);
      const latest = this.#open.get(socket);
      if (latest === undefined) return;
      latest.response = response;
      this.#open.delete(socket);
      this.#open.set(socket, latest);
    });
  }

  closeAll(): void {
    for (const socket of this.#open.keys()) socket.destroy();
  }

  /** Closes the new connection if all others are being answered. */
  #closeOldestIdle(): void {
    for (const [socket, { response }] of this.#open) {
      if (response?.req.complete && !response.writableEnded) continue;
      this.#open.delete(socket);
      socket.destroy();
      return;
    }
  }
}
