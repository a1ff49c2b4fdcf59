import {
  ConveyorError,
  createProblem,
  type Millis,
  type Problem,
  type Timers,
  WAIT_LIMITS,
} from "../../../base/mod.ts";
import { waitFor } from "../../../base/wait.ts";
import { type ReplicatedState, WORKING_VERSION } from "../../state/mod.ts";
import type { NodeLogger } from "../logger.ts";

export type VersionGateOptions = {
  readonly applier: { readonly state: Pick<ReplicatedState, "featureVersion"> };
  readonly timers: Timers;
  readonly logger: Pick<NodeLogger, "warn">;
  /** Resolves when the state is current. Fails without a leader. */
  readonly catchUp: (signal?: AbortSignal) => Promise<unknown>;
};

/** Longer than the leader waits for the version of a silent member. */
const OPENING_MS: Millis = 2 * WAIT_LIMITS.leaderMs;
const REMEDY = "stop all nodes and start them with the new version, or upgrade to 0.8.0 first";

/**
 * Below `WORKING_VERSION`, a node makes no proposal, handles no record, and does no work for other nodes. A new
 * cluster and a node that has not caught up are below it for a moment, so callers wait.
 */
export class VersionGate {
  readonly #waiters = new Set<() => void>();
  #hasTimedOut = false;

  constructor(private readonly options: VersionGateOptions) {}

  get isOpen(): boolean {
    return this.options.applier.state.featureVersion >= WORKING_VERSION;
  }

  get problems(): Problem[] {
    if (this.isOpen || !this.#hasTimedOut) return [];
    return [createProblem("upgrade_incomplete", { text: this.createRefusal().message })];
  }

  /** Resolves when the gate is open. Throws ConveyorError `unavailable` if it stays closed. */
  async pass(signal?: AbortSignal): Promise<void> {
    const { timers, catchUp } = this.options;
    if (!this.isOpen) await catchUp(signal);
    if (this.isOpen) return;
    const onTimeout = (): ConveyorError => this.#onTimeout();
    let waiter = (): void => {};
    await waitFor<void>(
      { timers, timeoutMs: OPENING_MS, onTimeout, signal },
      ({ resolve }) => void this.#waiters.add(waiter = resolve),
      () => this.#waiters.delete(waiter),
    );
  }

  /** Call when the state reaches `WORKING_VERSION`. */
  onOpened(): void {
    for (const resolve of this.#waiters) resolve();
  }

  createRefusal(): ConveyorError {
    const { featureVersion } = this.options.applier.state;
    return new ConveyorError(
      "unavailable",
      `the cluster has feature version ${featureVersion}, and stays below ${WORKING_VERSION} while a node ` +
        `older than 0.8.0 runs; ${REMEDY}`,
    );
  }

  #onTimeout(): ConveyorError {
    const error = this.createRefusal();
    if (!this.#hasTimedOut) this.options.logger.warn(error.message);
    this.#hasTimedOut = true;
    return error;
  }
}
