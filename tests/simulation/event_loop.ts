import type { Millis } from "../../lib/base/mod.ts";
import { settled } from "../support/virtual_time.ts";
import type { World } from "./world.ts";

/** Runs events until `condition` holds; returns false after `within`. */
export type RunUntil = (condition: () => boolean, within: Millis) => Promise<boolean>;

const MAX_EVENTS_AT_ONCE = 10_000;

/** Runs the events of a simulation one after the other, each with all promises that it resolves. */
export class EventLoop {
  readonly #world: World;
  #events: number;
  #eventsNow = 0;
  #lastNow: Millis = 0;

  constructor(world: World, eventCount = 0) {
    this.#events = eventCount;
    this.#world = world;
  }

  /** Number of events so far. */
  get eventCount(): number {
    return this.#events;
  }

  /** Runs `work`. Unhandled rejections, which would end a real process, are violations. */
  async catchUnhandled<T>(work: () => Promise<T>): Promise<T> {
    const onUnhandled = (event: PromiseRejectionEvent) => {
      event.preventDefault();
      this.#onUncaught(event.reason);
    };
    globalThis.addEventListener("unhandledrejection", onUnhandled);
    try {
      return await work();
    } finally {
      globalThis.removeEventListener("unhandledrejection", onUnhandled);
    }
  }

  /** Runs events until `condition` holds. Returns false after `within`, or after a violation. */
  async runUntil(condition: () => boolean, within: Millis): Promise<boolean> {
    const world = this.#world;
    const end = world.now + within;
    while (world.violation === undefined) {
      if (condition()) return true;
      if ((world.time.next ?? Infinity) > end) return false;
      if (!this.#step()) world.fail("virtual time advances", "no timer is scheduled");
      this.#watchTime();
      await settled();
      world.onEventDone();
    }
    return false;
  }

  async runEvents(count: number): Promise<void> {
    const end = this.#events + count;
    await this.runUntil(() => this.#events >= end, Infinity);
  }

  #step(): boolean {
    this.#events++;
    try {
      return this.#world.time.runNext();
    } catch (error) {
      this.#onUncaught(error);
      return true;
    }
  }

  /** Detects endless loops of immediate timers. */
  #watchTime(): void {
    const { now } = this.#world;
    this.#eventsNow = now === this.#lastNow ? this.#eventsNow + 1 : 0;
    this.#lastNow = now;
    if (this.#eventsNow < MAX_EVENTS_AT_ONCE) return;
    this.#world.fail("virtual time advances", `${MAX_EVENTS_AT_ONCE} events at the same time`);
  }

  #onUncaught(reason: unknown): void {
    const message = reason instanceof Error ? reason.stack ?? reason.message : String(reason);
    this.#world.fail("no error is unhandled", message);
  }
}
