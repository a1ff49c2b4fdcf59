// A TCP proxy that can delay bytes, stall one direction, or close connections.

import net from "node:net";

/** What the proxy does with bytes from one host to another. */
export type LinkFault = {
  /** Delay of each chunk, plus up to `jitterMs`. */
  readonly delayMs: number;
  readonly jitterMs: number;
  /** The proxy does not read, so the buffers of the sender fill up. */
  readonly stalled: boolean;
};

export const NO_FAULT: LinkFault = { delayMs: 0, jitterMs: 0, stalled: false };

/** Returns the fault between two IP addresses, for a connection that has carried `bytes` that way. */
export type FaultOf = (from: string, to: string, bytes: number) => LinkFault;

export type HostPort = { readonly host: string; readonly port: number };

/** Limit of delayed bytes per direction of a connection. */
const MAX_DELAYED_BYTES = 1 << 20;

export class TcpProxy {
  readonly #server: net.Server;
  readonly #pairs = new Set<Pair>();
  #faultOf: FaultOf = () => NO_FAULT;

  private constructor(chooseTarget: () => HostPort) {
    this.#server = net.createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
      const pair = new Pair(client, chooseTarget(), (...link) => this.#faultOf(...link));
      this.#pairs.add(pair);
      pair.ended.then(() => this.#pairs.delete(pair));
    });
  }

  /** A load balancer chooses a target for each connection. */
  static async listen(at: HostPort, target: HostPort | (() => HostPort)): Promise<TcpProxy> {
    const proxy = new TcpProxy(typeof target === "function" ? target : () => target);
    await new Promise<void>((resolve, reject) => {
      proxy.#server.once("error", reject);
      proxy.#server.listen(at, resolve);
    });
    return proxy;
  }

  get port(): number {
    const address = this.#server.address();
    if (address === null || typeof address === "string") throw new Error("not listening");
    return address.port;
  }

  /** Applies to new and existing connections. */
  setFaults(faultOf: FaultOf): void {
    this.#faultOf = faultOf;
    for (const pair of this.#pairs) pair.forward();
  }

  closeConnections(isSelected: () => boolean = () => true): void {
    for (const pair of this.#pairs) if (isSelected()) pair.close();
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    this.closeConnections();
    await Promise.all([...this.#pairs].map(({ ended }) => ended));
    await closed;
  }
}

/** An incoming connection with its connection to the target. */
class Pair {
  readonly ended: Promise<unknown>;
  readonly #sockets: readonly net.Socket[];
  readonly #directions: readonly Direction[];

  constructor(client: net.Socket, { host, port }: HostPort, faultOf: FaultOf) {
    const target = net.connect({ host, port, allowHalfOpen: true, noDelay: true });
    const from = client.remoteAddress ?? "";
    this.#sockets = [client, target];
    this.#directions = [
      new Direction(client, target, (bytes) => faultOf(from, host, bytes)),
      new Direction(target, client, (bytes) => faultOf(host, from, bytes)),
    ];
    const closed = this.#sockets.map((socket) => {
      socket.on("error", () => this.close());
      return new Promise<void>((resolve) => socket.once("close", resolve));
    });
    this.ended = Promise.all(closed).then(() => this.close());
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
    for (const direction of this.#directions) direction.close();
  }

  forward(): void {
    for (const direction of this.#directions) direction.forward();
  }
}

type DelayedChunk = { readonly bytes: Uint8Array; readonly at: number };

/** One direction of a connection pair. */
class Direction {
  readonly #source: net.Socket;
  readonly #sink: net.Socket;
  readonly #fault: () => LinkFault;
  readonly #delayed: DelayedChunk[] = [];
  #delayedBytes = 0;
  #takenBytes = 0;
  #ended = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(source: net.Socket, sink: net.Socket, fault: (bytes: number) => LinkFault) {
    this.#source = source;
    this.#sink = sink;
    this.#fault = () => fault(this.#takenBytes);
    source.on("data", (bytes: Uint8Array) => this.#take(bytes));
    source.on("end", () => {
      this.#ended = true;
      this.forward();
    });
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  /** Forwards all chunks whose delay has passed, and pauses or resumes reading. */
  forward(): void {
    clearTimeout(this.#timer);
    if (this.#sink.destroyed) return;
    if (this.#fault().stalled) return void this.#source.pause();
    const now = performance.now();
    for (
      let [first] = this.#delayed;
      first !== undefined && first.at <= now;
      [first] = this.#delayed
    ) {
      this.#delayed.shift();
      this.#delayedBytes -= first.bytes.length;
      this.#sink.write(first.bytes);
    }
    const [next] = this.#delayed;
    if (next !== undefined) this.#timer = setTimeout(() => this.forward(), next.at - now);
    else if (this.#ended) this.#sink.end();
    if (this.#delayedBytes + this.#sink.writableLength > MAX_DELAYED_BYTES) {
      this.#source.pause();
      if (next === undefined) this.#sink.once("drain", () => this.forward());
    } else this.#source.resume();
  }

  #take(bytes: Uint8Array): void {
    const { delayMs, jitterMs } = this.#fault();
    const at = performance.now() + delayMs + Math.random() * jitterMs;
    // Jitter must not reorder bytes.
    this.#delayed.push({ bytes, at: Math.max(at, this.#delayed.at(-1)?.at ?? 0) });
    this.#delayedBytes += bytes.length;
    this.#takenBytes += bytes.length;
    this.forward();
  }
}
