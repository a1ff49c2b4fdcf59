import type { ConveyorError, Revision } from "../../../lib/base/mod.ts";
import type { ServiceFilter } from "../../../lib/cluster/state/mod.ts";
import type { WatchSession } from "../invariants/watches.ts";
import type { NodeProcess } from "../machine.ts";
import type { World } from "../world.ts";
import { Client } from "./client.ts";

const FILTERS: readonly ServiceFilter[] = [
  { labels: new Map(), includeUnhealthy: true },
  { type: "sink", labels: new Map(), includeUnhealthy: true },
  { labels: new Map([["zone", "east"]]), includeUnhealthy: false },
];

/** Watches services through changing nodes, and resumes from the last revision. */
export class WatchClient extends Client {
  readonly #filter: ServiceFilter;
  /** Revision to resume from; 0 to start with the whole state. */
  #startRevision: Revision = 0;

  constructor(world: World, number: number) {
    super(world, number, "watch client");
    this.#filter = FILTERS[number % FILTERS.length]!;
  }

  /** An open watch does not keep the workload from becoming idle. */
  override get isBusy(): boolean {
    return false;
  }

  protected override get meanPause(): number {
    return 200;
  }

  protected async runOnce(): Promise<void> {
    const process = this.pickProcess();
    if (process === undefined) return;
    const start = this.#startRevision;
    const stale = this.random.chance(0.5);
    const floor = stale ? 0 : this.world.linearizableReads.floor;
    const name = `watch ${this.number} of ${process.name} from ${start}`;
    const session = this.world.watches.open(name, this.#filter, start, floor);
    this.world.coverage.count(start === 0 ? "watches started" : "watches resumed");
    await this.#watch(process, session, start, stale ? "stale" : "linearizable");
    session.close();
    // The cursor is undefined if the initial state was incomplete.
    this.#startRevision = session.cursor ?? 0;
  }

  #watch(
    process: NodeProcess,
    session: WatchSession,
    startRevision: Revision,
    consistency: "stale" | "linearizable",
  ): Promise<void> {
    return new Promise((resolve) => {
      let isOpen = true;
      let cancel = () => {};
      const finish = () => {
        isOpen = false;
        resolve();
      };
      process.run(() => {
        const filter = this.#filter;
        const listener = {
          next: (item: Parameters<WatchSession["onItem"]>[0]) => {
            if (isOpen && process.isAlive) session.onItem(item);
          },
          end: (error: Error) => {
            if (!isOpen || !process.isAlive) return;
            this.#onError(session, error as ConveyorError);
            finish();
          },
        };
        const request = { filter, startRevision, sendBookmarks: true, consistency };
        cancel = process.node!.controlPlane.watchServices(request, listener);
      });
      this.#leaveLater(process, () => isOpen, () => {
        process.run(cancel);
        finish();
      });
    });
  }

  /** Calls `leave` after a random time, or when the process has crashed. */
  #leaveLater(process: NodeProcess, isOpen: () => boolean, leave: () => void): void {
    const until = this.world.now + this.random.exponential(4_000);
    const check = () => {
      if (!isOpen()) return;
      const isOver = this.world.now >= until && !this.isStopped;
      if (isOver || !process.isAlive) leave();
      else this.world.time.after(250, check);
    };
    check();
  }

  #onError(session: WatchSession, { code, message }: ConveyorError): void {
    this.world.trace.note(`watch ${this.number} ends: ${code} ${message}`);
    if (code === "out_of_range") {
      this.world.coverage.count("watches past the history");
      session.cursor = undefined;
      return;
    }
    if (code === "unavailable" || code === "cancelled") return;
    this.world.fail("watches fail with expected errors only", `${code}: ${message}`);
  }
}
