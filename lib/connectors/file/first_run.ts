import type { Millis } from "../../base/mod.ts";
import { type FileInfo, readState } from "../../formats/files/open_file.ts";
import type { PartitionRead, SourceContext } from "../../steps/step.ts";
import { encodeOrigin, followedAt } from "./file_position.ts";
import { partitionOf } from "./path_partitions.ts";

/** A partition without a file. Its position says that a pattern has run, also while no file has one. */
export const MARKER_PARTITION: number = partitionOf("");

/** When a source first ran, and which files it has found then. */
export class FirstRun {
  readonly startedMs: Millis;
  readonly #isNow: boolean;
  #existing: Map<string, FileInfo> | undefined;

  constructor(private readonly skipsExisting: boolean, { positions, clock }: SourceContext) {
    const stored = [...positions?.().values() ?? []];
    this.#isNow = stored.length === 0;
    this.startedMs = stored.reduce((ms, it) => Math.min(ms, followedAt(it) ?? ms), clock.wall());
  }

  /** Only the first listing counts. */
  async onListed(names: readonly string[]): Promise<void> {
    if (this.#existing !== undefined) return;
    const existing = new Map<string, FileInfo>();
    for (const name of this.skipsExisting && this.#isNow ? names : []) {
      const info = await readState(name).catch(() => undefined);
      if (info !== undefined) existing.set(name, info);
    }
    this.#existing ??= existing;
  }

  /** The file as far as `since: latest` skips it. */
  findExisting(name: string): FileInfo | undefined {
    return this.#existing?.get(name);
  }

  /** Stores that the source has run, unless the partition has a position. */
  mark({ from, progress }: PartitionRead): void {
    if (from === undefined) progress?.mark(encodeOrigin({ inode: -1, modifiedMs: this.startedMs }));
  }
}
