import { CLI_LIMITS, type Millis, type Timers } from "../../../base/mod.ts";
import type { Logger } from "../../../base/telemetry/mod.ts";
import { sleep } from "../../../base/wait.ts";
import { CommandError } from "../errors.ts";
import type { CheckResult } from "./checker.ts";
import { isRefusal, type Registry } from "./registry_client.ts";

type State =
  /** Not registered so far. */
  | { readonly kind: "new" }
  | { readonly kind: "registered"; readonly registrationId: string }
  /** The registration has ended. `isTaken` while another process has the service id. */
  | { readonly kind: "lost"; readonly isTaken: boolean };

export type RegistrarOptions = {
  readonly registry: Registry;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Whether a refusal after the first registration is only logged. */
  readonly survivesRefusals: boolean;
};

const RETRY_MS: Millis = 1_000;
const DEREGISTER_ATTEMPTS = 3;
const MAX_REASONS = 100;

/** Keeps the registry equal to the last result of the check. Makes one call at a time. */
export class Registrar {
  #state: State = { kind: "new" };
  #result: CheckResult | undefined;
  /** Aborted to end the pause before the next call. */
  #pause = new AbortController();
  /** The reasons that were logged since the last call that succeeded. */
  readonly #reasons = new Set<string>();

  constructor(private readonly options: RegistrarOptions) {}

  report(result: CheckResult): void {
    this.#result = result;
    this.#pause.abort();
  }

  /** Runs until `stop` is aborted, and then deregisters. Throws CallError for a refusal. */
  async run(stop: AbortSignal): Promise<void> {
    stop.addEventListener("abort", () => this.#pause.abort());
    while (!stop.aborted) {
      const { signal } = this.#pause = new AbortController();
      const pauseMs = await this.#step().catch((error) => this.#onError(error));
      await sleep(this.options.timers, pauseMs, signal).catch(() => {});
    }
    if (this.#state.kind === "registered") await this.#deregister(this.#state.registrationId);
  }

  /** Returns the pause before the next step. */
  async #step(): Promise<Millis> {
    const { registry, logger } = this.options;
    const state = this.#state;
    const result = this.#result;
    if (state.kind === "registered" && result !== undefined) {
      const isAcknowledged = await registry.heartbeat(state.registrationId, result);
      this.#onAnswer();
      if (isAcknowledged) return CLI_LIMITS.heartbeatIntervalMs;
      logger.warn("the registration has expired, or was removed or replaced");
      this.#state = { kind: "lost", isTaken: false };
      return 0;
    }
    if (result?.kind !== "passes") return CLI_LIMITS.heartbeatIntervalMs;
    // Two processes with one id would otherwise replace each other for ever.
    if (state.kind === "lost" && await registry.isListed()) {
      this.#onAnswer();
      if (!state.isTaken) logger.warn("another process has this id; waiting until it is free");
      this.#state = { kind: "lost", isTaken: true };
      return RETRY_MS;
    }
    const registrationId = await registry.register();
    this.#onAnswer();
    this.#state = { kind: "registered", registrationId };
    logger.info("registered", { registration: registrationId });
    return CLI_LIMITS.heartbeatIntervalMs;
  }

  #onAnswer(): void {
    if (this.#reasons.size > 0) this.options.logger.info("the cluster answers again");
    this.#reasons.clear();
  }

  #onError(error: unknown): Millis {
    const { logger, survivesRefusals } = this.options;
    if (!(error instanceof CommandError)) throw error;
    if (isRefusal(error) && (this.#state.kind === "new" || !survivesRefusals)) throw error;
    const problem = isRefusal(error) ? "refused" : "unavailable";
    const reasons = listReasons(error).filter((it) => !this.#reasons.has(it));
    if (reasons.length > 0) {
      const fields = { error: error.message };
      if (problem === "refused") logger.error("the service cannot stay listed; retrying", fields);
      else logger.warn("cannot reach the cluster; retrying", fields);
    }
    if (this.#reasons.size > MAX_REASONS) this.#reasons.clear();
    for (const reason of reasons) this.#reasons.add(reason);
    return problem === "refused" ? CLI_LIMITS.heartbeatIntervalMs : RETRY_MS;
  }

  async #deregister(registrationId: string): Promise<void> {
    const { registry, logger } = this.options;
    for (let attempt = 1;; attempt++) {
      try {
        await registry.deregister(registrationId);
        return logger.info("deregistered");
      } catch (error) {
        if (!(error instanceof CommandError)) throw error;
        if (attempt < DEREGISTER_ATTEMPTS) continue;
        const message = "cannot deregister; the service stays listed until its lease expires";
        return logger.warn(message, { error: error.message });
      }
    }
  }
}

/** Returns one reason for each node, without the times that differ between attempts. */
function listReasons({ message }: Error): string[] {
  return message.replaceAll(/ \(\d{4}-[^)]*\)|[\d.]+ ?m?s\b/g, "").split("\n");
}
