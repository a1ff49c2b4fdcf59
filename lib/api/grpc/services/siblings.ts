import { BoundedMap, GRPC_LIMITS } from "../../../base/mod.ts";
import { NO_ADDRESS } from "../../../cluster/state/mod.ts";

/**
 * _Siblings_ are services with one address that register or send heartbeats through one connection. They belong
 * to one process, so none of them has taken the address of another.
 */
export class Siblings {
  /** The address hashes by service id, for each connection. The most recently used service is last. */
  readonly #byConnection = new WeakMap<object, Map<string, number>>();

  add(connection: object | undefined, serviceId: string, addressHash: number): void {
    if (connection === undefined || addressHash === NO_ADDRESS) return;
    const services = this.#byConnection.get(connection) ??
      new BoundedMap<string, number>(GRPC_LIMITS.siblingServices);
    if (services.size === 0) this.#byConnection.set(connection, services);
    services.set(serviceId, addressHash);
  }

  /** Returns the ids of the connection's other services at the address. */
  find(connection: object | undefined, serviceId: string, addressHash: number): string[] {
    const ids: string[] = [];
    if (connection === undefined) return ids;
    this.#byConnection.get(connection)?.forEach((hash, id) => {
      if (hash === addressHash && id !== serviceId) ids.push(id);
    });
    return ids;
  }
}
