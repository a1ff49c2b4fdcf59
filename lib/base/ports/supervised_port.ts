/**
 * After a failed `accept`, as without descriptors, a server of Deno accepts nothing more and
 * reports no error. Only a connection that it does not accept shows that.
 */
import { type AddressInfo, connect, Server, type Socket } from "node:net";
import type { Logger } from "../telemetry/mod.ts";
import { PortHealth } from "./port_health.ts";

const LOOPBACK: Readonly<Record<string, string>> = { "0.0.0.0": "127.0.0.1", "::": "127.0.0.1" };

export type SupervisedPortOptions = {
  readonly name: string;
  readonly server: Server;
  readonly backlog: number;
  readonly logger: Logger;
};

export class SupervisedPort {
  readonly #health = new PortHealth();
  readonly #address: AddressInfo;
  readonly #sockets = new Set<Socket>();
  readonly #handlers: readonly ((socket: Socket) => void)[];
  #probe: Socket | undefined;
  /** Local connections that arrive before the probe knows its own port. */
  readonly #undecided: Socket[] = [];
  #failures = 0;
  #isStopped = false;

  /** The server must listen, and have its handlers of `connection`. */
  constructor(private readonly options: SupervisedPortOptions) {
    const { server } = options;
    this.#address = server.address() as AddressInfo;
    this.#handlers = server.listeners("connection") as ((socket: Socket) => void)[];
    server.removeAllListeners("connection");
    server.on("connection", (socket) => this.#accept(socket));
    server.on("listening", () => this.#isStopped ? server.close() : this.#health.onListening());
    // A dead port with a full backlog looks like a firewall, so find out now whether probes arrive.
    this.#startProbe();
  }

  get isDead(): boolean {
    return this.#health.isDead;
  }

  /** Times that the port has died. */
  get failures(): number {
    return this.#failures;
  }

  get connections(): number {
    return this.#sockets.size;
  }

  check(): void {
    const wasDead = this.isDead;
    const action = this.#health.check(this.options.server.listening);
    if (this.isDead && !wasDead) {
      this.#failures++;
      this.options.logger.error("a port accepts no connections; listening again", {
        port: this.options.name,
        hint: "the usual cause is the limit of open files",
      });
    }
    switch (action) {
      case "none":
        return;
      case "probe":
        return this.#startProbe();
      case "listen_again":
        return this.#listenAgain();
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#endProbe();
  }

  #accept(socket: Socket): void {
    if (this.isDead) {
      this.options.logger.info("a port accepts connections again", { port: this.options.name });
    }
    this.#health.onAccepted();
    if (this.#probe?.connecting && isLocal(socket)) {
      this.#undecided.push(socket.on("error", () => {}));
    } else this.#pass(socket);
  }

  /** Keeps the probe from the handlers, which would count and log it as a client. */
  #pass(socket: Socket): void {
    if (socket.destroyed) return;
    if (this.#isProbe(socket)) {
      socket.destroy();
      return this.#endProbe();
    }
    this.#sockets.add(socket);
    socket.once("close", () => this.#sockets.delete(socket));
    for (const handler of this.#handlers) handler.call(this.options.server, socket);
  }

  #isProbe({ remotePort, remoteAddress }: Socket): boolean {
    const probe = this.#probe;
    if (probe?.localPort === undefined || probe.localPort !== remotePort) return false;
    // A server on [::] sees 127.0.0.1 as ::ffff:127.0.0.1.
    return remoteAddress?.endsWith(String(probe.localAddress)) === true;
  }

  #startProbe(): void {
    this.#endProbe();
    const { address, port } = this.#address;
    const probe = connect({ host: LOOPBACK[address] ?? address, port });
    this.#probe = probe;
    probe.on("connect", () => {
      this.#health.onProbeConnected();
      this.#passUndecided();
    });
    probe.on("error", () => this.#probe === probe && this.#endProbe());
  }

  #endProbe(): void {
    this.#probe?.destroy();
    this.#probe = undefined;
    this.#passUndecided();
  }

  #passUndecided(): void {
    for (const socket of this.#undecided.splice(0)) this.#pass(socket);
  }

  /** A failure goes to the server's handler of `error`, and the next check tries again. */
  #listenAgain(): void {
    const { server, backlog } = this.options;
    this.#endProbe();
    // The `close` of an HTTP server would also end its idle connections.
    if (server.listening) Server.prototype.close.call(server);
    server.listen({ host: this.#address.address, port: this.#address.port, backlog });
  }
}

/** On Linux, a connection to any loopback address comes from 127.0.0.1. */
function isLocal({ remoteAddress, localAddress }: Socket): boolean {
  return remoteAddress === localAddress || remoteAddress === "127.0.0.1";
}
