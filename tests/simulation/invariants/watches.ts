import type { Revision } from "../../../lib/base/mod.ts";
import type { WatchItem } from "../../../lib/cluster/node/mod.ts";
import {
  filterEvent,
  matchesTypeAndLabels,
  type Service,
  type ServiceFilter,
} from "../../../lib/cluster/state/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";

type Event = Extract<WatchItem, { type: "event" }>;

/** Every watch delivers each matching event exactly once and in order. */
export class Watches implements Invariant {
  readonly name = "watches deliver each event once";
  readonly #open = new Set<WatchSession>();

  constructor(readonly world: SimulationView) {}

  /**
   * `start` is the revision to resume from, or 0 for the whole state, which must then be at least as
   * new as `floor`.
   */
  open(name: string, filter: ServiceFilter, start: Revision, floor: Revision): WatchSession {
    const fail = (problem: string) => this.world.fail(this.name, `${name}: ${problem}`);
    const session = new WatchSession(this.world, filter, start, floor, fail, () => {
      this.#open.delete(session);
    });
    this.#open.add(session);
    return session;
  }

  /** Whether all open watches have delivered all events. */
  isCaughtUp(): boolean {
    return [...this.#open].every((session) => session.isCaughtUp());
  }
}

/** Compares the items of one watch with the committed events. */
export class WatchSession {
  /** Revision of the last delivered item; undefined until the initial state is complete. */
  cursor: Revision | undefined;
  #lastInitialRevision: Revision = 0;
  #initialState: Map<string, Service> = new Map();

  constructor(
    readonly world: SimulationView,
    readonly filter: ServiceFilter,
    start: Revision,
    readonly floor: Revision,
    readonly fail: (problem: string) => void,
    readonly close: () => void,
  ) {
    if (start > 0) this.cursor = start;
  }

  onItem(item: WatchItem): void {
    this.world.coverage.count(item.type === "event" ? "watch events" : "watch bookmarks");
    if (item.type === "event") {
      if (this.cursor === undefined) this.#onInitialEvent(item);
      else this.#onEvent(item, this.cursor);
    } else if (this.cursor === undefined) this.#onInitialStateComplete(item.revision);
    else this.#onBookmark(item.revision, this.cursor);
  }

  isCaughtUp(): boolean {
    return this.cursor !== undefined && this.#nextAfter(this.cursor) === undefined;
  }

  #onInitialEvent({ kind, service, revision }: Event): void {
    const { serviceId } = service;
    const hasVersion = this.world.ledger.versions.get(serviceId)?.some((version) =>
      version.revision === revision
    );
    if (hasVersion !== true) this.fail(`${serviceId} did not change at ${revision}`);
    if (revision <= this.#lastInitialRevision) {
      this.fail(`revision ${revision} follows ${this.#lastInitialRevision}`);
    }
    this.#lastInitialRevision = revision;
    if (kind === "removed") this.#initialState.delete(serviceId);
    else this.#initialState.set(serviceId, service);
  }

  #onInitialStateComplete(revision: Revision): void {
    if (revision < this.floor) {
      this.fail(`starts at revision ${revision}, but revision ${this.floor} was already visible`);
    }
    const expected = this.world.ledger.servicesAt(revision)
      .filter((service) => matchesTypeAndLabels(this.filter, service)).map(describe).sort();
    const found = [...this.#initialState.values()].map(describe).sort();
    if (expected.join("\n") !== found.join("\n")) {
      this.fail(
        `initial state at ${revision}:\n${found.join("\n")}\nexpected:\n${expected.join("\n")}`,
      );
    }
    this.cursor = revision;
    this.#initialState = new Map();
  }

  #onEvent(item: Event, cursor: Revision): void {
    const expected = this.#nextAfter(cursor);
    const isExpected = expected?.revision === item.revision && expected.kind === item.kind &&
      describe(expected.service) === describe(item.service);
    if (!isExpected) {
      const next = expected === undefined
        ? "no event"
        : `${expected.kind} ${describe(expected.service)} at ${expected.revision}`;
      this.fail(
        `after ${cursor}: ${item.kind} ${describe(item.service)} at ${item.revision}, ` +
          `expected ${next}`,
      );
    }
    this.cursor = item.revision;
  }

  #onBookmark(revision: Revision, cursor: Revision): void {
    const missing = this.#nextAfter(cursor);
    if (missing !== undefined && missing.revision <= revision) {
      this.fail(`bookmark ${revision} without the event at ${missing.revision}`);
    }
    if (revision < cursor || revision > this.world.ledger.index) {
      this.fail(`bookmark ${revision} is not between ${cursor} and ${this.world.ledger.index}`);
    }
    this.cursor = revision;
  }

  /** The next event that this watch must deliver. */
  #nextAfter(cursor: Revision): ReturnType<typeof filterEvent> {
    const { ledger } = this.world;
    for (let i = ledger.firstEventAfter(cursor); i < ledger.events.length; i++) {
      const event = filterEvent(this.filter, ledger.events[i]!);
      if (event !== undefined) return event;
    }
    return undefined;
  }
}

function describe(service: Service): string {
  const { serviceId, registrationId, version, leaseExpired, health, modifiedRevision } = service;
  return `${serviceId} ${registrationId} ${version} ${leaseExpired ? "expired" : "current"} ` +
    `${health.status} ${health.message} @${modifiedRevision}`;
}
