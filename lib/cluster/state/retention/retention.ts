import type { Millis } from "../../../base/mod.ts";

/** The highest values of the partitions that a source has forgotten. */
export type Forgotten = { readonly offset: bigint; readonly goneAt: Millis };

export interface ReadonlyRetention {
  /** By group: for how long it has had no member and no commit. */
  readonly idleGroups: ReadonlyMap<string, Millis>;
  /** By token: for how long it has been expired. */
  readonly expiredTokens: ReadonlyMap<string, Millis>;
  /** By source. */
  readonly forgotten: ReadonlyMap<string, Forgotten>;
}

/** Each list is in code-unit order. */
export type FrozenRetention = {
  readonly idleGroups: readonly (readonly [groupId: string, ageMs: Millis])[];
  readonly expiredTokens: readonly (readonly [name: string, ageMs: Millis])[];
  readonly forgotten: readonly (readonly [sourceId: string, forgotten: Forgotten])[];
};

/** The age of unused state, and what remains of removed partitions. Empty before feature version 6. */
export class Retention implements ReadonlyRetention {
  readonly idleGroups = new Map<string, Millis>();
  readonly expiredTokens = new Map<string, Millis>();
  readonly forgotten = new Map<string, Forgotten>();

  freeze(): FrozenRetention {
    return {
      idleGroups: sortedEntries(this.idleGroups),
      expiredTokens: sortedEntries(this.expiredTokens),
      forgotten: sortedEntries(this.forgotten),
    };
  }
}

function sortedEntries<T>(map: ReadonlyMap<string, T>): [string, T][] {
  return [...map].sort(([a], [b]) => a < b ? -1 : 1);
}
