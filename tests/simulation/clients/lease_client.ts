import { toLeaseTtl } from "../../../lib/base/mod.ts";
import type { Heartbeat } from "../../../lib/cluster/node/mod.ts";
import type { HealthStatus } from "../../../lib/cluster/state/mod.ts";
import type { World } from "../world.ts";
import { Client } from "./client.ts";
import { serviceSpec } from "./service_spec.ts";

const STATUSES: readonly HealthStatus[] = ["healthy", "degraded", "unhealthy"];

/** A service that sends heartbeats, but sometimes stops for a while or forever. */
export class LeaseClient extends Client {
  #count = 0;

  constructor(world: World, number: number) {
    super(world, number, "lease client");
  }

  protected async runOnce(): Promise<void> {
    const process = this.pickProcess();
    if (process === undefined) return;
    const serviceId = `leased-${this.number}`;
    const interval = this.random.pick([200, 400, 800]);
    const tag = `l${this.number}-${++this.#count}`;
    const service = serviceSpec(serviceId, tag, interval, this.random.integer(0, 12));
    const written = await this.write(process, { type: "register", service });
    if (written.type !== "done") return;
    const { registrationId } = written.result;
    if (this.random.chance(0.2)) return await this.#leave(serviceId, registrationId, interval);
    while (!this.isStopped && await this.#sendHeartbeats(serviceId, registrationId, interval)) {
      // Some pauses are long enough that the lease expires or the service is removed.
      await this.sleep(this.random.between(1, 2.5) * toLeaseTtl(interval));
    }
  }

  /** Drains the service and sends heartbeats until it is removed; some report that they are idle. */
  async #leave(serviceId: string, registrationId: string, interval: number): Promise<void> {
    const process = this.pickProcess();
    if (process === undefined) return;
    const reason = `l${this.number}-${++this.#count}`;
    const timeout = this.random.pick([300, 1_000, 4_000]);
    const drain = { type: "drain_service", serviceId, registrationId, reason, timeout } as const;
    if ((await this.write(process, drain)).type !== "done") return;
    const idle = this.random.chance(0.5) ? { activeRequests: 0 } : { activeRequests: 1 };
    while (!this.isStopped && await this.#sendHeartbeat({ serviceId, registrationId, ...idle })) {
      await this.sleep(this.random.between(0.5, 1.2) * interval);
    }
  }

  /** Sends several heartbeats in time. Returns false when the registration is no longer known. */
  async #sendHeartbeats(
    serviceId: string,
    registrationId: string,
    interval: number,
  ): Promise<boolean> {
    for (let left = this.random.integer(1, 15); left > 0 && !this.isStopped; left--) {
      const isKnown = await this.#sendHeartbeat({
        serviceId,
        registrationId,
        ...this.#randomHealth(),
      });
      if (!isKnown) return false;
      await this.sleep(this.random.between(0.5, 1.5) * interval);
    }
    return true;
  }

  #randomHealth(): Pick<Heartbeat, "health"> {
    if (!this.random.chance(0.2)) return {};
    const message = `h${this.number}-${++this.#count}`;
    return { health: { status: this.random.pick(STATUSES), message, components: new Map() } };
  }

  async #sendHeartbeat(heartbeat: Heartbeat): Promise<boolean> {
    const process = this.pickProcess();
    if (process === undefined) return true;
    const { now: sentAt } = this.world;
    const wasCurrent = this.#isCurrent(heartbeat);
    if (heartbeat.activeRequests === 0) this.world.drains.onReportedIdle(heartbeat.registrationId);
    const result = await this.callHeartbeat(process, heartbeat);
    if (result === undefined) return true;
    const { acknowledged } = result;
    if (acknowledged) this.world.leases.onHeartbeatAcknowledged(heartbeat.registrationId, sentAt);
    else if (wasCurrent && this.#isCurrent(heartbeat)) {
      this.world.fail(
        "heartbeats of current registrations are acknowledged",
        `${process.name} does not know ${heartbeat.serviceId} ${heartbeat.registrationId}`,
      );
    }
    return acknowledged;
  }

  /** Whether the registration is neither expired nor draining. */
  #isCurrent({ serviceId, registrationId }: Heartbeat): boolean {
    const service = this.world.ledger.reference.services.get(serviceId);
    return service?.registrationId === registrationId && !service.leaseExpired &&
      service.drain === undefined;
  }
}
