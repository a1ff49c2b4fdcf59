import type { Buffer } from "node:buffer";
import type { Clock, DeliveryLimits, Millis } from "../../base/mod.ts";
import type { ServiceConnection } from "./connection.ts";
import { ServiceCallError } from "./service_call_error.ts";
import { Code } from "./status_code.ts";

export type ConnectionPoolOptions = { readonly clock: Clock; readonly limits: DeliveryLimits };

/**
 * The connections to one address. Many servers accept only 64 KiB per connection and round trip, and
 * nothing while they process a batch. With more connections the next batches arrive meanwhile.
 */
export class ConnectionPool {
  #connections: PooledConnection[] = [];

  constructor(
    private readonly connect: () => ServiceConnection,
    private readonly options: ConnectionPoolOptions,
  ) {}

  get isConnected(): boolean {
    return this.#connections.some(({ isConnected }) => isConnected);
  }

  /** Whether the other side has closed a connection on which it had answered. */
  get hasLostConnection(): boolean {
    return this.#connections.some(({ isLost }) => isLost);
  }

  /** Returns the first connection with a free window, else a new one, else the least busy one. */
  choose(): ServiceConnection {
    const { clock, limits } = this.options;
    this.#closeIdle(clock.monotonic() - limits.idleConnectionMs);
    const connections = this.#connections;
    const free = connections.find(({ requestBytes }) => requestBytes < limits.requestWindowBytes);
    if (free !== undefined) return free;
    if (connections.length >= limits.connectionsPerAddress) {
      return connections.reduce((least, it) => it.requestBytes < least.requestBytes ? it : least);
    }
    const added = new PooledConnection(this.connect(), clock);
    connections.push(added);
    return added;
  }

  /** Calls in progress go on. */
  close(): void {
    for (const connection of this.#connections.splice(0)) connection.close();
  }

  closeLost(): void {
    this.#closeIf(({ isLost }) => isLost);
  }

  /** A firewall may have dropped them without notice. */
  #closeIdle(usedSince: Millis): void {
    this.#closeIf(({ openCalls, lastUsedAt }) => openCalls === 0 && lastUsedAt < usedSince);
  }

  #closeIf(shouldClose: (connection: PooledConnection) => boolean): void {
    this.#connections = this.#connections.filter((connection) => {
      const closes = shouldClose(connection);
      if (closes) connection.close();
      return !closes;
    });
  }
}

class PooledConnection implements ServiceConnection {
  openCalls = 0;
  /** Size of the requests of open calls. */
  requestBytes = 0;
  lastUsedAt: Millis;
  #isClosed = false;
  #hasAnswered = false;

  constructor(private readonly connection: ServiceConnection, private readonly clock: Clock) {
    this.lastUsedAt = clock.monotonic();
  }

  get isConnected(): boolean {
    return !this.#isClosed && this.connection.isConnected === true;
  }

  get isLost(): boolean {
    return this.#hasAnswered && this.connection.isConnected === false;
  }

  async call(
    path: string,
    request: Buffer,
    signal: AbortSignal,
    serviceIds: readonly string[],
  ): Promise<Buffer> {
    if (this.#isClosed) throw new ServiceCallError(Code.UNAVAILABLE, "the connection was closed");
    this.openCalls++;
    this.requestBytes += request.length;
    try {
      const response = await this.connection.call(path, request, signal, serviceIds);
      this.#hasAnswered = true;
      return response;
    } finally {
      this.openCalls--;
      this.requestBytes -= request.length;
      this.lastUsedAt = this.clock.monotonic();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.connection.close();
  }
}
