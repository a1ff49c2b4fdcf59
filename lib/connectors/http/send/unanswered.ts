import { hash } from "node:crypto";
import type { Clock, Millis } from "../../../base/mod.ts";
import type { StepRecord, StepResult, UnansweredRequest } from "../../../model/record/mod.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";

/** Records that are remembered. Those that became dead letters are never removed. */
const MAX_RECORDS = 100_000;

/** `at`: the end of the last such request, on the monotonic clock. `silentCount`: those without any response. */
type Entry = {
  readonly at: Millis;
  readonly silentCount: number;
  /** The idempotency key of that request, until the record is sent with another one. */
  key: string | undefined;
};

/** The records of requests whose outcome is unknown. */
export class Unanswered {
  readonly #byDigest = new Map<string, Entry>();

  constructor(private readonly clock: Clock) {}

  /** `isSilent`: not even a gateway has responded. */
  add(records: readonly StepRecord[], isSilent: boolean, key: string | undefined): void {
    if (this.#byDigest.size > MAX_RECORDS) this.#byDigest.clear();
    for (const digest of records.map(digestOf)) {
      const silentCount = isSilent ? (this.#byDigest.get(digest)?.silentCount ?? 0) + 1 : 0;
      this.#byDigest.set(digest, { at: this.clock.monotonic(), silentCount, key });
    }
  }

  delete(records: readonly StepRecord[]): void {
    if (this.#byDigest.size === 0) return;
    for (const record of records) this.#byDigest.delete(digestOf(record));
  }

  /** Call before a request. Returns how many of its records the service may have under another key. */
  countRekeyed(records: readonly StepRecord[], key: string | undefined): number {
    if (this.#byDigest.size === 0) return 0;
    let count = 0;
    for (const record of records) {
      const entry = this.#byDigest.get(digestOf(record));
      if (entry?.key === undefined || entry.key === key) continue;
      entry.key = undefined;
      count++;
    }
    return count;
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

/** Gives each record that is to be retried the last of these requests that it was in. */
export function addRequests(
  results: readonly StepResult[],
  requests: readonly UnansweredRequest[],
): readonly StepResult[] {
  if (requests.length === 0) return results;
  const added = [...results];
  for (const { key, positions } of requests) {
    const request = { key, size: positions.length };
    for (const position of positions) {
      const result = results[position];
      if (result?.kind === "failed" && result.isRetryable) added[position] = { ...result, request };
    }
  }
  return added;
}

function digestOf({ bytes }: StepRecord): string {
  return hash("sha256", bytes, "base64");
}
