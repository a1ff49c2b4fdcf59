import type { Clock } from "../../base/mod.ts";
import type { Blockage } from "./stage_calls.ts";

/** Tracks whether the services of a stage, which can be reached, also answer about records. */
export class ServiceHealth {
  #verdictCount = 0;
  #outage: Blockage | undefined;

  constructor(private readonly clock: Clock) {}

  /** Records that the services have accepted or refused. */
  get verdictCount(): number {
    return this.#verdictCount;
  }

  /** Set while the services break on every record. */
  get outage(): Blockage | undefined {
    return this.#outage;
  }

  onVerdict(): void {
    this.#verdictCount++;
    this.#outage = undefined;
  }

  onOutage(error: string): void {
    const since = this.#outage?.since ?? this.clock.wall();
    this.#outage = { reason: `the service fails on every record: ${error}`, since };
  }
}
