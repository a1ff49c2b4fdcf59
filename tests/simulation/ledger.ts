import type { LogIndex, Millis, Revision, Term } from "../../lib/base/mod.ts";
import {
  decodeMembership,
  encodeMembership,
  type Entry,
  type LogPosition,
  type Member,
  type Membership,
  ORIGIN,
} from "../../lib/cluster/raft/mod.ts";
import {
  type Command,
  decodeCommand,
  fingerprint,
  ReplicatedState,
  type Service,
  type ServiceEvent,
} from "../../lib/cluster/state/mod.ts";
import type { NodeProcess } from "./machine.ts";

/** The log of a process as its core knows it, including entries that are not on disk yet. */
export class ShadowLog {
  base: LogPosition;
  readonly #entries: Entry[];
  /** Index of the last entry that the process has applied. */
  applied: LogIndex;
  /** The same without snapshots from the leader. */
  appliedFromLog: LogIndex;

  constructor(base: LogPosition, entries: readonly Entry[], applied: LogIndex) {
    this.base = base;
    this.#entries = [...entries];
    this.applied = applied;
    this.appliedFromLog = applied;
  }

  get lastIndex(): LogIndex {
    return this.base.index + this.#entries.length;
  }

  termAt(index: LogIndex): Term | undefined {
    return index === this.base.index ? this.base.term : this.at(index)?.term;
  }

  at(index: LogIndex): Entry | undefined {
    return this.#entries[index - this.base.index - 1];
  }

  /** Memberships in the entries after `index`. */
  membershipsAfter(index: LogIndex): Membership[] {
    return this.#entries.slice(Math.max(0, index - this.base.index))
      .filter(({ kind }) => kind === "membership").map(decodeMembership);
  }

  write(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    this.#entries.length = first.index - this.base.index - 1;
    for (const entry of entries) this.#entries.push(entry);
  }

  compact(base: LogPosition): void {
    if (base.index <= this.base.index) return;
    this.#entries.splice(0, base.index - this.base.index);
    this.base = base;
  }

  reset(base: LogPosition): void {
    this.#entries.length = 0;
    this.base = base;
    this.applied = base.index;
  }
}

export type CommittedEntry = {
  readonly entry: Entry;
  /** Undefined for entries without a command. */
  readonly command: Command | undefined;
  /** Term of the first process that applied it; it was committed in this term or an earlier one. */
  readonly committedBy: Term;
  readonly at: Millis;
};

export type RestoredStart = { readonly state: ReplicatedState; readonly membership: Membership };

type Version = { readonly revision: Revision; readonly service: Service | undefined };

/**
 * The reference for invariants: the sequence of committed entries and the state that results from
 * applying each of them once.
 */
export class Ledger {
  readonly #committed: CommittedEntry[] = [];
  /** Index of the first entry. */
  readonly firstIndex: LogIndex;
  readonly reference: ReplicatedState;
  readonly events: ServiceEvent[] = [];
  /** Every version of every service, oldest first. */
  readonly versions = new Map<string, Version[]>();
  /** Digests of the state by revision. */
  readonly #fingerprints = new Map<Revision, string>();
  readonly #shadows = new WeakMap<NodeProcess, ShadowLog>();
  readonly #revisions: Revision[] = [];
  /** Oldest first. */
  readonly #memberships: Membership[] = [];

  /** A restored cluster starts with a state, at the index of its membership. */
  constructor(restored?: RestoredStart) {
    this.reference = restored?.state ?? new ReplicatedState();
    this.firstIndex = restored?.membership.index ?? 1;
    if (restored === undefined) return;
    const data = encodeMembership(restored.membership);
    this.commit({ index: this.firstIndex, term: 1, kind: "membership", data }, 1, 0);
    for (const service of this.reference.services.values()) {
      this.versions.set(service.serviceId, [{ revision: service.modifiedRevision, service }]);
    }
  }

  /** The newest committed members; none before the cluster is formed. */
  get members(): readonly Member[] {
    return this.#memberships.at(-1)?.members ?? [];
  }

  /** Index of the newest committed entry. */
  get index(): LogIndex {
    return this.firstIndex - 1 + this.#committed.length;
  }

  at(index: LogIndex): CommittedEntry | undefined {
    return this.#committed[index - this.firstIndex];
  }

  /** Appends the next committed entry. */
  commit(entry: Entry, committedBy: Term, at: Millis): CommittedEntry {
    const stamped = entry.kind === "command" ? decodeCommand(entry.data) : undefined;
    const committed = { entry, command: stamped?.command, committedBy, at };
    this.#committed.push(committed);
    if (entry.kind === "membership") this.#memberships.push(decodeMembership(entry));
    if (stamped !== undefined) {
      const { event } = this.reference.apply(stamped, entry.index);
      if (event !== undefined) this.#addEvent(event);
    }
    return committed;
  }

  /** The members at a committed entry. */
  membershipAt(index: LogIndex): Membership | undefined {
    return this.#memberships.findLast((membership) => membership.index <= index);
  }

  #addEvent(event: ServiceEvent): void {
    this.events.push(event);
    this.#revisions.push(event.revision);
    const { serviceId } = event.service;
    const version = {
      revision: event.revision,
      service: event.kind === "removed" ? undefined : event.service,
    };
    const versions = this.versions.get(serviceId);
    if (versions === undefined) this.versions.set(serviceId, [version]);
    else versions.push(version);
  }

  /** Position in `events` of the first event after `revision`. */
  firstEventAfter(revision: Revision): number {
    let [low, high] = [0, this.#revisions.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#revisions[middle]! <= revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The services as they were at `revision`. */
  servicesAt(revision: Revision): Service[] {
    const services: Service[] = [];
    for (const versions of this.versions.values()) {
      const newest = versions.findLast((version) => version.revision <= revision);
      if (newest?.service !== undefined) services.push(newest.service);
    }
    return services;
  }

  /** Digest of the reference state; undefined for past revisions whose digest was not computed. */
  fingerprintAt(revision: Revision): string | undefined {
    if (revision === this.index && !this.#fingerprints.has(revision)) {
      this.#fingerprints.set(revision, fingerprint(this.reference));
    }
    return this.#fingerprints.get(revision);
  }

  /** Called when a process reads its log from disk. */
  onRecover(process: NodeProcess, log: ShadowLog): void {
    this.#shadows.set(process, log);
  }

  shadow(process: NodeProcess): ShadowLog {
    return this.#shadows.get(process) ?? new ShadowLog(ORIGIN, [], 0);
  }
}
