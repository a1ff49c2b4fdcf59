import {
  type Cancel,
  ConveyorError,
  type Revision,
  type Timers,
  WATCH_LIMITS,
} from "../../../base/mod.ts";
import {
  type EventHistory,
  filterEvent,
  matchesTypeAndLabels,
  type Service,
  type ServiceEvent,
  type ServiceFilter,
  SortedRecords,
} from "../../state/mod.ts";
import type { WatchFlow, WatchListener } from "../api.ts";
import type { ChangeHistory } from "./change_history.ts";
import type { QuorumMonitor } from "./quorum_monitor.ts";

/** Budget of one event-loop turn, and what work costs of it. Roughly microseconds. */
const TURN_BUDGET = 2_000;
const COST = {
  /** Serving a watcher: one write to its stream. */
  watcher: 10,
  /** Sending a service of the initial state, which has to be encoded. */
  service: 10,
  /** Skipping a service that does not match. */
  mismatch: 0.3,
  /** Sending an event, which is encoded once for all watchers. */
  event: 1,
} as const;

type WatchOptions = {
  readonly filter: ServiceFilter;
  readonly sendBookmarks: boolean;
  readonly listener: WatchListener;
  /** With it, a bookmark waits until this node is known to be up to date. */
  readonly quorum?: Pick<QuorumMonitor, "whenConfirmed"> | undefined;
};

type Watcher = WatchOptions & {
  /** The rest of the initial state; undefined when all of it is sent. */
  initialState: Iterator<Service> | undefined;
  /** All events up to this revision are sent. Valid once the initial state is sent. */
  cursor: Revision;
  phase: "catching_up" | "live" | "ended";
  /** Send a bookmark as soon as the watcher is live. */
  isBookmarkDue: boolean;
  cancelTimer: Cancel;
};

/**
 * Sends service events to watchers. A watcher first gets its initial state, then the events since
 * then from a limited history. Watchers that are not up to date take turns; each gets everything it
 * lacks at once, so that under load more events share a write. A watcher with a full buffer is paused, and
 * costs nothing but its place in the history.
 */
export class WatchHub {
  readonly #watchers = new Set<Watcher>();
  /** Watchers in phase `catching_up`, in the order of their turns. */
  #queue: Watcher[] = [];
  /** Watchers in phase `live`. */
  readonly #live = new Set<Watcher>();
  /** Watchers with a full buffer, oldest first, and the `pushedBytes` of the history at which each ends. */
  readonly #paused = new Map<Watcher, number>();
  /** Watchers that have not been live since their initial state or a pause. The history grows for them. */
  readonly #lagging = new Set<Watcher>();
  /** No lagging watcher has a lower cursor. */
  #neededAfter: Revision = Infinity;
  #isTurnScheduled = false;
  readonly #services = new SortedRecords<Service, ChangeOrder>((service) => service, isEarlier);

  /**
   * `services` is the state at `revision`, in code-unit order of the ids. `history` leads up to that
   * revision.
   */
  constructor(
    private readonly timers: Timers,
    private readonly history: ChangeHistory<ServiceEvent>,
    private revision: Revision,
    services: readonly Service[],
  ) {
    this.#services.load(sortByChange(services));
  }

  /** The number of watches. */
  get size(): number {
    return this.#watchers.size;
  }

  /** Call after each applied entry, with its event if it has one. */
  advance(revision: Revision, event: ServiceEvent | undefined): void {
    this.revision = revision;
    if (event === undefined) return;
    if (this.#lagging.size === 0) this.#neededAfter = Infinity;
    this.history.push(event, this.#neededAfter);
    this.#endTooFarBehind();
    const { kind, service, previous } = event;
    if (previous !== undefined) this.#services.remove(previous);
    if (kind !== "removed") this.#services.put(service);
    this.#wakeLive();
  }

  recentEvents(): EventHistory {
    return this.history.newest();
  }

  /**
   * Replaces the state with that of a snapshot. Watches continue if the snapshot's history reaches
   * back far enough for them.
   */
  replaceState(
    revision: Revision,
    services: readonly Service[],
    { afterRevision, events }: EventHistory,
  ): void {
    const previousRevision = this.revision;
    this.revision = revision;
    this.history.reset(afterRevision, events);
    this.#services.load(sortByChange(services));
    const { startRevision } = this.history;
    for (const watcher of [...this.#watchers]) {
      if (watcher.phase === "live") watcher.cursor = Math.max(watcher.cursor, previousRevision);
      if (watcher.cursor < startRevision) this.#end(watcher, tooOld(startRevision));
    }
    this.#wakeLive();
  }

  #wakeLive(): void {
    for (const watcher of this.#live) {
      watcher.phase = "catching_up";
      this.#enqueue(watcher);
    }
    this.#live.clear();
  }

  /** Sends the matching services in order of their last change, then events. */
  watchFromState(options: WatchOptions): Cancel {
    const watcher = this.#add(options, this.#services.iterateSnapshot(), this.revision);
    this.#setLagging(watcher);
    return () => this.#remove(watcher);
  }

  /**
   * Sends the events after `revision`. Throws ConveyorError `out_of_range` if it is too old,
   * `invalid_argument` if it is in the future.
   */
  watchFromRevision(revision: Revision, options: WatchOptions): Cancel {
    if (revision > this.revision) {
      const message = `start_revision: ${revision} is after the current revision ${this.revision}`;
      throw new ConveyorError("invalid_argument", message);
    }
    const { startRevision } = this.history;
    if (revision < startRevision) throw tooOld(startRevision);
    const watcher = this.#add(options, undefined, revision);
    return () => this.#remove(watcher);
  }

  #add(
    { filter, sendBookmarks, listener, quorum }: WatchOptions,
    initialState: Iterator<Service> | undefined,
    startRevision: Revision,
  ): Watcher {
    const watcher: Watcher = {
      filter,
      sendBookmarks,
      listener,
      quorum,
      initialState,
      cursor: startRevision,
      phase: "catching_up",
      isBookmarkDue: sendBookmarks,
      cancelTimer: () => {},
    };
    this.#watchers.add(watcher);
    this.#enqueue(watcher);
    return watcher;
  }

  #enqueue(watcher: Watcher): void {
    this.#queue.push(watcher);
    if (this.#isTurnScheduled) return;
    this.#isTurnScheduled = true;
    // Later, so that the caller can cancel the watch from the first call of `next`.
    queueMicrotask(() => this.#runTurn());
  }

  #remove(watcher: Watcher): void {
    this.#watchers.delete(watcher);
    this.#live.delete(watcher);
    this.#paused.delete(watcher);
    this.#lagging.delete(watcher);
    watcher.phase = "ended";
    watcher.cancelTimer();
  }

  #end(watcher: Watcher, error: ConveyorError): void {
    if (watcher.phase === "ended") return;
    this.#remove(watcher);
    watcher.listener.end(error);
  }

  /** Serves queued watchers until the budget is used up; the others get a later turn. */
  #runTurn(): void {
    let budget = TURN_BUDGET;
    let served = 0;
    for (; served < this.#queue.length && budget > 0; served++) {
      const watcher = this.#queue[served]!;
      if (watcher.phase === "ended") continue;
      budget -= COST.watcher + this.#catchUp(watcher, budget);
      if (watcher.phase !== "catching_up") continue;
      const { flow } = watcher.listener;
      if (flow?.buffer.isFull) this.#pause(watcher, flow);
      else this.#queue.push(watcher);
    }
    this.#queue = this.#queue.slice(served);
    this.#isTurnScheduled = this.#queue.length > 0;
    if (this.#isTurnScheduled) this.timers.after(0, () => this.#runTurn());
  }

  #setLagging(watcher: Watcher): void {
    this.#lagging.add(watcher);
    this.#neededAfter = Math.min(this.#neededAfter, watcher.cursor);
  }

  #pause(watcher: Watcher, { buffer, maxUnreadBytes }: WatchFlow): void {
    this.#setLagging(watcher);
    this.#paused.set(watcher, this.history.pushedBytes + maxUnreadBytes);
    buffer.onRoom(() => {
      if (this.#paused.delete(watcher)) this.#enqueue(watcher);
    });
  }

  /** Looks only at the oldest pauses, so that a change costs the same with any number of them. */
  #endTooFarBehind(): void {
    const { startRevision, pushedBytes } = this.history;
    for (const [watcher, endBytes] of this.#paused) {
      if (watcher.cursor >= startRevision && pushedBytes <= endBytes) return;
      this.#endBehind(watcher);
    }
  }

  #endBehind(watcher: Watcher): void {
    const { flow } = watcher.listener;
    if (flow === undefined) return this.#end(watcher, tooOld(this.history.startRevision));
    this.#remove(watcher);
    flow.onTooFarBehind();
  }

  /** Sends what the watcher lacks, within `budget` and its buffer. Returns the cost. */
  #catchUp(watcher: Watcher, budget: number): number {
    if (watcher.cursor < this.history.startRevision) {
      this.#endBehind(watcher);
      return 0;
    }
    let cost = this.#sendInitialState(watcher, budget);
    const maxEvents = Math.ceil((budget - cost) / COST.event);
    if (maxEvents <= 0 || watcher.initialState !== undefined) return cost;
    const events = this.history.after(watcher.cursor, maxEvents) ?? [];
    for (const event of events) {
      if (!canReceive(watcher)) return cost;
      this.#sendEvent(watcher, event);
      cost += COST.event;
    }
    if (events.length < maxEvents) this.#setLive(watcher);
    return cost;
  }

  /** Sends the initial state, within `budget`. Returns the cost. */
  #sendInitialState(watcher: Watcher, budget: number): number {
    const { initialState, listener, filter } = watcher;
    let cost = 0;
    while (initialState !== undefined && cost < budget && canReceive(watcher)) {
      const { done, value: service } = initialState.next();
      if (done) {
        watcher.initialState = undefined;
        break;
      }
      if (!matchesTypeAndLabels(filter, service)) {
        cost += COST.mismatch;
        continue;
      }
      cost += COST.service;
      const revision = service.modifiedRevision;
      listener.next({ type: "event", kind: "added", service, revision });
    }
    return cost;
  }

  #setLive(watcher: Watcher): void {
    if (watcher.phase === "ended") return;
    watcher.phase = "live";
    this.#live.add(watcher);
    this.#lagging.delete(watcher);
    if (watcher.isBookmarkDue) this.#sendBookmark(watcher);
  }

  #sendBookmark(watcher: Watcher): void {
    watcher.isBookmarkDue = false;
    const sendNext = () => {
      if (watcher.phase === "live") this.#sendBookmark(watcher);
      else watcher.isBookmarkDue = true;
    };
    watcher.cancelTimer = this.timers.after(WATCH_LIMITS.bookmarkIntervalMs, () => {
      if (watcher.quorum === undefined) sendNext();
      else watcher.cancelTimer = watcher.quorum.whenConfirmed(sendNext);
    });
    watcher.listener.next({ type: "bookmark", revision: this.revision });
  }

  #sendEvent(watcher: Watcher, event: ServiceEvent): void {
    watcher.cursor = event.revision;
    const watched = filterEvent(watcher.filter, event);
    if (watched !== undefined) watcher.listener.next({ type: "event", ...watched });
  }
}

function canReceive({ phase, listener }: Watcher): boolean {
  return phase !== "ended" && listener.flow?.buffer.isFull !== true;
}

type ChangeOrder = Pick<Service, "modifiedRevision" | "serviceId">;

/**
 * Sorts services by their last change; `services` must be in order of their ids. Sorting numbers is
 * several times faster than sorting objects, so revision and position are combined into one number.
 */
export function sortByChange(services: readonly Service[]): Service[] {
  const { length } = services;
  const keys = new Float64Array(length);
  for (let i = 0; i < length; i++) keys[i] = services[i]!.modifiedRevision * length + i;
  keys.sort();
  const isExact = length === 0 || keys[length - 1]! <= Number.MAX_SAFE_INTEGER;
  if (!isExact) return [...services].sort((a, b) => isEarlier(a, b) ? -1 : 1);
  return Array.from(keys, (key) => services[key % length]!);
}

/** The id only matters in artificial snapshots: a command changes at most one service. */
function isEarlier(a: ChangeOrder, b: ChangeOrder): boolean {
  if (a.modifiedRevision !== b.modifiedRevision) return a.modifiedRevision < b.modifiedRevision;
  return a.serviceId < b.serviceId;
}

function tooOld(oldestUsable: Revision): ConveyorError {
  return new ConveyorError(
    "out_of_range",
    `start_revision is too old; the oldest usable start_revision is ${oldestUsable}; list again`,
  );
}
