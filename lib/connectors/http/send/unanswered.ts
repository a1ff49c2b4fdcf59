import { hash } from "node:crypto";
import type { Clock, Millis } from "../../../base/mod.ts";
import type { StepRecord } from "../../../model/record/mod.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";

/** Records that are remembered. Those that became dead letters are never removed. */
const MAX_RECORDS = 100_000;

/** `at`: the end of the last such request, on the monotonic clock. `silentCount`: those without any response. */
type Entry = { readonly at: Millis; readonly silentCount: number };

/** The records of requests whose outcome is unknown. */
export class Unanswered {
  readonly #byDigest = new Map<string, Entry>();

  constructor(private readonly clock: Clock) {}

  /** `isSilent`: not even a gateway has responded. */
  add(records: readonly StepRecord[], isSilent: boolean): void {
    if (this.#byDigest.size > MAX_RECORDS) this.#byDigest.clear();
    for (const digest of records.map(digestOf)) {
      const silentCount = isSilent ? (this.#byDigest.get(digest)?.silentCount ?? 0) + 1 : 0;
      this.#byDigest.set(digest, { at: this.clock.monotonic(), silentCount });
    }
  }

  delete(records: readonly StepRecord[]): void {
    if (this.#byDigest.size === 0) return;
    for (const record of records) this.#byDigest.delete(digestOf(record));
  }

  /** Whether one of the records may be why the service does not respond. */
  hasSuspect(records: readonly StepRecord[]): boolean {
    return this.#some(records, (it) => it.silentCount >= HTTP_STEP_LIMITS.unansweredRequests);
  }

  /** Whether the service may still be working on one of the records. */
  mayBeInProgress(records: readonly StepRecord[]): boolean {
    const now = this.clock.monotonic();
    return this.#some(records, ({ at }) => now - at < HTTP_STEP_LIMITS.inProgressMs);
  }

  #some(records: readonly StepRecord[], test: (entry: Entry) => boolean): boolean {
    return this.#byDigest.size > 0 && records.some((record) => {
      const entry = this.#byDigest.get(digestOf(record));
      return entry !== undefined && test(entry);
    });
  }
}

function digestOf({ bytes }: StepRecord): string {
  return hash("sha256", bytes, "base64");
}
