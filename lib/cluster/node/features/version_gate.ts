import {
  ConveyorError,
  createProblem,
  type Millis,
  type NodeId,
  type Problem,
  type Timers,
  WAIT_LIMITS,
} from "../../../base/mod.ts";
import { unlessAborted } from "../../../base/wait.ts";
import { type ReplicatedState, WORKING_VERSION } from "../../state/mod.ts";
import type { BasicLogger } from "../../../base/telemetry/mod.ts";

export type VersionGateOptions = {
  readonly applier: { readonly state: Pick<ReplicatedState, "featureVersion"> };
  readonly timers: Timers;
  readonly logger: Pick<BasicLogger, "warn">;
  /** Resolves when the state is current. Fails without a leader. */
  readonly catchUp: (signal?: AbortSignal) => Promise<unknown>;
  /** Asks the other members, and returns those that support less than `WORKING_VERSION`. */
  readonly findOldMembers: () => Promise<readonly NodeId[]>;
};

/** Longer than the leader waits for the version of a silent member. */
const OPENING_MS: Millis = 2 * WAIT_LIMITS.leaderMs;
/** After a refusal, callers need not wait that long to learn the reason. */
const RECHECK_MS: Millis = 1_000;
const REMEDY = "stop all nodes and start them with the new version, or upgrade to 0.8.0 first";

/**
 * Below `WORKING_VERSION`, a node makes no proposal, handles no record, and does no work for other nodes. A new
 * cluster and a node that has not caught up are below it for a moment, so callers wait.
 */
export class VersionGate {
  readonly #waiters = new Set<() => void>();
  #hasTimedOut = false;
  #oldMembers: readonly NodeId[] = [];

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
    const opened = Promise.withResolvers<void>();
    const cancel = timers.after(this.#hasTimedOut ? RECHECK_MS : OPENING_MS, opened.resolve);
    this.#waiters.add(opened.resolve);
    await (signal ? unlessAborted(opened.promise, signal) : opened.promise);
    this.#waiters.delete(opened.resolve);
    cancel();
    if (this.isOpen) return;
    throw signal?.aborted ? this.createRefusal() : await this.#onTimeout();
  }

  /** Call when the state reaches `WORKING_VERSION`. */
  onOpened(): void {
    for (const resolve of this.#waiters) resolve();
  }

  createRefusal(): ConveyorError {
    const { featureVersion } = this.options.applier.state;
    const cause = this.#oldMembers.length === 0
      ? "its leader has not raised it yet; if a node is older than 0.8.0,"
      : `node ${this.#oldMembers.join(" and node ")} must be upgraded:`;
    const message = `the cluster has feature version ${featureVersion}, and ${cause} ${REMEDY}`;
    return new ConveyorError("unavailable", message);
  }

  async #onTimeout(): Promise<ConveyorError> {
    this.#oldMembers = await this.options.findOldMembers();
    const error = this.createRefusal();
    if (!this.#hasTimedOut) this.options.logger.warn(error.message);
    this.#hasTimedOut = true;
    return error;
  }
}
