// A registered service that keeps its lease.

import { setTimeout as sleep } from "node:timers/promises";
import type { RegisterRequest } from "../../../../proto/gen/conveyor_etl/registry/RegisterRequest.ts";
import { PROTOS } from "../../../support/cluster.ts";
import type { World } from "./churn.ts";

const { Register, Deregister, Heartbeat } = PROTOS.registry;

/** The lease of three intervals outlasts the stalls of a busy machine. */
const INTERVAL_SECONDS = 8;
const HEARTBEAT_MS = 3_000;

type ServiceType = "SOURCE" | "TRANSFORM" | "SINK";

/** Only sinks are called, so other services name a port that stays closed. */
export function describeService(
  serviceId: string,
  name: string,
  type: ServiceType,
  port = 1,
): RegisterRequest {
  return {
    identity: { service_id: serviceId, name, service_type: `SERVICE_TYPE_${type}` },
    endpoint: { host: type === "SINK" ? "127.0.0.1" : `${serviceId}.invalid`, port },
    metadata: { labels: { instance: serviceId } },
    heartbeat_interval: { seconds: INTERVAL_SECONDS },
  };
}

export class Registration implements AsyncDisposable {
  #registrationId = "";
  readonly #stop = new AbortController();
  #heartbeats: Promise<void> = Promise.resolve();

  private constructor(
    private readonly world: World,
    readonly id: string,
    private readonly request: RegisterRequest,
  ) {}

  static async start(
    world: World,
    name: string,
    type: ServiceType,
    port?: number,
  ): Promise<Registration> {
    const id = world.freshName("instance");
    const registration = new Registration(world, id, describeService(id, name, type, port));
    await registration.#register();
    registration.#heartbeats = registration.#keepLease();
    // `abandon` reports the error.
    registration.#heartbeats.catch(() => {});
    return registration;
  }

  /** Stops the heartbeats, as a crash does. */
  abandon(): Promise<void> {
    this.#stop.abort();
    return this.#heartbeats;
  }

  /** Deregisters, unless the service is abandoned. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#stop.signal.aborted) return;
    await this.abandon();
    await this.world.clients.callOnce(Deregister, this.#ids());
  }

  #ids(): { service_id: string; registration_id: string } {
    return { service_id: this.id, registration_id: this.#registrationId };
  }

  async #register(): Promise<void> {
    const { world: { clients }, request } = this;
    // Sinks take each other's ports, and those of one connection would count as one process.
    const isSink = request.identity?.service_type === "SERVICE_TYPE_SINK";
    const response = isSink
      ? clients.callApart(Register, request)
      : clients.call(Register, request);
    this.#registrationId = (await response).registration_id;
  }

  async #keepLease(): Promise<void> {
    const { signal } = this.#stop;
    while (await sleep(HEARTBEAT_MS, true, { signal }).catch(() => false)) {
      const { clients } = this.world;
      const isKnown = await clients.exchange(Heartbeat, this.#ids(), (it) => it.acknowledged);
      if (!isKnown) await this.#register();
    }
  }
}
