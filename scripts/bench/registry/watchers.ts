/** The time from sending a registration until a watcher has its event, one change at a time. */
import { withTimeout } from "../../../tests/support/until.ts";
import { percentile } from "../bench.ts";
import { Connection, ConnectionPool } from "./connection.ts";
import { measure, type Run, type Target } from "./measure.ts";
import { LONG_TTL_SECONDS, type Protocol, toServiceId, type WatchEvent } from "./protocol.ts";

export type WatchLoad = {
  readonly watcherCount: number;
  readonly connectionCount: number;
  readonly changeCount: number;
};

/** Resolves when the watch is ready. If it ends later, the caller misses the events that it waits for. */
export function startWatch(
  protocol: Protocol,
  connection: Connection,
  request: Uint8Array,
  onEvent: (event: WatchEvent) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const send = connection.open({
      onMessage(response) {
        for (const event of protocol.decodeEvents(response)) {
          if (event.type === "ready") resolve();
          else onEvent(event);
        }
      },
      onEnd: () => reject(new Error(`${connection.path} ended`)),
    });
    send(request, protocol.isWatchServerStream);
  });
}

/** The value is the 99th percentile of all events, in milliseconds. */
export async function measureWatchers(
  { protocol, cluster }: Target,
  { watcherCount, connectionCount, changeCount }: WatchLoad,
): Promise<Run> {
  const leader = await cluster.leader();
  const { address } = leader.client;
  const name = "watched";
  const watchRequest = await protocol.prepareWatch(leader, name);
  using writer = new Connection(address, protocol.paths.write);
  using pool = new ConnectionPool(address, protocol.paths.watch, connectionCount);
  let onEvent: (event: WatchEvent) => void = () => {};
  await Promise.all(
    Array.from(
      { length: watcherCount },
      () => startWatch(protocol, pool.take(), watchRequest, (event) => onEvent(event)),
    ),
  );
  const latenciesMs: number[] = [];
  const run = await measure(cluster, async () => {
    for (let number = 1; number <= changeCount; number++) {
      const instance = { name, number, ttlSeconds: LONG_TTL_SECONDS };
      const request = protocol.encodeWrite(instance);
      const expectedId = toServiceId(instance);
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      const sentAt = performance.now();
      onEvent = ({ serviceId }) => {
        if (serviceId !== expectedId) reject(new Error(`unexpected event of ${serviceId}`));
        latenciesMs.push(performance.now() - sentAt);
        if (latenciesMs.length === number * watcherCount) resolve();
      };
      await withTimeout("all watchers get the event", Promise.all([writer.call(request), promise]));
    }
    return latenciesMs.length;
  });
  return { ...run, value: percentile(latenciesMs, 0.99) };
}
