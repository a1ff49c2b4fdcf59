/** Number of records that registered services are processing for this node. */
export class InFlightRecords {
  readonly #counts = new Map<string, number>();

  count(serviceId: string): number {
    return this.#counts.get(serviceId) ?? 0;
  }

  /** `change` is negative when a call ends. */
  add(serviceId: string, change: number): void {
    const count = this.count(serviceId) + change;
    if (count > 0) this.#counts.set(serviceId, count);
    else this.#counts.delete(serviceId);
  }
}
