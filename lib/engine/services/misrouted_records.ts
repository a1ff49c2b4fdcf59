import type { Logger } from "../../base/telemetry/mod.ts";
import type { ReplicatedState } from "../../cluster/state/mod.ts";
import type { ChannelPool } from "./channel_pool.ts";

const MISROUTED = "records for a service may have reached another one, which listened at its " +
  "address before it registered; check both, and let services check conveyor-service-id";

type Suspicion = { readonly service: string; readonly receiver: string; readonly records: number };

/**
 * Reports records that the wrong process has taken. A process is the wrong one if it is still connected when it
 * registers under another name, and the service that the records were for sends no further heartbeat.
 */
export class MisroutedRecords {
  /** By the id of the suspended service. */
  readonly #suspicions = new Map<string, Suspicion>();

  constructor(private readonly channels: ChannelPool, private readonly logger: Logger) {}

  /** Call when services have changed. */
  check({ services }: ReplicatedState): void {
    for (const [serviceId, suspicion] of this.#suspicions) {
      const service = services.get(serviceId);
      if (service?.leaseExpired) continue;
      this.#suspicions.delete(serviceId);
      if (service === undefined) this.logger.error(MISROUTED, suspicion);
    }
    for (const { isConnected, takenCounts } of this.channels.values()) {
      for (const [serviceId, records] of takenCounts) {
        const service = services.get(serviceId);
        if (service?.leaseExpired === false) continue;
        takenCounts.delete(serviceId);
        const newer = service && isConnected
          ? services.addresses.findSuccessor(service)
          : undefined;
        if (newer === undefined) continue;
        this.#suspicions.set(serviceId, { service: serviceId, receiver: newer.serviceId, records });
      }
    }
  }
}
