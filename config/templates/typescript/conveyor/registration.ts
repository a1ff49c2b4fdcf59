/** The entry of a service in the registry. */
import { type ServiceError, status as Code } from "@grpc/grpc-js";
import { setTimeout } from "node:timers/promises";
import { exitWithError, log } from "./failures.ts";
import type { Message } from "./messages.ts";
import type { Router } from "./router.ts";

const HEARTBEAT_SECONDS = 5;
const RETRY_MS = 500;
const REFUSALS = [Code.UNAUTHENTICATED, Code.PERMISSION_DENIED, Code.INVALID_ARGUMENT];

/** Resolves early when the service stops. */
export async function sleep(ms: number, stopped: AbortSignal): Promise<void> {
  await setTimeout(ms, undefined, { signal: stopped }).catch(() => {});
}

export class Registration {
  readonly #router: Router;
  readonly #identity: Message;
  readonly #endpoint: Message;
  /** Undefined until the first registration. */
  #ids: Message;

  constructor(router: Router, identity: Message, endpoint: Message) {
    this.#router = router;
    this.#identity = identity;
    this.#endpoint = endpoint;
  }

  /**
   * Registers and sends heartbeats, until the service is stopped or drained. Exits if every node
   * refuses the first registration.
   */
  async keep(stop: AbortController): Promise<void> {
    let refusals = 0;
    while (!stop.signal.aborted) {
      try {
        if (this.#ids === undefined || !await this.#sendHeartbeat(stop)) await this.#register();
        await sleep(HEARTBEAT_SECONDS * 1_000, stop.signal);
      } catch (error) {
        const { code, message } = error as ServiceError;
        const isRefused = this.#ids === undefined && REFUSALS.includes(code);
        if (isRefused && ++refusals >= this.#router.size) {
          exitWithError(`the router refuses the registration: ${message}`);
        }
        log(`a call to the router failed; trying the next node: ${message}`);
        await sleep(RETRY_MS, stop.signal);
      }
    }
  }

  async #register(): Promise<void> {
    const { registration_id } = await this.#router.call("registry.ServiceRegistry/Register", {
      identity: this.#identity,
      endpoint: this.#endpoint,
      heartbeat_interval: { seconds: HEARTBEAT_SECONDS },
    });
    this.#ids = { service_id: this.#identity.service_id, registration_id };
    log(`registered ${this.#identity.name} at ${this.#endpoint.host}:${this.#endpoint.port}`);
  }

  /** Returns false if the lease has expired. Each heartbeat has its own stream, for the timeout. */
  async #sendHeartbeat(stop: AbortController): Promise<boolean> {
    const request = { ...this.#ids, health: { status: "HEALTH_STATUS_HEALTHY" } };
    const response = await this.#router.call("registry.ServiceRegistry/Heartbeat", request);
    if (response.commands.some(({ drain }: Message) => drain)) {
      log("the router asks this service to drain");
      stop.abort();
    }
    return response.acknowledged;
  }

  /**
   * Returns whether a node has confirmed it. With `graceful`, the nodes start no more calls but wait for
   * those that run.
   */
  async deregister(options: { readonly graceful: boolean }): Promise<boolean> {
    if (this.#ids === undefined) return false;
    const request = { ...this.#ids, ...options };
    for (let attempt = 0; attempt < this.#router.size; attempt++) {
      try {
        await this.#router.call("registry.ServiceRegistry/Deregister", request);
        return true;
      } catch (error) {
        if ((error as ServiceError).code === Code.NOT_FOUND) return true;
        log(`cannot deregister: ${(error as Error).message}`);
      }
    }
    return false;
  }
}
