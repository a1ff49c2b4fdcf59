import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { tcpSocketOf } from "../../base/credentials/mod.ts";

/**
 * The connections of a server. At the limit, a new connection replaces the one that has waited longest for
 * its client, so that silent and slow clients cannot keep out others, such as health checks.
 */
export class Connections {
  /** With the response to their latest request, in the order of these requests. */
  readonly #open = new Map<Socket, ServerResponse | undefined>();

  /** `mustShed` can lower the limit. */
  constructor(server: Server, limit: number, mustShed: () => boolean = () => false) {
    server.on("connection", (socket: Socket) => {
      this.#open.set(socket, undefined);
      socket.once("close", () => this.#open.delete(socket));
      if (this.#open.size > limit || mustShed()) this.#closeOldestIdle();
    });
    server.on("request", (request: IncomingMessage, response: ServerResponse) => {
      const socket = tcpSocketOf(request.socket);
      if (this.#open.delete(socket)) this.#open.set(socket, response);
    });
  }

  closeAll(): void {
    for (const socket of this.#open.keys()) socket.destroy();
  }

  /** Closes the new connection if all others are being answered. */
  #closeOldestIdle(): void {
    for (const [socket, response] of this.#open) {
      if (response?.req.complete && !response.writableEnded) continue;
      this.#open.delete(socket);
      socket.destroy();
      return;
    }
  }
}
