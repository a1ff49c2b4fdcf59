import { until } from "./until.ts";

/** Returns whether it has struck. For example, there may be no connection to cut. */
type Fault = () => Promise<boolean>;

/** Faults that must strike at least once in a seeded run, whichever ones the seed picks. */
export class RequiredFaults {
  readonly #missing = new Map<string, Fault>();

  /** Returns the function that injects the fault. */
  add(name: string, fault: Fault): () => Promise<void> {
    this.#missing.set(name, fault);
    return async () => {
      if (await fault()) this.#missing.delete(name);
    };
  }

  /** Injects each fault that has not struck yet, right after `addWork`. Throws if one cannot strike. */
  async injectMissing(addWork: () => Promise<unknown>): Promise<void> {
    for (const [name, fault] of this.#missing) {
      await until(`${name} strikes`, async () => {
        await addWork();
        return await fault() || undefined;
      });
    }
  }
}
