import { decodeMembership } from "../../lib/cluster/raft/membership_codec.ts";
import {
  type Entry,
  type HardState,
  type LogPosition,
  type Membership,
  ORIGIN,
  type RecoveredState,
  type SnapshotMeta,
} from "../../lib/cluster/raft/mod.ts";
import * as show from "./format.ts";

export type Snapshot = SnapshotMeta & { readonly state: readonly string[] };

export type Write = { hardState: HardState | undefined; entries: Entry[] };

type Batch = Write & { readonly after: (() => void)[] };

/** A disk with group commit: all writes issued during a running write form the next one. */
export class Disk {
  hardState: HardState = { term: 0, votedFor: undefined };
  base: LogPosition = ORIGIN;
  /** The entries after `base`. */
  entries: Entry[] = [];
  snapshot: Snapshot | undefined;
  #running: Batch | undefined;
  #pending: Batch = { hardState: undefined, entries: [], after: [] };

  /** `bootstrap` is the initial membership. */
  constructor(readonly bootstrap: Membership | undefined) {}

  get last(): LogPosition {
    return this.entries.at(-1) ?? this.base;
  }

  get busy(): boolean {
    return this.#running !== undefined;
  }

  write(hardState: HardState | undefined, entries: readonly Entry[]): void {
    if (hardState !== undefined) this.#pending.hardState = hardState;
    this.#pending.entries = overwrite(this.#pending.entries, entries);
  }

  /** Runs `work` once all writes issued so far are on disk. */
  afterWrites(work: () => void): void {
    if (!isEmpty(this.#pending)) this.#pending.after.push(work);
    else if (this.#running !== undefined) this.#running.after.push(work);
    else work();
  }

  /** Starts the next write and returns it; undefined if there is none or one is running. */
  start(): Write | undefined {
    if (this.#running !== undefined || isEmpty(this.#pending)) return undefined;
    this.#running = this.#pending;
    this.#pending = { hardState: undefined, entries: [], after: [] };
    return this.#running;
  }

  /** Finishes the running write. Returns the work that waited for it. */
  finishWrite(): (() => void)[] {
    const batch = this.#running;
    if (batch === undefined) throw new Error("no write is running");
    this.#running = undefined;
    if (batch.hardState !== undefined) this.hardState = batch.hardState;
    this.entries = overwrite(this.entries, batch.entries.filter((e) => e.index > this.base.index));
    return batch.after;
  }

  compact(base: LogPosition): void {
    this.entries = this.entries.filter((entry) => entry.index > base.index);
    this.base = base;
  }

  /** Replaces the log, including pending writes, by `snapshot`. */
  install(snapshot: Snapshot): void {
    this.snapshot = snapshot;
    this.base = snapshot.position;
    this.entries = [];
    this.#pending.entries = [];
    if (this.#running !== undefined) this.#running.entries = [];
  }

  /** Drops all writes that are not finished. */
  crash(): void {
    this.#running = undefined;
    this.#pending = { hardState: undefined, entries: [], after: [] };
  }

  recover(): RecoveredState {
    const applied = this.snapshot?.position.index ?? this.base.index;
    const first = this.snapshot?.membership ?? this.bootstrap;
    const later = this.entries.filter(({ kind }) => kind === "membership").map(decodeMembership)
      .filter(({ index }) => index > (first?.index ?? 0));
    return {
      hardState: this.hardState,
      base: this.base,
      termRuns: this.entries.filter((entry, i) => entry.term !== this.entries[i - 1]?.term)
        .map(({ index, term }) => ({ index, term })),
      lastIndex: this.last.index,
      applied,
      entries: this.entries.filter(({ index }) => index > applied),
      memberships: first === undefined ? later : [first, ...later],
    };
  }

  toString(): string {
    return `${show.hardState(this.hardState)} base=${show.position(this.base)} ${
      show.entries(this.entries)
    }`;
  }
}

function overwrite(old: readonly Entry[], replacement: readonly Entry[]): Entry[] {
  const first = replacement[0];
  return first === undefined
    ? [...old]
    : [...old.filter(({ index }) => index < first.index), ...replacement];
}

function isEmpty(batch: Batch): boolean {
  return batch.hardState === undefined && batch.entries.length === 0;
}
