/** grpc.health.v1, implemented by grpc-health-check. */
import "../rpc/server/patch_embedded_files.ts";
import { HealthImplementation, service } from "grpc-health-check";
import type { LibraryServiceAdapter } from "./library_service_adapter.ts";

/** Reports one common status for the server ("") and each of its services. */
export class HealthService {
  readonly #implementation = new HealthImplementation();
  #isServing = true;

  constructor(private readonly services: readonly string[]) {
    this.setServing(true);
  }

  get isServing(): boolean {
    return this.#isServing;
  }

  setServing(serving: boolean): void {
    this.#isServing = serving;
    for (const name of ["", ...this.services]) {
      this.#implementation.setStatus(name, serving ? "SERVING" : "NOT_SERVING");
    }
  }

  addTo(adapter: LibraryServiceAdapter): void {
    this.#implementation.addToServer(adapter);
  }
}

export { service as healthDefinition };
