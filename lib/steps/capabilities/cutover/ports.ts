/** What a cut-over needs of its source and its target. */
import type { SourceSchema, TargetSchema } from "./schema.ts";

export type SourceTable = {
  readonly sqlName: string;
  readonly schema: string;
  readonly name: string;
};

/** The database that an application leaves. */
export interface Origin {
  /** The id of each table is its `sqlName`. */
  read(tables: readonly SourceTable[]): Promise<SourceSchema>;
  /** Describes each open transaction that has written to one of the tables, as far as it can be seen. */
  writers(tables: readonly SourceTable[]): Promise<readonly string[]>;
}

/** `violation`: rows do not meet a constraint. `busy`: a lock was not granted. */
export class StatementError extends Error {
  constructor(message: string, readonly kind: "violation" | "busy" | "refused") {
    super(message);
  }
}

/** One session of the database that an application moves to. Its end rolls back, and frees the lock. */
export interface Destination {
  /** `tables`: as the sink names them. Those that do not exist are absent. */
  read(tables: readonly string[]): Promise<TargetSchema>;
  /** False while another cut-over has this database, or a statement of one still runs. */
  tryLock(): Promise<boolean>;
  /** Returns the rows. Throws StatementError. `signal` cancels it; there is no time limit. */
  run(statement: string, signal: AbortSignal): Promise<readonly object[]>;
  /** Removes what the sink has noted about the tables of this pipeline. */
  removeNotes(pipelineId: string): Promise<void>;
  /** Progress of the running statement, if the database reports it. */
  progress(): Promise<string | undefined>;
}
