import { LOAD_LIMITS, type Millis, type NodeId } from "../../../base/mod.ts";
import type { PlannedPartition } from "./shares.ts";

type Entry = {
  readonly owner: NodeId | undefined;
  readonly load: number;
  /** Until then, the load on the last owner counts. */
  readonly carriedUntil: Millis;
};

type LoadMove = { readonly from: NodeId; readonly at: Millis };

/** What the leader remembers across moves, since reports lag behind them. Partitions are named by their keys. */
export class LoadMemory {
  /** Without idle partitions. */
  readonly #entries = new Map<string, Entry>();
  readonly #moves = new Map<string, LoadMove>();
  /** The load that has arrived at a node or left it, until its reports show that. */
  readonly #shifts = new Map<NodeId, { readonly load: number; readonly until: Millis }>();

  /** Returns the load that counts for the partition. */
  observe(now: Millis, key: string, owner: NodeId | undefined, reported: number): number {
    const known = this.#entries.get(key);
    let carriedUntil = known?.carriedUntil ?? now;
    if (known !== undefined && known.owner !== owner) {
      carriedUntil = now + LOAD_LIMITS.windowMs + LOAD_LIMITS.sampleMs;
      for (const id of [known.owner, owner]) {
        if (id === undefined) continue;
        this.#shifts.set(id, { load: this.#shiftOf(now, id) + known.load, until: carriedUntil });
      }
    }
    const load = now < carriedUntil ? Math.max(reported, known?.load ?? 0) : reported;
    if (load > 0) this.#entries.set(key, { owner, load, carriedUntil });
    else this.#entries.delete(key);
    return load;
  }

  isMeasured(now: Millis, id: NodeId): boolean {
    return this.#shiftOf(now, id) < LOAD_LIMITS.gain;
  }

  onMoveForLoad(now: Millis, key: string, from: NodeId): void {
    this.#moves.set(key, { from, at: now });
  }

  findLeft(now: Millis, key: string): PlannedPartition["left"] {
    const move = this.#moves.get(key);
    return move && { nodeId: move.from, isRecent: now - move.at < LOAD_LIMITS.noReturnMs };
  }

  /** Forgets all other partitions and nodes. */
  keepOnly(keys: ReadonlySet<string>, nodes: ReadonlySet<NodeId>): void {
    for (const key of this.#entries.keys()) if (!keys.has(key)) this.#entries.delete(key);
    for (const id of this.#shifts.keys()) if (!nodes.has(id)) this.#shifts.delete(id);
    for (const [key, { from }] of this.#moves) {
      if (!keys.has(key) || !nodes.has(from)) this.#moves.delete(key);
    }
  }

  #shiftOf(now: Millis, id: NodeId): number {
    const shift = this.#shifts.get(id);
    return shift !== undefined && now < shift.until ? shift.load : 0;
  }
}
