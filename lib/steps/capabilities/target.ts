import type { Message } from "../../base/mod.ts";
import type { Shape } from "../../model/record/mod.ts";
import type { TargetRules } from "../options/value_rule.ts";
import type { Config } from "../options/written.ts";

/** The sink describes its target: the file, table, topic or URL that it writes to. */
export type Target = {
  traits: {
    /** The values that a `${…}` in the target's name accepts; by default any. */
    readonly rules?: TargetRules;
    /** Names the target that the sink replaces at the end of a job, for messages; undefined if it replaces none. */
    readonly replaced?: (config: Config) => string | undefined;
    /** Whether the sink refuses a target that has data. */
    readonly mustBeEmpty?: (config: Config) => boolean;
    /** Returns true if the sink writes each change with its operation and order, and false if it writes plain rows. */
    readonly logsChanges?: (config: Config) => boolean | undefined;
    /** Whether the target is standard output. A job then prints its own result to standard error. */
    readonly isStandardOutput?: boolean;
  };
  methods: Partial<Pick<JobSink, "expect">>;
};

/** A sink as a job uses it, apart from delivery. */
export interface JobSink {
  /** Prepares the targets of these tables, or the fixed target if the list is empty. Fails as `call` does. */
  expect(tables: readonly InputTable[], signal: AbortSignal): Promise<void>;
  close(): Promise<void>;
}

/** A table, query, file or sheet that a job reads whole. */
export type InputTable = {
  /** The metadata that all records of the table have, such as `table`. */
  readonly metadata: ReadonlyMap<string, string>;
  readonly shape: Shape;
  /** Maps a field to a message that says why its strings can be read in two ways, and which option decides. */
  readonly ambiguities?: ReadonlyMap<string, Message>;
  /** Whether the table has passed a transform, which can add fields that the shape lacks. */
  readonly isTransformed?: boolean;
};

/** What a sink writes when the job has ended. */
export interface JobOutput {
  /** The files or objects whose records count as delivered, but are lost without `commit`. */
  readonly unwrittenTargets?: readonly string[];
  /** Does all that can take long or fail, without changing the old output. */
  prepare(): Promise<void>;
  commit(): Promise<void>;
  /** Removes what was not committed. */
  close(): Promise<void>;
}
