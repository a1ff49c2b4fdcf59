import { type Cancel, type Millis, RETENTION_LIMITS, type Timing } from "../../../base/mod.ts";
import { type AgeState, findExpiredTokens, findIdleGroups } from "../../state/mod.ts";
import type { ManagerParts } from "../manager_parts.ts";
import type { BasicLogger } from "../../../base/telemetry/mod.ts";

export type RetentionSettings = Pick<AgeState, "groupOffsetsMs" | "expiredTokensMs">;

export type RetentionManagerOptions = ManagerParts & Timing & {
  readonly logger: BasicLogger;
  /** Undefined for a node that removes nothing. */
  readonly settings: RetentionSettings | undefined;
};

/** Groups that one line of the log names. */
const LOGGED_GROUPS = 20;

/**
 * Ages idle groups and expired tokens while this node is the leader. It also writes when the time of the state is
 * ahead of its clock: that time expires tokens, and only a command corrects it.
 */
export class RetentionManager {
  #cancel: Cancel | undefined;
  /** Monotonic. */
  #agedAt: Millis = 0;

  constructor(private readonly options: RetentionManagerOptions) {}

  /** Call when this node becomes the leader. */
  start(): void {
    const { settings, clock } = this.options;
    if (this.#cancel !== undefined || settings === undefined) return;
    this.#agedAt = clock.monotonic();
    this.#schedule(settings, 0);
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #schedule(settings: RetentionSettings, delayMs: Millis): void {
    const cancel = this.#cancel = this.options.timers.after(delayMs, async () => {
      // The time of a failed command is not counted, which only delays a removal.
      await this.#check(settings).catch(() => {});
      if (this.#cancel === cancel) this.#schedule(settings, RETENTION_LIMITS.minIntervalMs);
    });
  }

  async #check(settings: RetentionSettings): Promise<void> {
    const { applier: { state }, clock, logger } = this.options;
    const aheadMs = state.time - clock.wall();
    const isAhead = aheadMs > RETENTION_LIMITS.clockToleranceMs;
    const elapsedMs = Math.floor(clock.monotonic() - this.#agedAt);
    if (!isAhead && elapsedMs < intervalOf(settings)) return;
    this.#agedAt += elapsedMs;
    if (isAhead) {
      const seconds = Math.round(aheadMs / 1_000);
      logger.warn("the last write is dated after this node's clock; using the clock", { seconds });
    }
    if (isAhead || this.#hasAging(settings)) await this.#age(settings, elapsedMs);
  }

  #hasAging({ groupOffsetsMs, expiredTokensMs }: RetentionSettings): boolean {
    const { applier: { state }, clock } = this.options;
    const { idleGroups, expiredTokens } = state.retention;
    return idleGroups.size + expiredTokens.size > 0 ||
      (groupOffsetsMs > 0 && findIdleGroups(state).length > 0) ||
      (expiredTokensMs > 0 && findExpiredTokens(state, clock.wall()).length > 0);
  }

  async #age(
    { groupOffsetsMs, expiredTokensMs }: RetentionSettings,
    elapsedMs: Millis,
  ): Promise<void> {
    const { applier, propose, logger } = this.options;
    const idle = [...applier.state.retention.idleGroups.keys()];
    await propose({ type: "age_state", elapsedMs, groupOffsetsMs, expiredTokensMs });
    const removed = idle.filter((id) => applier.state.groupOffsets.get(id) === undefined);
    if (removed.length === 0) return;
    logger.info("removed the offsets of idle groups (retention.group_offsets_secs)", {
      count: removed.length,
      groups: removed.slice(0, LOGGED_GROUPS).join(", "),
    });
  }
}

function intervalOf({ groupOffsetsMs, expiredTokensMs }: RetentionSettings): Millis {
  const retentions = [groupOffsetsMs, expiredTokensMs].filter((ms) => ms > 0);
  return Math.min(RETENTION_LIMITS.maxIntervalMs, ...retentions.map((ms) => ms / 10));
}
