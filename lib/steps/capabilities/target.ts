import type { TargetRules } from "../options/value_rule.ts";
import type { Config } from "../options/written.ts";
import type { DeclaredTables } from "../plan/facts.ts";
import type { LoadPlan, TablePlan } from "../plan/plan.ts";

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
  methods: Partial<Pick<JobSink, "plan" | "expect" | "measure" | "countRuns">>;
};

export type RunCountRequest = {
  /** A target of the plan. */
  readonly name: string;
  /** Counts with different ids cannot be compared. */
  readonly id: string;
  /** Whether the sink adds 1 to the count. */
  readonly isRaised: boolean;
};

/** A sink as a job uses it, apart from delivery. */
export interface JobSink {
  /** Looks at the targets, and writes nothing. Fails as `call` does. */
  plan(input: DeclaredTables, signal: AbortSignal): Promise<LoadPlan>;
  /** Prepares the targets of a plan, and a fixed target in any case. Fails as `call` does. */
  expect(tables: readonly TablePlan[], signal: AbortSignal): Promise<void>;
  /** Returns the rows of a table, or the bytes of files; undefined if the sink cannot tell. Fails as `call` does. */
  measure(name: string, signal: AbortSignal): Promise<number | undefined>;
  /** Returns a count that a restore of the database takes back; undefined if the sink keeps none. Fails as `call` does. */
  countRuns(request: RunCountRequest, signal: AbortSignal): Promise<number | undefined>;
  close(): Promise<void>;
}

/** What a sink writes when the job has ended. */
export interface JobOutput {
  /** The files or objects whose records count as delivered, but are lost without `commit`. */
  readonly unwrittenTargets?: readonly string[];
  /** After `prepare`: the rows that had the key of an earlier row of the job. */
  readonly repeatedKeys?: { readonly count: number; readonly example?: string | undefined };
  /** Does all that can take long or fail, without changing the old output. */
  prepare(): Promise<void>;
  commit(): Promise<void>;
  /** Removes what was not committed. */
  close(): Promise<void>;
}
