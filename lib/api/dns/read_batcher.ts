import { DNS_LIMITS, type Millis, type Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { ControlPlane } from "../../cluster/node/mod.ts";
import type { ReadonlyServiceTable } from "../../cluster/state/mod.ts";

/** The loss of a leader is noticed within two election timeouts, and a split vote takes two more. */
const TIMEOUTS_PER_ELECTION = 4;
const RETRY_MS: Millis = 50;

/** Gets undefined if this node has no services that it may answer with. */
type Reader = (services: ReadonlyServiceTable | undefined) => void;

export type ReadBatcherOptions = {
  readonly plane: Pick<ControlPlane, "read" | "localState">;
  readonly electionTimeoutMs: Millis;
  readonly allowsStale: boolean;
  readonly onStale: () => void;
  readonly hasLeader: () => boolean;
  readonly timers: Timers;
};

/** Makes one linearizable read, with one timer, for all queries that arrived during the previous one. */
export class ReadBatcher {
  #waiting: Reader[] = [];
  #isReading = false;
  #hasFailed = false;
  #hasCaughtUp = false;

  constructor(private readonly options: ReadBatcherOptions) {}

  /** False until a majority has confirmed a read. A restart can forget that the last entries were committed. */
  get hasCaughtUp(): boolean {
    return this.#hasCaughtUp;
  }

  /** Calls `reader` once. It must not throw. */
  read(reader: Reader): void {
    // An election is worth one wait. After that, resolvers should try the next node at once.
    const isCutOff = this.#hasFailed && !this.options.hasLeader();
    if (isCutOff || this.#waiting.length >= DNS_LIMITS.waitingQueries) {
      return reader(this.#unconfirmed());
    }
    this.#waiting.push(reader);
    if (!this.#isReading) void this.#readAll();
  }

  async #readAll(): Promise<void> {
    this.#isReading = true;
    while (this.#waiting.length > 0) {
      const readers = this.#waiting.splice(0);
      const services = await this.#confirm();
      this.#hasFailed = services === undefined;
      this.#hasCaughtUp ||= !this.#hasFailed;
      // A second wait would outlast the patience of resolvers.
      if (this.#hasFailed) readers.push(...this.#waiting.splice(0));
      for (const reader of readers) reader(services ?? this.#unconfirmed());
    }
    this.#isReading = false;
  }

  #unconfirmed(): ReadonlyServiceTable | undefined {
    const { plane: { localState: { services } }, allowsStale, onStale } = this.options;
    if (!allowsStale) return undefined;
    onStale();
    return services;
  }

  async #confirm(): Promise<ReadonlyServiceTable | undefined> {
    const { plane, timers, allowsStale, electionTimeoutMs } = this.options;
    const waitMs = allowsStale
      ? DNS_LIMITS.staleReadMs
      : DNS_LIMITS.readMs + TIMEOUTS_PER_ELECTION * electionTimeoutMs;
    const timeout = new AbortController();
    const cancelTimer = timers.after(waitMs, () => timeout.abort());
    const { signal } = timeout;
    while (!signal.aborted) {
      try {
        const services = await plane.read((it) => it.services, {
          consistency: "linearizable",
          signal,
        });
        cancelTimer();
        return services;
      } catch {
        await sleep(timers, RETRY_MS, signal).catch(() => {});
      }
    }
    return undefined;
  }
}
