import { createServer, type Server, type Socket } from "node:net";
import { setImmediate } from "node:timers";
import { cannotListen, GRPC_LIMITS, type Timers } from "../../../../base/mod.ts";
import { acceptTls, type TlsServerOptions } from "../../../../base/credentials/mod.ts";
import type { PortShare } from "../../../../base/ports/mod.ts";

/**
 * The listening socket and its connections. grpc-js could listen itself, but a client that keeps
 * its side open would then delay a stop, and every frame would cost a system call.
 */
export class ConnectionListener {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #refused = 0;
  #onAllClosed: (() => void) | undefined;

  private constructor(
    private readonly timers: Timers,
    accept: (socket: Socket) => void,
    maxConnections: number,
    tls: TlsServerOptions | undefined,
    private readonly share: PortShare | undefined,
  ) {
    const serve = (socket: Socket) => {
      this.#destroyAfterEnd(socket);
      socket.setNoDelay();
      // Each stream of the connection can wait for `drain`.
      socket.setMaxListeners(0);
      coalesceWrites(socket);
      accept(socket);
    };
    const start = tls === undefined ? serve : acceptTls(tls, serve);
    this.#server = createServer((socket) => {
      if (this.#sockets.size >= maxConnections || share?.mustShed()) {
        this.#refused++;
        socket.destroy();
        return;
      }
      this.#track(socket);
      start(socket);
    });
  }

  /**
   * Listens on `address` (`host:port`); port 0 selects a free one. Closes connections beyond
   * `maxConnections` at once. Throws ConveyorError if it cannot listen; `onError` receives later
   * errors. With `tls`, connections are passed to `accept` after the handshake.
   */
  static async listen(
    address: string,
    timers: Timers,
    accept: (socket: Socket) => void,
    onError: (error: Error) => void,
    maxConnections = Infinity,
    tls: TlsServerOptions | undefined = undefined,
    share: PortShare | undefined = undefined,
  ): Promise<ConnectionListener> {
    const listener = new ConnectionListener(timers, accept, maxConnections, tls, share);
    await listener.#listen(address);
    listener.#server.on("error", onError);
    share?.supervise(listener.#server);
    return listener;
  }

  /** Number of connections closed because of `maxConnections`, or for lack of descriptors. */
  get refused(): number {
    return this.#refused;
  }

  /** Number of open connections. */
  get size(): number {
    return this.#sockets.size;
  }

  get port(): number {
    const address = this.#server.address();
    return typeof address === "object" && address !== null ? address.port : 0;
  }

  /** Stops accepting connections. Resolves when the open ones have ended. */
  close(): Promise<void> {
    return new Promise((resolve) => {
      this.#onAllClosed = resolve;
      this.#server.close();
      this.#checkAllClosed();
    });
  }

  destroyAll(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  #listen(address: string): Promise<void> {
    const colon = address.lastIndexOf(":");
    const host = address.slice(0, colon).replace(/^\[|\]$/g, "");
    return new Promise((resolve, reject) => {
      const onError = (error: Error) => reject(cannotListen(address, "--listen-addr", error));
      this.#server.once("error", onError);
      const port = Number(address.slice(colon + 1));
      this.#server.listen({ host, port, backlog: this.share?.backlog }, () => {
        this.#server.off("error", onError);
        resolve();
      });
    });
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    socket.once("close", () => {
      this.#sockets.delete(socket);
      this.#checkAllClosed();
    });
  }

  /** Disconnects a client that keeps its side open after this side is closed. */
  #destroyAfterEnd(socket: Socket): void {
    let cancel = () => {};
    socket.once("finish", () => {
      cancel = this.timers.after(GRPC_LIMITS.lingerMs, () => socket.destroy());
    });
    socket.once("close", () => cancel());
  }

  #checkAllClosed(): void {
    if (this.#sockets.size === 0) this.#onAllClosed?.();
  }
}

/**
 * Combines all writes of one event-loop turn into one system call. A unary response alone consists
 * of three frames (headers, message, trailers), and responses to other calls on the connection are
 * often ready in the same turn.
 */
function coalesceWrites(socket: Socket): void {
  const write = socket.write.bind(socket);
  let isCorked = false;
  const flush = () => {
    isCorked = false;
    socket.uncork();
  };
  socket.write = (...args: unknown[]) => {
    if (!isCorked) {
      isCorked = true;
      socket.cork();
      setImmediate(flush);
    }
    return write(...args as Parameters<Socket["write"]>);
  };
}
