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

/** A table that `--prepare` has found equal, with a digest of all that this result depends on. */
export type Baseline = { readonly digest: string; readonly rows: number };

/** The keys that a mirror's sink has got since `--prepare`. The target stores them, so they survive a restart. */
export interface ChangeJournal {
  /** Empties it. Resolves when every later call of the sink adds its keys. Throws StatementError. */
  start(): Promise<void>;
  /** Both take the `sqlName` of a table as the key. */
  saveBaselines(baselines: ReadonlyMap<string, Baseline>): Promise<void>;
  readBaselines(): Promise<ReadonlyMap<string, Baseline>>;
  /** Returns the keys as records have them; undefined if there are more, or if any row can have changed. */
  readKeys(table: SourceTable, limit: number): Promise<readonly string[] | undefined>;
  /** Returns a query for the same keys, as JSON in the column `key`. */
  selectKeys(table: SourceTable): string;
  remove(): Promise<void>;
}

/** One session of the database that an application moves to. Its end rolls back, and frees the lock. */
export interface Destination {
  readonly journal: ChangeJournal;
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
