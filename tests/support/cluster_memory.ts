// What a node lends a sink with `exactlyOnce`.

import type { ClusterMemory, SourcePartition } from "../../lib/steps/mod.ts";

/** Each partition has generation 1, and its source can go back. */
export class TestMemory implements ClusterMemory {
  readonly createdAt = 1;
  /** Each is `PARTITION to OFFSET`. */
  readonly rewinds: string[] = [];
  cluster = "c";
  finishedOffset = 0n;
  earliestOffset = 0n;
  checkpoint: string | undefined;
  key: string | undefined = "key";
  /** Ids by key. */
  otherSinks: Readonly<Record<string, string>> = {};

  clusterId(): Promise<string> {
    return Promise.resolve(this.cluster);
  }

  lastWrite(): string | undefined {
    return this.checkpoint;
  }

  noteWrite(toText: () => string): void {
    this.checkpoint = toText();
  }

  sinkKey(): string | undefined {
    return this.key;
  }

  findOtherSink(key: string): string | undefined {
    return this.otherSinks[key];
  }

  findPartition({ partition }: { readonly partition: number }): SourcePartition {
    return {
      generation: 1,
      isOwned: true,
      finishedOffset: () => this.finishedOffset,
      earliestOffset: () => this.earliestOffset,
      rewind: (offset) => Promise.resolve(void this.rewinds.push(`${partition} to ${offset}`)),
    };
  }
}
