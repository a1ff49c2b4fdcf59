import type { Millis, NodeId, Timing } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { ControlPlane, OwnerConfirmation } from "../../cluster/node/api.ts";
import { SoleVoterConfirmation } from "./sole_voter_confirmation.ts";

export type OwnerLeaseOptions = Timing & {
  readonly nodeId: NodeId;
  readonly plane: Pick<ControlPlane, "confirmOwner" | "localMembers">;
  readonly ownerTimeoutMs: Millis;
  /** Resolves when the node may work with records; with false if it stops before. */
  readonly whenStarted?: () => Promise<boolean> | true;
  /** Whether the node has records: a delivery can take longer than the lease. */
  readonly isNeeded: () => boolean;
  /** The lease is valid again after it had expired, or had refused a call. */
  readonly onRenewed: () => void;
  /** Another node can take over soon: deliveries in progress must end. */
  readonly onExpired: () => void;
};

/** Remaining share of its duration at which a lease is renewed: a busy node never stops. */
const RENEW_BELOW = 0.6;
/** Remaining share below which no call starts: the end of the lease would cancel it, and repeat its records. */
const CALLS_ABOVE = 0.25;
const RETRY_INTERVAL_MS: Millis = 200;

/**
 * Tells whether this node may accept and deliver records of the partitions that it owns: only while the
 * leader has confirmed that no other node can have taken over. Idle nodes don't renew. The lease of a
 * cluster's only voter, and so of a job, does not expire.
 */
export class OwnerLease {
  #confirmation: OwnerConfirmation | undefined;
  /** Whether the end of the confirmation has not been reported yet. */
  #isWatched = false;
  #renewal: Promise<void> | undefined;
  #hasRefusedCall = false;
  #isStopped = false;
  /** When the time of the last confirmation began to run. */
  #requestedAt = { wall: 0, monotonic: 0 };
  #suspensionCount = 0;
  #cancelTimer = () => {};

  constructor(private readonly options: OwnerLeaseOptions) {}

  /** Renews the lease in the background if it ends soon. */
  get isValid(): boolean {
    const remaining = this.#remainingMs;
    const { validMs } = this.#confirmation ?? { validMs: Infinity };
    if (remaining < RENEW_BELOW * validMs) void this.#renew();
    return remaining > 0;
  }

  /** Whether the lease lasts long enough to start a call. If not, `onRenewed` follows its renewal. */
  get allowsCall(): boolean {
    if (!this.isValid) return false;
    const allows = this.#remainingMs >= CALLS_ABOVE * (this.#confirmation?.validMs ?? 0);
    this.#hasRefusedCall ||= !allows;
    return allows;
  }

  /** How often the process has noticed the end of a lease only after another node could have taken over. */
  get suspensionCount(): number {
    return this.#suspensionCount;
  }

  get #remainingMs(): Millis {
    return this.#confirmation?.remainingMs() ?? 0;
  }

  /** Resolves when the lease is valid, or the node stops. */
  async waitUntilValid(): Promise<void> {
    while (!this.#isStopped && !await this.renewIfExpired());
  }

  /** Tries once to renew an expired lease. Returns whether it is valid. */
  async renewIfExpired(): Promise<boolean> {
    if (!this.isValid) await this.#renew();
    return this.isValid;
  }

  stop(): void {
    this.#cancelTimer();
    this.#isStopped = true;
  }

  #renew(): Promise<void> {
    this.#renewal ??= this.#confirm().finally(() => {
      this.#renewal = undefined;
      // Records that wait for `onRenewed` don't ask again.
      const isOver = this.#remainingMs <= 0 && !this.#isStopped;
      if (isOver && this.options.isNeeded()) void this.#renew();
    });
    return this.#renewal;
  }

  /** Renews the lease while it is needed, and reports its end. */
  #watch(confirmation: OwnerConfirmation): void {
    const { timers, isNeeded } = this.options;
    const remaining = confirmation.remainingMs();
    if (this.#isStopped || remaining === Infinity) return;
    if (remaining === confirmation.validMs) this.#requestedAt = this.#now();
    const beforeRenewal = remaining - RENEW_BELOW * confirmation.validMs;
    if (beforeRenewal <= 0 && isNeeded()) void this.#renew();
    if (remaining <= 0) return this.#reportEnd();
    const delay = beforeRenewal > 0 ? beforeRenewal : Math.min(remaining, RETRY_INTERVAL_MS);
    this.#cancelTimer = timers.after(Math.ceil(delay), () => this.#watch(confirmation));
  }

  #reportEnd(): void {
    if (!this.#isWatched) return;
    this.#isWatched = false;
    const { clock, ownerTimeoutMs } = this.options;
    const { wall, monotonic } = this.#requestedAt;
    // The monotonic clock can stand still while a machine is suspended.
    const elapsedMs = Math.max(clock.wall() - wall, clock.monotonic() - monotonic);
    if (elapsedMs > ownerTimeoutMs) this.#suspensionCount++;
    this.options.onExpired();
  }

  #now(): { wall: Millis; monotonic: Millis } {
    const { clock } = this.options;
    return { wall: clock.wall(), monotonic: clock.monotonic() };
  }

  #isSoleVoter(): boolean {
    const { nodeId, plane: { localMembers } } = this.options;
    return localMembers.some(({ voter }) => voter) &&
      localMembers.every(({ id, voter }) => !voter || id === nodeId);
  }

  async #request(): Promise<OwnerConfirmation> {
    const { plane, clock } = this.options;
    const wasSoleVoter = this.#isSoleVoter();
    const confirmation = await plane.confirmOwner();
    if (!wasSoleVoter || !this.#isSoleVoter() || confirmation.remainingMs() <= 0) {
      return confirmation;
    }
    return new SoleVoterConfirmation(confirmation.validMs, clock, () => this.#isSoleVoter());
  }

  async #confirm(): Promise<void> {
    const { timers, onRenewed } = this.options;
    if (this.#isStopped) return;
    const started = this.options.whenStarted?.() ?? true;
    if (started !== true) {
      // Callers must learn that they have to wait.
      const pause = sleep(timers, RETRY_INTERVAL_MS).then(() => false);
      if (!await Promise.race([started, pause])) return await pause.then(() => {});
    }
    try {
      const requestedAt = this.#now();
      const confirmation = await this.#request();
      // Its time runs from the request on.
      if (confirmation.remainingMs() > 0) {
        // The last one may have ended during the request.
        const wasValid = this.#remainingMs > 0;
        // After a pause of the process, its timer may not have run yet.
        if (!wasValid) this.#reportEnd();
        this.#confirmation = confirmation;
        this.#requestedAt = requestedAt;
        this.#isWatched = true;
        this.#cancelTimer();
        this.#watch(confirmation);
        const isAwaited = !wasValid || this.#hasRefusedCall;
        this.#hasRefusedCall = false;
        if (isAwaited) onRenewed();
        return;
      }
    } catch {
      // Without a leader or a majority there is no confirmation.
    }
    await new Promise<void>((resolve) => void timers.after(RETRY_INTERVAL_MS, resolve));
  }
}
