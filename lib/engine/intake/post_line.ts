import { type Clock, type Millis, RECORD_LIMITS } from "../../base/mod.ts";

type Turn = {
  readonly count: number;
  readonly since: Millis;
  /** The push that waits here. Without one, the turn waits for the repeat of its post. */
  push: object | undefined;
  endsAt: Millis;
};

type Line = {
  readonly turns: Set<Turn>;
  /** The room of the pipeline at the last look, and when it has last grown. */
  room: number;
  grownAt: Millis;
  /** While the sink is down, a large post cannot get its room, and the small ones need the rest. */
  isStalled: boolean;
};

/**
 * Posts that wait for room, by source, in the order of their arrival. A post has no identity that outlasts its
 * request, so a repeat gets the turn of a post with as many records.
 */
export class PostLines {
  readonly #lines = new Map<string, Line>();
  readonly #waiting = new Map<object, { readonly sourceId: string; readonly turn: Turn }>();

  constructor(private readonly clock: Pick<Clock, "monotonic">) {}

  get isEmpty(): boolean {
    return this.#lines.size === 0;
  }

  /** Returns the part of `room` that the posts before this one leave to its `count` records. */
  roomFor(push: object, sourceId: string, count: number, room: number): number {
    const line = this.#lines.get(sourceId);
    if (line === undefined) return room;
    const now = this.clock.monotonic();
    if (room > line.room) {
      line.grownAt = now;
      line.isStalled = false;
    }
    line.room = room;
    const own = this.#waiting.get(push)?.turn ?? this.#adopt(push, sourceId, count);
    if (line.isStalled) return room;
    let left = room;
    for (const turn of line.turns) {
      if (turn === own || left <= 0) break;
      if (turn.endsAt > now) left -= turn.count;
    }
    return Math.max(0, left);
  }

  /** The post has to wait. */
  join(push: object, sourceId: string, count: number, room: number): void {
    if (this.#waiting.has(push)) return;
    const now = this.clock.monotonic();
    const line = this.#lines.get(sourceId) ??
      { turns: new Set(), room, grownAt: now, isStalled: false };
    const turn: Turn = { count, since: now, push, endsAt: Infinity };
    this.#lines.set(sourceId, line);
    line.turns.add(turn);
    this.#waiting.set(push, { sourceId, turn });
  }

  /** The post is accepted, or will not come again. */
  leave(push: object): void {
    const { sourceId = "", turn } = this.#waiting.get(push) ?? {};
    if (turn === undefined) return;
    this.#waiting.delete(push);
    this.#remove(sourceId, turn);
  }

  /** The push has ended without room. The node that has forwarded it, or its client, can repeat it. */
  keepForRepeat(push: object): void {
    const { turn } = this.#waiting.get(push) ?? {};
    if (turn === undefined) return;
    const now = this.clock.monotonic();
    const { postWaitMs, forwardedTurnMs, retriedTurnMs } = RECORD_LIMITS;
    const getsRefused = turn.count > 1 && now - turn.since >= postWaitMs - forwardedTurnMs;
    this.#waiting.delete(push);
    turn.push = undefined;
    turn.endsAt = now + (getsRefused ? retriedTurnMs : forwardedTurnMs);
  }

  /** Drops the turns whose posts have not come again. Returns whether any post has more room by that, or by a stall. */
  expire(): boolean {
    const now = this.clock.monotonic();
    let hasChanged = false;
    for (const [sourceId, line] of this.#lines) {
      const isStalled = now - line.grownAt >= RECORD_LIMITS.postTurnMs;
      hasChanged ||= isStalled && !line.isStalled;
      line.isStalled = isStalled;
      for (const turn of line.turns) {
        if (turn.endsAt > now) continue;
        this.#remove(sourceId, turn);
        hasChanged = true;
      }
    }
    return hasChanged;
  }

  #adopt(push: object, sourceId: string, count: number): Turn | undefined {
    const turns = this.#lines.get(sourceId)?.turns.values();
    const turn = turns?.find((it) => it.push === undefined && it.count === count);
    if (turn === undefined) return undefined;
    turn.push = push;
    turn.endsAt = Infinity;
    this.#waiting.set(push, { sourceId, turn });
    return turn;
  }

  #remove(sourceId: string, turn: Turn): void {
    const turns = this.#lines.get(sourceId)?.turns;
    turns?.delete(turn);
    if (turns?.size === 0) this.#lines.delete(sourceId);
  }
}
