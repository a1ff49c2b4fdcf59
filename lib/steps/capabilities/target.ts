import type { TargetRules } from "../options/value_rule.ts";
import type { Config, Written } from "../options/written.ts";
import type { DeclaredTables } from "../plan/facts.ts";
import type { LoadPlan, TablePlan } from "../plan/plan.ts";

/** The sink describes its target: the file, table, topic or URL that it writes to. */
export type Target = {
  traits: {
    /** The values that a `${…}` in the target's name accepts; by default any. */
    readonly rules?: TargetRules | ((written: Written) => TargetRules);
    /** Names the target that the sink replaces at the end of a job, for messages; undefined if it replaces none. */
    readonly replaced?: (config: Config) => string | undefined;
    /** Returns the options with which the sink replaces what these options add to. */
    readonly toReplace?: (written: Written) => Written;
    /** Whether the sink refuses a target that has data. */
    readonly mustBeEmpty?: (config: Config) => boolean;
    /** Returns true if the sink writes each change with its operation and order, and false if it writes plain rows. */
    readonly logsChanges?: (config: Config) => boolean | undefined;
    /** Whether the target is standard output. A job then prints its own result to standard error. */
    readonly isStandardOutput?: boolean;
    /** Whether it prints or posts records, instead of storing them. As a `dlq`, it gets no value that a step hides. */
    readonly showsRecords?: boolean;
  };
  methods: Partial<TargetMethods>;
};

/** An entry of a list of loads. Only `content` is read again; the other fields are for the user's queries. */
export type LoadRow =
  & Readonly<
    Record<"id" | "target" | "kind" | "name" | "sha256" | "cursor" | "time" | "content", string>
  >
  & { readonly rowCount: number };

/** A transaction that reads and writes the table of loads. */
export interface LoadSession {
  /** Returns the content of an entry. Other writers of it wait until the transaction ends. */
  lock(list: string, id: string): Promise<string | undefined>;
  update(list: string, id: string, content: string): Promise<void>;
  write(list: string, rows: readonly LoadRow[]): Promise<void>;
  clear(list: string): Promise<void>;
}

/** What a list of loads needs of a database. The methods fail as `call` does. */
export interface LoadTable {
  /** Returns the content of each entry by its id. */
  read(list: string): Promise<ReadonlyMap<string, string>>;
  /** Returns the heads of `exactlyOnce`, and the counts of runs that copies of 0.6.0 have written. */
  readProgress(pipelineId: string): Promise<ReadonlyMap<string, string>>;
  create(): Promise<void>;
  transaction(body: (session: LoadSession) => Promise<void>): Promise<void>;
  readColumns(table: string): Promise<readonly string[]>;
  /** Returns the rows of each table, up to `limit`: 0 if it is missing, and undefined if they cannot be counted. */
  countRows(tables: readonly string[], limit?: number): Promise<readonly (number | undefined)[]>;
}

/** A foreign key of a target, or an inheritance. */
export type TableLink<Table = string> = {
  readonly child: Table;
  readonly parent: Table;
  /** Whether the parent can lose a row only if the child loses all. */
  readonly isImmediate: boolean;
};

/** A table or file whose name the sink could have given. `table` is the table of the source, if the name has it. */
export type ListedTarget = { readonly name: string; readonly table: string | undefined };

/** What a job asks of a sink, beside writing records. */
export interface TargetMethods {
  /** Looks at the targets, and writes nothing. Fails as `call` does. */
  plan(input: DeclaredTables, signal: AbortSignal): Promise<LoadPlan>;
  /** Prepares the targets of a plan, and a fixed target in any case. Fails as `call` does. */
  expect(tables: readonly TablePlan[], signal: AbortSignal): Promise<void>;
  /** Returns the bytes of a file and of those that were added to it; undefined if the sink cannot tell. Fails as `call` does. */
  measure(name: string, signal: AbortSignal): Promise<number | undefined>;
  /** Returns undefined, without running the task, if the target is no database. */
  withLoads<T>(task: (table: LoadTable) => Promise<T>, signal: AbortSignal): Promise<T | undefined>;
  /** For a sync. Returns the foreign keys between these tables. Except in a dry run, it keeps other jobs from them until the output ends. */
  hold(names: readonly string[], signal: AbortSignal): Promise<readonly TableLink[]>;
  /** For a sync. Lists the files, and the tables that a sink has created, whose names the options can give. */
  listTargets(signal: AbortSignal): Promise<readonly ListedTarget[]>;
}

/** What a sink writes when the job has ended. */
export interface JobOutput {
  /** The files or objects whose records count as delivered, but are lost without `commit`. */
  readonly unwrittenTargets?: readonly string[];
  /** The tables, files or objects that have got rows. `TargetMethods.expect` takes these names. */
  readonly filledTargets?: readonly string[];
  /** Whether triggers or rules of a replaced table have fired. */
  readonly hasFiredTriggers?: boolean;
  /** Whether the options allow them to change rows. */
  readonly acceptsTriggers?: boolean;
  /** After `prepare`: the rows that had the key of an earlier row of their file. */
  readonly repeatedKeyCount?: number;
  /** After an error of `commit`: whether the records are in the target nevertheless. */
  readonly hasCommitted?: boolean;
  /** Does all that can take long or fail, without changing the old output. */
  prepare(): Promise<void>;
  /** Throws a StepUnavailableError that is not permanent only if the outcome is unknown. */
  commit(): Promise<void>;
  /** Removes what was not committed. */
  close(): Promise<void>;
}
