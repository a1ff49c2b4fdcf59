import { ALERT_LIMITS, createProblem, type Millis, type Problem } from "../../base/mod.ts";
import type { NodeParts } from "../node_parts.ts";

/** The first two concern `alerts.url`. */
export type FailureCause = "unreachable" | "refused" | "heartbeat";

export type FailedCallsOptions = Pick<NodeParts, "clock" | "logger"> & {
  readonly afterMs: Millis;
};

/** The latest failure of each cause, as a problem of this node. */
export class FailedCalls {
  readonly #failures = new Map<FailureCause, { readonly problem: Problem; readonly at: Millis }>();

  constructor(private readonly options: FailedCallsOptions) {}

  get problems(): Problem[] {
    return Array.from(this.#failures.values(), ({ problem }) => problem);
  }

  has(cause: FailureCause): boolean {
    return this.#failures.has(cause);
  }

  add(cause: FailureCause, reason: string): void {
    const { clock, logger } = this.options;
    const key = cause === "heartbeat" ? "alerts.heartbeat_url" : "alerts.url";
    const text = cause === "refused"
      ? `${key} has refused a message with ${reason}; check alerts.format and alerts.routing_key`
      : `cannot call ${key}: ${reason}`;
    const before = this.#failures.get(cause)?.problem;
    if (before === undefined) logger.warn(cause === "refused" ? text : `${text}; retrying`);
    const since = before?.since ?? clock.wall();
    const problem = createProblem("alerts_failing", { key, since, text });
    this.#failures.set(cause, { problem, at: clock.monotonic() });
  }

  /** The failure still matters, although no request has repeated it. */
  renew(cause: FailureCause): void {
    const failure = this.#failures.get(cause);
    if (failure) this.#failures.set(cause, { ...failure, at: this.options.clock.monotonic() });
  }

  delete(cause: FailureCause): void {
    this.#failures.delete(cause);
  }

  clear(): void {
    this.#failures.clear();
  }

  /** A message that has failed is obsolete once it is no longer retried. */
  forgetObsolete(): void {
    const { clock, afterMs } = this.options;
    const limitMs = 2 * afterMs + ALERT_LIMITS.requestMs;
    for (const [cause, { at }] of this.#failures) {
      if (cause !== "heartbeat" && clock.monotonic() - at > limitMs) this.#failures.delete(cause);
    }
  }
}
