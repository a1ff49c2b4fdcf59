/** grpc.health.v1, implemented by grpc-health-check. */
import { HealthImplementation, service } from "grpc-health-check";
import type { LibraryServiceAdapter } from "./library_service_adapter.ts";

/**
 * The server ("") and the health service report liveness, since a restart cannot restore a majority.
 * The other services also need a leader.
 */
export class HealthService {
  readonly #implementation = new HealthImplementation();
  #isServing = true;
  #hasLeader = true;
  #isLive = true;

  constructor(private readonly ownName: string, private readonly services: readonly string[]) {
    this.#publish(["", ownName, ...services], true);
  }

  setServing(serving: boolean): void {
    this.#isServing = serving;
    this.#publish(["", this.ownName], serving && this.#isLive);
    this.#publish(this.services, serving && this.#hasLeader);
  }

  setIsLive(isLive: boolean): void {
    if (isLive === this.#isLive) return;
    this.#isLive = isLive;
    this.#publish(["", this.ownName], this.#isServing && isLive);
  }

  setHasLeader(hasLeader: boolean): void {
    if (hasLeader === this.#hasLeader) return;
    this.#hasLeader = hasLeader;
    this.#publish(this.services, this.#isServing && hasLeader);
  }

  #publish(names: readonly string[], serving: boolean): void {
    for (const name of names) {
      this.#implementation.setStatus(name, serving ? "SERVING" : "NOT_SERVING");
    }
  }

  addTo(adapter: LibraryServiceAdapter): void {
    this.#implementation.addToServer(adapter);
  }
}

export { service as healthDefinition };
