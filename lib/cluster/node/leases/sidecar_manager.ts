import {
  type Cancel,
  type Millis,
  SIDECAR_LIMITS,
  type Timing,
  toLeaseTtl,
} from "../../../base/mod.ts";
import {
  type Command,
  getPendingAssignments,
  isNewReport,
  type PipelineAssignment,
  type ReportSidecar,
  type Sidecar,
  type SidecarChanges,
  takeFitting,
  toSentAssignment,
} from "../../state/mod.ts";
import type { SidecarHeartbeat, SidecarHeartbeatResult } from "../api.ts";
import { DrainTable } from "./drain_table.ts";
import type { LeaseTime } from "./lease_clock.ts";
import { LeaseTable } from "./lease_table.ts";
import { RepeatSchedule } from "./repeat_schedule.ts";
import type { ManagerParts } from "../manager_parts.ts";

const CHECK_INTERVAL_MS: Millis = 250;

export type SidecarManagerOptions = ManagerParts & Timing & {
  /** Resolves once a majority has confirmed that this node is the leader. */
  readonly confirmLeadership: () => Promise<void>;
  /** Must run between `start` and `stop`. */
  readonly time: LeaseTime;
};

const NOT_ACKNOWLEDGED: SidecarHeartbeatResult = { acknowledged: false, assign: [], revoke: [] };

/**
 * Manages the leases of sidecars while this node is the leader, and tells them their assignments.
 * Heartbeats of sidecars carry no registration id, so they apply to the current registration.
 */
export class SidecarManager {
  /** Undefined while this node is not the leader. */
  #leases: LeaseTable | undefined;
  #drains = new DrainTable();
  /**
   * Pipelines that the last heartbeat result revoked, by registration id. Only for sidecars that do
   * not report versions: their next heartbeat confirms the revocations.
   */
  readonly #sentRevocations = new Map<string, ReadonlySet<string>>();
  #repeats = new RepeatSchedule();
  #cancelCheck: Cancel = () => {};

  constructor(private readonly options: SidecarManagerOptions) {}

  /** Call when this node becomes the leader. Every lease gets a full TTL. */
  start(): void {
    if (this.#leases !== undefined) return;
    this.#leases = new LeaseTable(this.options.time.elapsed());
    this.#drains = new DrainTable();
    this.#sentRevocations.clear();
    this.#repeats = new RepeatSchedule();
    for (const sidecar of this.options.applier.state.sidecars.values()) this.#grant(sidecar);
    this.#scheduleCheck();
  }

  stop(): void {
    this.#leases = undefined;
    this.#cancelCheck();
  }

  onChange({ previous, sidecar }: SidecarChanges): void {
    if (this.#leases === undefined) return;
    if (previous !== undefined && previous.registrationId !== sidecar?.registrationId) {
      this.#leases.delete(previous.sidecarId);
      this.#drains.delete(previous.sidecarId);
      this.#sentRevocations.delete(previous.registrationId);
      this.#repeats.delete(previous.registrationId);
    }
    if (sidecar === undefined) return;
    if (previous?.registrationId !== sidecar.registrationId) this.#grant(sidecar);
    else if (previous.leaseExpired !== sidecar.leaseExpired) this.#onExpiryChange(sidecar);
    else if (previous.draining !== sidecar.draining) this.#startDrain(sidecar);
  }

  #onExpiryChange(sidecar: Sidecar): void {
    const { sidecarId, registrationId, leaseExpired } = sidecar;
    const now = this.options.time.maxElapsed();
    const result = this.#leases?.setExpired(sidecarId, leaseExpired, now, removalDelay(sidecar));
    if (!result?.needsRenewal) return;
    this.#tryPropose({ type: "renew_sidecar_lease", sidecarId, registrationId });
  }

  /**
   * Returns undefined if this node is not the leader, or stopped being it before the heartbeat was
   * confirmed.
   */
  async heartbeat(heartbeat: SidecarHeartbeat): Promise<SidecarHeartbeatResult | undefined> {
    const leases = this.#leases;
    if (leases === undefined) return undefined;
    const { applier, propose, clock, time, confirmLeadership } = this.options;
    const { state } = applier;
    const sidecar = state.sidecars.get(heartbeat.sidecarId);
    const proposals: Promise<unknown>[] = [];
    if (sidecar !== undefined) {
      const { sidecarId, registrationId } = sidecar;
      const lease = leases.renew(sidecarId, registrationId, time.maxElapsed(), clock.wall());
      if (!lease.isKnown) return NOT_ACKNOWLEDGED;
      this.#drains.onHeartbeat(sidecarId, heartbeat.activeRequests);
      if (lease.isExpired) {
        proposals.push(propose({ type: "renew_sidecar_lease", sidecarId, registrationId }));
      }
      const report = this.#reportOf(sidecar, heartbeat);
      if (isNewReport(state, report)) proposals.push(propose(report));
    }
    // If a proposal fails, the lease is still renewed: the next heartbeat reports the same changes.
    await Promise.all([confirmLeadership(), Promise.allSettled(proposals)]);
    return leases === this.#leases ? this.#result(heartbeat) : undefined;
  }

  #reportOf(sidecar: Sidecar, heartbeat: SidecarHeartbeat): ReportSidecar {
    const { health, appliedVersions, rejectionReasons } = heartbeat;
    const unhealthyServices = new Set(sidecar.unhealthyServices);
    for (const [serviceName, isHealthy] of health) {
      if (isHealthy) unhealthyServices.delete(serviceName);
      else unhealthyServices.add(serviceName);
    }
    const reportsVersions = sidecar.reportsVersions || appliedVersions.size > 0;
    return {
      type: "report_sidecar",
      sidecarId: sidecar.sidecarId,
      registrationId: sidecar.registrationId,
      unhealthyServices,
      appliedVersions: reportsVersions ? appliedVersions : undefined,
      rejections: rejectionReasons,
      sentRevocations: this.#sentRevocations.get(sidecar.registrationId) ?? new Set(),
    };
  }

  #result(heartbeat: SidecarHeartbeat): SidecarHeartbeatResult {
    const { sidecarId, appliedVersions } = heartbeat;
    const { state } = this.options.applier;
    const sidecar = state.sidecars.get(sidecarId);
    if (sidecar === undefined) return NOT_ACKNOWLEDGED;
    const pending = getPendingAssignments(state, sidecarId, appliedVersions);
    const assign = this.#dueAssignments(sidecar, appliedVersions.size > 0, pending.assign);
    const { revoke } = pending;
    if (sidecar.reportsVersions || revoke.length === 0) {
      this.#sentRevocations.delete(sidecar.registrationId);
    } else this.#sentRevocations.set(sidecar.registrationId, new Set(revoke));
    const result = { acknowledged: true, assign, revoke };
    if (!sidecar.draining) return result;
    const pipelineIds = state.sidecars.assignmentsOf(sidecarId).map(({ pipelineId }) => pipelineId);
    const timeout = this.#drains.notify(sidecarId, this.options.time.maxElapsed());
    return { ...result, drain: { pipelineIds, timeout } };
  }

  /** A sidecar that confirms assignments gets the others with every heartbeat. */
  #dueAssignments(
    sidecar: Sidecar,
    isConfirming: boolean,
    unconfirmed: readonly PipelineAssignment[],
  ): readonly PipelineAssignment[] {
    const { registrationId, reportsVersions, heartbeatInterval } = sidecar;
    if (isConfirming) {
      this.#repeats.delete(registrationId);
      return takeFitting(unconfirmed);
    }
    const { applier: { state }, time } = this.options;
    const toSent = (assignment: PipelineAssignment) => toSentAssignment(state, sidecar, assignment);
    const promptRepeats = reportsVersions ? SIDECAR_LIMITS.promptRepeats : 0;
    const policy = { promptRepeats, firstPauseMs: 2 * heartbeatInterval };
    return this.#repeats.takeDue(registrationId, unconfirmed, toSent, policy, time.maxElapsed());
  }

  #grant(sidecar: Sidecar): void {
    const { sidecarId, registrationId, heartbeatInterval, leaseExpired: isExpired } = sidecar;
    const ttl = toLeaseTtl(heartbeatInterval);
    const lease = { serviceId: sidecarId, registrationId, ttl, isExpired };
    this.#leases?.grant(lease, this.options.time.maxElapsed(), removalDelay(sidecar));
    if (sidecar.draining) this.#startDrain(sidecar);
  }

  #startDrain({ sidecarId: serviceId, registrationId }: Sidecar): void {
    const drain = { timeout: SIDECAR_LIMITS.drainTimeoutMs };
    this.#drains.add({ serviceId, registrationId, drain }, this.options.time.maxElapsed());
  }

  #scheduleCheck(): void {
    this.#cancelCheck = this.options.timers.after(CHECK_INTERVAL_MS, () => this.#check());
  }

  #check(): void {
    const leases = this.#leases;
    if (leases === undefined) return;
    const now = this.options.time.elapsed();
    for (const action of leases.takeDue(now)) {
      const { kind, serviceId: sidecarId, registrationId } = action;
      const type = kind === "expire" ? "expire_sidecar_lease" : "remove_sidecar";
      this.#tryPropose({ type, sidecarId, registrationId })
        .finally(() => this.#leases?.onProposalEnded(action));
    }
    for (const { serviceId: sidecarId, registrationId } of this.#drains.takeFinished(now)) {
      this.#tryPropose({ type: "remove_sidecar", sidecarId, registrationId });
    }
    this.#scheduleCheck();
  }

  /** A failed proposal is repeated by a later check or heartbeat. */
  async #tryPropose(command: Command): Promise<void> {
    await this.options.propose(command).catch(() => {});
  }
}

/** How long a sidecar stays registered after its lease has expired. */
function removalDelay({ reportsVersions, heartbeatInterval }: Sidecar): Millis {
  return reportsVersions ? toLeaseTtl(heartbeatInterval) : SIDECAR_LIMITS.lapsedRegistrationMs;
}
