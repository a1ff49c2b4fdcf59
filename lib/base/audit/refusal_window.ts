import { AUDIT_LIMITS, type Cancel, type Timers } from "../mod.ts";
import type { AuditEvent } from "./event.ts";

type Refusal = Omit<AuditEvent, "time" | "count">;
type Counted = { readonly refusal: Refusal; count: number };

/** What exceeds the number of different refusals. */
const OTHERS: Refusal = {
  client: "",
  address: "",
  method: "",
  names: [],
  revision: 0,
  status: "PERMISSION_DENIED",
};

/**
 * Writes a refusal at once, and how often it was repeated at the end of the time window: anyone can
 * cause refusals, and they must not displace other events.
 */
export class RefusalWindow {
  readonly #repeated = new Map<string, Counted>();
  #cancel: Cancel = () => {};

  constructor(
    private readonly timers: Timers,
    private readonly write: (refusal: Refusal, count: number) => void,
  ) {}

  add(refusal: Refusal): void {
    if (this.#repeated.size === 0) {
      this.#cancel = this.timers.after(AUDIT_LIMITS.refusalWindowMs, () => this.flush());
    }
    const { client, address, method, status } = refusal;
    const key = JSON.stringify([client, address, method, status]);
    const known = this.#repeated.get(key);
    if (known !== undefined) known.count++;
    else if (this.#repeated.size < AUDIT_LIMITS.refusalsPerWindow) {
      this.#repeated.set(key, { refusal, count: 0 });
      this.write(refusal, 1);
    } else this.#countOther();
  }

  /** Writes how often refusals were repeated. */
  flush(): void {
    this.#cancel();
    const repeated = [...this.#repeated.values()];
    this.#repeated.clear();
    for (const { refusal, count } of repeated) if (count > 0) this.write(refusal, count);
  }

  #countOther(): void {
    const others = this.#repeated.getOrInsertComputed("", () => ({ refusal: OTHERS, count: 0 }));
    others.count++;
  }
}
