/** The highest rate of heartbeats: a stream renews all its leases again as soon as it has the responses. */
import { type Connection, ConnectionPool, type Send } from "./connection.ts";
import { measure, type Run, type Target } from "./measure.ts";
import type { Protocol } from "./protocol.ts";

const SERVICES_PER_CONNECTION = 100;

export async function measureHeartbeats(
  { protocol, cluster, heartbeats }: Target,
  servicesPerStream: number,
  durationMs: number,
): Promise<Run> {
  const { address } = (await cluster.leader()).client;
  const connectionCount = Math.ceil(heartbeats.length / SERVICES_PER_CONNECTION);
  using pool = new ConnectionPool(address, protocol.paths.heartbeat, connectionCount);
  const streams: HeartbeatStream[] = [];
  for (let i = 0; i < heartbeats.length; i += servicesPerStream) {
    streams.push(
      new HeartbeatStream(protocol, pool.take(), heartbeats.slice(i, i + servicesPerStream)),
    );
  }
  // Opening the streams is not measured.
  await Promise.all(streams.map((stream) => stream.renewAll()));
  return await measure(cluster, async () => {
    const endsAt = performance.now() + durationMs;
    let count = 0;
    await Promise.all(streams.map(async (stream) => {
      do {
        await stream.renewAll();
        count += stream.heartbeats.length;
      } while (performance.now() < endsAt);
    }));
    return count;
  });
}

class HeartbeatStream {
  readonly #send: Send;
  #pendingCount = 0;
  #round: PromiseWithResolvers<void> | undefined;
  #error: Error | undefined;

  constructor(
    protocol: Protocol,
    connection: Connection,
    readonly heartbeats: readonly Uint8Array[],
  ) {
    this.#send = connection.open({
      onMessage: (response) => {
        if (!protocol.isRenewed(response)) this.#fail(`${connection.path} renewed no lease`);
        else if (--this.#pendingCount === 0) this.#round?.resolve();
      },
      onEnd: () => this.#fail(`${connection.path} ended`),
    });
  }

  renewAll(): Promise<void> {
    if (this.#error !== undefined) return Promise.reject(this.#error);
    this.#round = Promise.withResolvers();
    this.#pendingCount = this.heartbeats.length;
    for (const heartbeat of this.heartbeats) this.#send(heartbeat);
    return this.#round.promise;
  }

  #fail(message: string): void {
    this.#error = new Error(message);
    this.#round?.reject(this.#error);
  }
}
