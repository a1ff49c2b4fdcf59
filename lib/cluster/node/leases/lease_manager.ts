import { type Cancel, ConveyorError, type Millis, toLeaseTtl } from "../../../base/mod.ts";
import {
  type Command,
  getHeartbeatCommands,
  hasRevokesToAcknowledge,
  type HeartbeatCommands,
  isSameHealth,
  type Service,
  type ServiceEvent,
  type ServiceHealth,
} from "../../state/mod.ts";
import type { Heartbeat, HeartbeatResult, Registration } from "../api.ts";
import type { LeaseStats } from "../stats.ts";
import { DrainTable, type FinishedDrain } from "./drain_table.ts";
import { LeaseClock, type LeaseClockOptions, type LeaseTime } from "./lease_clock.ts";
import { type LeaseAction, LeaseTable } from "./lease_table.ts";
import type { ManagerParts } from "../manager_parts.ts";
import type { BasicLogger } from "../../../base/telemetry/mod.ts";

const CHECK_INTERVAL_MS: Millis = 250;
/** Leases that a new leader grants in one event-loop turn. */
const GRANTS_PER_TURN = 5_000;
/** Limits the commands in the log when many leases expire together. */
const MAX_PENDING_ACTIONS = 1_000;

const SUSPENDED = "suspended a service until its next heartbeat: a newer one has its address";

type Action = LeaseAction | FinishedDrain;

const COMMANDS = {
  expire: "expire_lease",
  remove: "remove_expired_service",
  drained: "end_drain",
} as const satisfies Record<Action["kind"], Command["type"]>;

export type LeaseManagerOptions = LeaseClockOptions & ManagerParts & {
  readonly logger: Pick<BasicLogger, "warn">;
};

/**
 * Manages the leases of services while this node is the leader. Heartbeats are not replicated, only
 * their consequences. A heartbeat is acknowledged after a majority has confirmed the leader: a later
 * leader then starts its own full TTL after the heartbeat.
 */
export class LeaseManager {
  readonly #time: LeaseClock;
  /** Undefined while this node is not the leader. */
  #leases: LeaseTable | undefined;
  #drains = new DrainTable();
  #cancelCheck: Cancel = () => {};
  /** The services at the start of leadership, and how many of them have been granted a lease. */
  #initialServices: readonly Service[] = [];
  #grantedCount = 0;
  #cancelGrants: Cancel = () => {};
  #queue: Action[] = [];
  #pendingCount = 0;
  #heartbeatCount = 0;
  #expiredCount = 0;
  #removedCount = 0;

  constructor(private readonly options: LeaseManagerOptions) {
    this.#time = new LeaseClock(options);
  }

  /** Runs between `start` and `stop`. */
  get time(): LeaseTime {
    return this.#time;
  }

  get stats(): LeaseStats {
    return {
      active: this.#leases?.size ?? 0,
      heartbeats: this.#heartbeatCount,
      expired: this.#expiredCount,
      removed: this.#removedCount,
    };
  }

  /** Call when this node becomes the leader. Every lease gets a full TTL. */
  start(): void {
    if (this.#leases !== undefined) return;
    this.#time.start();
    this.#leases = new LeaseTable(this.#time.elapsed());
    this.#drains = new DrainTable();
    this.#initialServices = this.options.applier.state.services.toArray();
    this.#grantedCount = 0;
    this.#grantInitial();
    this.#scheduleCheck();
  }

  /** Late grants are harmless: a TTL is a lower bound. */
  #grantInitial(): void {
    const services = this.#initialServices;
    const end = Math.min(services.length, this.#grantedCount + GRANTS_PER_TURN);
    while (this.#grantedCount < end) {
      this.#grantIfMissing(services[this.#grantedCount++]!.serviceId);
    }
    if (end < services.length) {
      this.#cancelGrants = this.options.timers.after(0, () => this.#grantInitial());
    } else this.#initialServices = [];
  }

  #grantIfMissing(serviceId: string): void {
    const service = this.options.applier.state.services.get(serviceId);
    if (service !== undefined && !this.#leases?.has(serviceId)) this.#grant(service);
  }

  /** Call when this node stops being the leader. */
  stop(): void {
    this.#leases = undefined;
    this.#queue = [];
    this.#initialServices = [];
    this.#time.stop();
    this.#cancelCheck();
    this.#cancelGrants();
  }

  onEvent({ kind, service, previous }: ServiceEvent): void {
    if (this.#leases === undefined) return;
    if (kind === "removed") {
      if (service.leaseExpired) this.#removedCount++;
      this.#leases.delete(service.serviceId);
      this.#drains.delete(service.serviceId);
    } else if (previous?.registrationId !== service.registrationId) {
      this.#drains.delete(service.serviceId);
      this.#grant(service);
    } else if (previous.leaseExpired !== service.leaseExpired) this.#onExpiryChange(service);
    else if (previous.drain !== service.drain) this.#drains.add(service, this.#time.maxElapsed());
  }

  #onExpiryChange({ serviceId, registrationId, leaseExpired }: Service): void {
    if (leaseExpired) this.#expiredCount++;
    const result = this.#leases?.setExpired(serviceId, leaseExpired, this.#time.maxElapsed());
    // If this fails, the next heartbeat proposes it again.
    if (result?.needsRenewal) this.#tryPropose({ type: "renew_lease", serviceId, registrationId });
  }

  /**
   * Call after a registration is applied. Expires the leases of the services whose address it has taken, until
   * their next heartbeat, except for `siblingIds`. Fails with `outcome_unknown`, after which a client registers again.
   */
  async suspendDisplaced(serviceId: string, siblingIds: readonly string[] = []): Promise<void> {
    const { services, pipelines } = this.options.applier.state;
    const service = services.get(serviceId);
    const neighbours = service ? services.addresses.findDisplaced(service, pipelines) : [];
    const displaced = neighbours.filter((it) => !siblingIds.includes(it.serviceId));
    if (displaced.length === 0) return;
    try {
      await Promise.all(displaced.map((older) => this.#suspend(older, serviceId)));
    } catch (error) {
      if (!(error instanceof ConveyorError)) throw error;
      const message = "an older service at this address could not be suspended; register again";
      throw new ConveyorError("outcome_unknown", message);
    }
  }

  async #suspend({ serviceId, registrationId }: Service, newerId: string): Promise<void> {
    const { propose, logger } = this.options;
    this.#grantIfMissing(serviceId);
    // `maxElapsed` falls after a slow round, and a deadline above it would look like a heartbeat.
    this.#leases?.cutShort(serviceId, this.#time.elapsed());
    await propose({ type: "expire_lease", serviceId, registrationId });
    logger.warn(SUSPENDED, { service: serviceId, newer: newerId });
  }

  /**
   * Renews leases and replicates changes that the heartbeats report. Returns undefined if this node is
   * not the leader, or stopped being it before the heartbeats were confirmed.
   */
  async heartbeat(heartbeats: readonly Heartbeat[]): Promise<HeartbeatResult[] | undefined> {
    const leases = this.#leases;
    if (leases === undefined) return undefined;
    this.#heartbeatCount += heartbeats.length;
    const [now, wall] = [this.#time.maxElapsed(), this.options.clock.wall()];
    const proposals: Promise<unknown>[] = [];
    /** For each heartbeat; undefined if it is not acknowledged. */
    const remainingTtls = heartbeats.map((heartbeat) => {
      const { serviceId, registrationId, activeRequests } = heartbeat;
      this.#grantIfMissing(serviceId);
      const lease = leases.renew(serviceId, registrationId, now, wall);
      if (!lease.isKnown) return undefined;
      this.#drains.onHeartbeat(serviceId, activeRequests);
      this.#proposeChanges(heartbeat, lease.isExpired, proposals);
      return lease.remainingTtlMs;
    });
    // If a proposal fails, the lease is still renewed: the next heartbeat reports the same changes.
    await Promise.all([this.options.confirmLeadership(), Promise.allSettled(proposals)]);
    if (leases !== this.#leases) return undefined;
    const waited = this.#time.maxElapsed() - now;
    return heartbeats.map((heartbeat, i) => this.#result(heartbeat, remainingTtls[i], waited));
  }

  #proposeChanges(
    { serviceId, registrationId, health, groups }: Heartbeat,
    isExpired: boolean,
    proposals: Promise<unknown>[],
  ): void {
    const { applier, propose } = this.options;
    if (isExpired) proposals.push(propose({ type: "renew_lease", serviceId, registrationId }));
    if (health !== undefined && this.#isHealthChange(serviceId, health)) {
      proposals.push(propose({ type: "report_health", serviceId, registrationId, health }));
    }
    for (const [groupId, generation] of groups ?? []) {
      const acknowledgement = { groupId, serviceId, registrationId, generation };
      if (!hasRevokesToAcknowledge(applier.state, acknowledgement)) continue;
      proposals.push(propose({ type: "acknowledge_revokes", ...acknowledgement }));
    }
  }

  #result(
    { serviceId, registrationId }: Heartbeat,
    remainingTtl: Millis | undefined,
    waited: Millis,
  ): HeartbeatResult {
    const service = this.options.applier.state.services.get(serviceId);
    // The service may have been replaced or removed since the heartbeat arrived.
    if (remainingTtl === undefined || service?.registrationId !== registrationId) {
      return { serviceId, acknowledged: false, remainingTtlMs: 0 };
    }
    const remainingTtlMs = Math.max(0, remainingTtl - waited);
    const pendingCommands = this.#pendingCommands(service);
    if (pendingCommands === undefined) return { serviceId, acknowledged: true, remainingTtlMs };
    return { serviceId, acknowledged: true, remainingTtlMs, pendingCommands };
  }

  #pendingCommands(service: Service): HeartbeatCommands | undefined {
    const pending = getHeartbeatCommands(this.options.applier.state, service);
    if (pending === undefined || service.drain === undefined) return pending;
    const timeout = this.#drains.notify(service.serviceId, this.#time.maxElapsed());
    const commands = pending.commands.map((command) =>
      command.type === "drain" ? { ...command, timeout } : command
    );
    return { ...pending, commands };
  }

  /** Wall-clock time; undefined if this node is not the leader. */
  lastHeartbeat({ serviceId, registrationId }: Registration): Millis | undefined {
    return this.#leases?.lastHeartbeat(serviceId, registrationId);
  }

  #isHealthChange(serviceId: string, health: ServiceHealth): boolean {
    const current = this.options.applier.state.services.get(serviceId)?.health;
    return current === undefined || !isSameHealth(current, health);
  }

  #grant(service: Service): void {
    const { serviceId, registrationId, heartbeatInterval, leaseExpired: isExpired } = service;
    const ttl = toLeaseTtl(heartbeatInterval);
    const now = this.#time.maxElapsed();
    this.#leases?.grant({ serviceId, registrationId, ttl, isExpired }, now);
    this.#drains.add(service, now);
  }

  #scheduleCheck(): void {
    this.#cancelCheck = this.options.timers.after(CHECK_INTERVAL_MS, () => this.#check());
  }

  #check(): void {
    if (this.#leases === undefined) return;
    const now = this.#time.elapsed();
    for (const action of this.#leases.takeDue(now)) this.#queue.push(action);
    for (const drain of this.#drains.takeFinished(now)) this.#queue.push(drain);
    this.#proposeQueued();
    this.#scheduleCheck();
  }

  #proposeQueued(): void {
    while (this.#pendingCount < MAX_PENDING_ACTIONS) {
      const action = this.#queue.pop();
      if (action === undefined) return;
      this.#pendingCount++;
      const { kind, serviceId, registrationId } = action;
      this.#tryPropose({ type: COMMANDS[kind], serviceId, registrationId }).finally(() => {
        this.#pendingCount--;
        if (action.kind !== "drained") this.#leases?.onProposalEnded(action);
        this.#proposeQueued();
      });
    }
  }

  async #tryPropose(command: Command): Promise<void> {
    await this.options.propose(command).catch(() => {});
  }
}
