/** Leases that expire after kill -9 of the leader, although their services keep sending heartbeats. */
import { setTimeout as sleep } from "node:timers/promises";
import { withTimeout } from "../../../tests/support/until.ts";
import type { Cluster } from "../support/clusters.ts";
import { Connection, type Send } from "./connection.ts";
import { HEARTBEATS_PER_TTL, type Protocol, registerEach, toServiceId } from "./protocol.ts";
import { startWatch } from "./watchers.ts";

const TTL_SECONDS = 6;
const INTERVAL_MS = TTL_SECONDS / HEARTBEATS_PER_TTL * 1_000;
const SERVICES_PER_CONNECTION = 100;
const SERVICE = { name: "leased", ttlSeconds: TTL_SECONDS };

export async function countLostLeases(
  protocol: Protocol,
  cluster: Cluster,
  serviceCount: number,
): Promise<number> {
  const first = await cluster.leader();
  const addresses = cluster.nodes.map(({ client }) => client.address);
  using stack = new DisposableStack();
  const hosts: Host[] = [];
  await registerEach(serviceCount, async (number) => {
    const heartbeat = await protocol.register(first, { ...SERVICE, number });
    const index = Math.floor(number / SERVICES_PER_CONNECTION);
    hosts[index] ??= stack.use(new Host(protocol.paths.heartbeat, addresses, index));
    hosts[index].heartbeats.push(heartbeat);
  });

  // A service without heartbeats proves that leases expire again, and that the watch reports it.
  const silent = { ...SERVICE, number: serviceCount };
  const silentExpired = Promise.withResolvers<void>();

  // A later heartbeat can renew an expired lease, so only a watch sees them all.
  const leader = await cluster.leader();
  const survivor = cluster.nodes.find((node) => node !== leader)!;
  const watch = stack.use(new Connection(survivor.client.address, protocol.paths.watch));
  const expired = new Set<string>();
  const request = await protocol.prepareWatch(survivor, SERVICE.name);
  await startWatch(protocol, watch, request, ({ type, serviceId }) => {
    if (type !== "expired") return;
    if (serviceId === toServiceId(silent)) silentExpired.resolve();
    else expired.add(serviceId);
  });
  await sleep(INTERVAL_MS);
  await leader.kill();
  await sleep(2 * INTERVAL_MS);

  await protocol.register(survivor, silent);
  await withTimeout("a lease without heartbeats expires", silentExpired.promise);
  return expired.size;
}

/** Services with a stream each and one connection. After an error, their next heartbeat goes to the next node. */
class Host {
  readonly heartbeats: Uint8Array[] = [];
  readonly #timer = setInterval(() => this.#sendAll(), INTERVAL_MS);
  #connection: Connection | undefined;
  #streams: Send[] = [];

  constructor(
    private readonly path: string,
    private readonly addresses: readonly string[],
    private nodeIndex: number,
  ) {}

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#disconnect();
  }

  #sendAll(): void {
    const address = this.addresses[this.nodeIndex % this.addresses.length]!;
    this.#connection ??= new Connection(address, this.path);
    for (const [i, heartbeat] of this.heartbeats.entries()) {
      this.#streams[i] ??= this.#connection.open({
        onMessage() {},
        onEnd: () => this.#disconnect(),
      });
      this.#streams[i](heartbeat);
    }
  }

  #disconnect(): void {
    this.#connection?.[Symbol.dispose]();
    this.#connection = undefined;
    this.#streams = [];
    this.nodeIndex++;
  }
}
