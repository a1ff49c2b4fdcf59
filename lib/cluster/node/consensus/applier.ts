import type { LogIndex, Term } from "../../../base/mod.ts";
import type { Entry } from "../../raft/mod.ts";
import {
  type ApplyResult,
  decodeCommand,
  nextState,
  type ReplicatedState,
} from "../../state/mod.ts";

/** Called for every applied entry, in order; `result` is undefined if it contains no command. */
export type ApplyListener = (entry: Entry, result: ApplyResult | undefined) => void;

type Waiter = { readonly index: LogIndex; readonly callback: () => void };

/** Applies committed entries to the replicated state. */
export class Applier {
  #state: ReplicatedState;
  #index: LogIndex;
  #term: Term;
  readonly #listeners: ApplyListener[] = [];
  #waiters: Waiter[] = [];

  constructor(state: ReplicatedState, position: { index: LogIndex; term: Term }) {
    this.#state = state;
    this.#index = position.index;
    this.#term = position.term;
  }

  get state(): ReplicatedState {
    return this.#state;
  }

  /** The applied index, which is also the revision of the state. */
  get index(): LogIndex {
    return this.#index;
  }

  get position(): { index: LogIndex; term: Term } {
    return { index: this.#index, term: this.#term };
  }

  onApplied(listener: ApplyListener): void {
    this.#listeners.push(listener);
  }

  apply(entries: readonly Entry[]): void {
    for (const entry of entries) {
      const result = this.#applyOne(entry);
      for (const listener of this.#listeners) listener(entry, result);
    }
    this.#runWaiters();
  }

  #applyOne(entry: Entry): ApplyResult | undefined {
    this.#index = entry.index;
    this.#term = entry.term;
    if (entry.kind !== "command") return undefined;
    const result = this.#state.apply(decodeCommand(entry.data), entry.index);
    this.#state = nextState(this.#state, result);
    return result;
  }

  /** Replaces the state with that of a snapshot. */
  replace(state: ReplicatedState, position: { index: LogIndex; term: Term }): void {
    this.#state = state;
    this.#index = position.index;
    this.#term = position.term;
    this.#runWaiters();
  }

  /** Runs `callback` once `index` is applied; immediately if it already is. */
  whenApplied(index: LogIndex, callback: () => void): void {
    if (index <= this.#index) return callback();
    this.#waiters.push({ index, callback });
  }

  #runWaiters(): void {
    if (this.#waiters.length === 0) return;
    const ready = this.#waiters.filter(({ index }) => index <= this.#index);
    this.#waiters = this.#waiters.filter(({ index }) => index > this.#index);
    for (const { callback } of ready) callback();
  }
}
