import type { Millis } from "../../base/mod.ts";
import type { Config } from "../options/written.ts";

/** The step reads or writes files. */
export type Files = {
  traits: {
    /** Whether the files exist on one machine only. In a cluster, the pipeline must then name its node. */
    readonly isLocal?: boolean;
    /** Returns the paths or patterns that the step reads. A source's path is part of its delivery ids. */
    readonly inputPaths?: (config: Config) => readonly string[];
    /** Returns the path that a sink writes, with a sample value for each `${…}`. */
    readonly outputPath?: (config: Config) => string | undefined;
  };
};

/** The source has a partition for each file that it finds. The engine forgets a partition whose file is gone. */
export type ForgetsPartitions = {
  methods: {
    /** Returns the finished partitions whose input is certainly gone, not merely out of reach. */
    findGone(positions: ReadonlyMap<number, Uint8Array>): Promise<ReadonlySet<number>>;
  };
  context: {
    /** Returns the time by which the forgotten inputs were gone; undefined if none was forgotten. */
    readonly forgottenUpToMs?: () => Millis | undefined;
  };
};
