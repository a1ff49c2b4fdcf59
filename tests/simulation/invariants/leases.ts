import { type Millis, type Term, toLeaseTtl } from "../../../lib/base/mod.ts";
import type { Effect } from "../../../lib/cluster/raft/mod.ts";
import { decodeCommand, type ServiceSpec } from "../../../lib/cluster/state/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { Period } from "../isolation.ts";
import type { CommittedEntry } from "../ledger.ts";
import type { NodeProcess } from "../machine.ts";

/** An acknowledged heartbeat; the leader received it between these times. */
type Heartbeat = { readonly sentAt: Millis; readonly answeredAt: Millis };

type Lease = {
  readonly ttl: Millis;
  readonly service: ServiceSpec;
  /** Whether a service with another name has registered at its address since. */
  isDisplaced: boolean;
  /** Time of the last registration, expiry or renewal. */
  since: Millis;
  heartbeats: Heartbeat[];
};

type Proposal = { readonly at: Millis; readonly by: NodeProcess };

/** Number of heartbeat intervals until a leader notices that it has lost contact to the majority. */
const UNNOTICED_INTERVALS = 3;

/**
 * A lease expires after a TTL without heartbeats, and the service is removed after another TTL. Time
 * without a ready leader, and time in which the leader was paused or isolated, does not count. Only a
 * newer service at the same address ends a lease early.
 */
export class Leases implements Invariant {
  readonly name = "leases never expire early";
  readonly #leases = new Map<string, Lease>();
  readonly #readyAt = new Map<Term, Millis>();
  /** Commands that end leases, by log position. */
  readonly #proposals = new Map<string, Proposal>();

  constructor(readonly world: SimulationView) {}

  onEffect(process: NodeProcess, effect: Effect): void {
    if (effect.type === "status_changed" && effect.status.ready) {
      const { term } = effect.status;
      if (!this.#readyAt.has(term)) this.#readyAt.set(term, this.world.now);
    }
    if (effect.type !== "persist" || process.status.role !== "leader") return;
    for (const { index, term, kind, data } of effect.entries) {
      if (kind !== "command" || term !== process.status.term) continue;
      const { type } = decodeCommand(data).command;
      if (type !== "expire_lease" && type !== "remove_expired_service") continue;
      this.#proposals.set(`${index}/${term}`, { at: this.world.now, by: process });
    }
  }

  onCommit({ entry, command }: CommittedEntry): void {
    const { now, ledger } = this.world;
    // Outdated and repeated commands have no effect.
    if (ledger.events.at(-1)?.revision !== entry.index) return;
    switch (command?.type) {
      case "register":
        this.#displace(command.service);
        this.#leases.set(`reg-${entry.index}`, {
          service: command.service,
          isDisplaced: false,
          ttl: toLeaseTtl(command.service.heartbeatInterval),
          since: now,
          heartbeats: [],
        });
        return;
      case "expire_lease":
      case "remove_expired_service":
        this.#check(command.registrationId, command.type, entry.index, entry.term);
        return this.#restart(command.registrationId, now);
      case "renew_lease":
        return this.#restart(command.registrationId, now);
      default:
        return;
    }
  }

  #displace({ name, endpoint: { host, port } }: ServiceSpec): void {
    for (const lease of this.#leases.values()) {
      const { endpoint, name: older } = lease.service;
      lease.isDisplaced ||= endpoint.host === host && endpoint.port === port && older !== name;
    }
  }

  #restart(registrationId: string, now: Millis): void {
    const lease = this.#leases.get(registrationId);
    if (lease === undefined) return;
    lease.since = now;
    lease.heartbeats = lease.heartbeats.filter(({ answeredAt }) => answeredAt >= now);
  }

  onHeartbeatAcknowledged(registrationId: string, sentAt: Millis): void {
    this.world.coverage.count("heartbeats acknowledged");
    this.#leases.get(registrationId)?.heartbeats.push({ sentAt, answeredAt: this.world.now });
  }

  #check(registrationId: string, type: string, index: number, term: Term): void {
    this.world.coverage.count(
      type === "expire_lease" ? "leases expired" : "expired services removed",
    );
    const lease = this.#leases.get(registrationId);
    const proposal = this.#proposals.get(`${index}/${term}`);
    if (lease === undefined || proposal === undefined) return;
    if (type === "expire_lease" && lease.isDisplaced) return;
    const shortest = lease.ttl / (1 + this.world.settings.drift) - 1;
    const longestGap = this.#longestGap(lease, proposal, this.#readyAt.get(term) ?? Infinity);
    if (longestGap >= shortest) return;
    this.world.fail(
      this.name,
      `${type} of ${registrationId} at ${index}/${term}: the longest time without a heartbeat was ` +
        `${longestGap.toFixed(1)} ms, the TTL is ${lease.ttl} ms`,
    );
  }

  /** The longest time without a heartbeat that the leader can have measured. */
  #longestGap({ since, heartbeats }: Lease, { at, by }: Proposal, readyAt: Millis): Millis {
    let lastHeartbeat = Math.max(since, readyAt);
    let longest = 0;
    for (const { sentAt, answeredAt } of [...heartbeats, { sentAt: at, answeredAt: at }]) {
      const until = Math.min(answeredAt, at);
      const interruptions = this.#interruptions(by, lastHeartbeat, until);
      longest = Math.max(longest, until - lastHeartbeat - interruptions);
      lastHeartbeat = Math.max(lastHeartbeat, sentAt);
    }
    return longest;
  }

  /** Time in which the leader was paused or isolated, without the part that it may not notice. */
  #interruptions({ pauses, nodeId }: NodeProcess, from: Millis, to: Millis): Millis {
    const { settings, network } = this.world;
    const unnoticed = UNNOTICED_INTERVALS * settings.cluster.heartbeatInterval *
      (1 + 2 * settings.drift);
    const periods = merge([...pauses, ...network.isolation.periodsOf(nodeId)]);
    return periods.reduce((sum, period) => {
      const overlap = Math.min(to, period.until) - Math.max(from, period.from);
      const interruption = Math.max(0, overlap - unnoticed);
      if (interruption > 0) this.world.coverage.count("leases held through an interruption");
      return sum + interruption;
    }, 0);
  }
}

/** Sorts periods and joins those that overlap. */
function merge(periods: readonly Period[]): Period[] {
  const merged: { from: Millis; until: Millis }[] = [];
  for (const { from, until } of periods.toSorted((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last !== undefined && from <= last.until) last.until = Math.max(last.until, until);
    else merged.push({ from, until });
  }
  return merged;
}
