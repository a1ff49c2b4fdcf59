import { DNS_LIMITS } from "../../base/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import type { Problem } from "./zone/mod.ts";

/** Logs each problem of a service once. */
export class Warnings {
  readonly #logged = new Set<string>();

  constructor(private readonly logger: Logger) {}

  add({ message, service, details }: Problem): void {
    const key = `${message} ${service}`;
    if (this.#logged.size > DNS_LIMITS.warnings || this.#logged.has(key)) return;
    this.#logged.add(key);
    if (this.#logged.size <= DNS_LIMITS.warnings) {
      this.logger.warn(message, { service, ...details });
    } else {
      const limit = DNS_LIMITS.warnings;
      this.logger.warn("further warnings about services in DNS are not logged", { limit });
    }
  }
}
