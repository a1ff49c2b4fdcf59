import type { GroupState } from "./group_state.ts";
import { isBefore } from "./position.ts";

/** The least number of entries that a group has read. A source keeps it while Redis restarts and loses its own count. */
export class ReadCount {
  #known: { readonly lastId: string; readonly count: number } | undefined;

  /** `ids` were read after `state`. */
  noteRead({ deliveredId, readCount }: GroupState, ids: readonly string[]): void {
    this.#known = readCount === undefined
      ? undefined
      : { lastId: ids.at(-1) ?? deliveredId, count: readCount + ids.length };
  }

  /** Counts the pending entries of a read whose reply was lost. */
  notePending(ids: readonly string[]): void {
    for (const id of ids) {
      if (this.#known === undefined || !isBefore(this.#known.lastId, id)) continue;
      this.#known = { lastId: id, count: this.#known.count + 1 };
    }
  }

  /** The count holds only while the group is where this source left it. */
  correct(state: GroupState): GroupState {
    if (this.#known?.lastId !== state.deliveredId) return state;
    const { count } = this.#known;
    const isLost = (state.readCount ?? 0) < count && count <= state.addedCount;
    return isLost ? { ...state, readCount: count } : state;
  }
}
