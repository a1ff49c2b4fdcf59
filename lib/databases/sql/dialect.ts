/** What a database gives the SQL sink. `C` is its description of a column. */
import { messageOf } from "../../base/mod.ts";
import type { Field, FieldType, Lines, RecordList } from "../../model/record/mod.ts";
import type { Fit } from "../../model/values/mod.ts";
import type { FiringKeys, RowReader } from "../../steps/capabilities/mirror_ports.ts";
import type { ExistingColumn, TableRules } from "../../steps/plan/facts.ts";
import {
  PermanentError,
  type StepUnavailableError,
  type TableLink,
  type TablePatch,
} from "../../steps/step.ts";
import type { WriteError } from "../../steps/write_records.ts";
import type { Bulk, TableCells } from "./write/bulk.ts";
import type { ValueType } from "./column_types.ts";
import type { Conversions } from "./conversions.ts";
import type { ReplaceProof } from "./job/replace_proof.ts";
import type { NameRules, Row } from "./rows.ts";
import type { Column, ColumnRules, Table, TableShape } from "./table_shape.ts";
import type { ReplacedPart } from "./job/replaced_part.ts";

/** Rolls a write back, which is then repeated. */
export class RepeatWrite extends Error {}

export type NewColumn = { readonly name: string; readonly type: string };

export type Alteration =
  | {
    readonly kind: "create";
    readonly columns: readonly NewColumn[];
    readonly key: readonly string[];
  }
  | { readonly kind: "renameTable"; readonly to: string }
  | { readonly kind: "add"; readonly columns: readonly NewColumn[] }
  | { readonly kind: "rename"; readonly name: string; readonly to: string }
  | {
    readonly kind: "retype";
    readonly name: string;
    readonly type: string;
    /** Set if the column is widened for this JSON. Its rows keep their values, in the notation of that one. */
    readonly widenedFor?: string;
  }
  | { readonly kind: "clear" }
  | { readonly kind: "allowNull"; readonly name: string }
  | { readonly kind: "drop"; readonly name: string }
  | { readonly kind: "rekey"; readonly key: readonly string[] };

/** What a column does with values. */
export type ColumnValues = {
  /** Of those that it stores unchanged. Undefined if it has no counterpart. */
  readonly type: FieldType | undefined;
  /** What its values mean, where `type` does not say it. */
  readonly holds?: ExistingColumn["holds"] | undefined;
  /** Set if a time without a zone is not taken for UTC. */
  readonly hasOtherZone?: boolean;
  /** Whether strings that differ only in their letter case are equal. */
  readonly ignoresCase?: boolean | undefined;
  /** Replaces the fit of `type`, for a column that has other limits. */
  readonly fit?: ((json: string) => Fit) | undefined;
  /** Returns the nearest value that the column stores, if `type` does not tell it. */
  readonly round?: ((json: string) => string) | undefined;
  /** It only has the digits of `type`, and would mean something else as a wider one. */
  readonly isSpecial?: boolean;
  /** The longest string. Spaces beyond it are cut. */
  readonly maxChars?: number | undefined;
  /** Whether it rounds or cuts another value. Otherwise that is refused, or stored as it is. */
  readonly rounds: boolean;
  /** Otherwise an empty cell of CSV is null. */
  readonly hasEmptyString: boolean;
  /** The column takes a number without a unit for seconds. */
  readonly readsSeconds?: boolean;
  /** Set if its values have a zone, and the server reads those without one in another zone than UTC. */
  readonly serverZone?: string | undefined;
  /** Returns true for a time without a zone that the clocks of the session's zone skip. */
  readonly isSkipped?: ((json: string) => boolean) | undefined;
  /** The column stores -0.0 as 0. */
  readonly lacksNegativeZero?: boolean;
  /** It stores the bounds of an array that has them in its `literal`. */
  readonly hasBounds?: boolean;
  /** How the server reads 03/04/2026, if it does. */
  readonly dateOrder?: "month first" | "day first" | undefined;
};

export type Cell = {
  /** The name in the record, which can have another letter case. */
  readonly name: string;
  /** Undefined if its type is not known. */
  readonly field: Field | undefined;
  /** Returns the JSON to write. Throws WriteError, or NarrowColumn. Undefined if every value can be written. */
  readonly check: ((json: string) => string) | undefined;
  /** Unless `hasOddString`, the row needs no check of this value, which saves the search for it. */
  readonly isForOddStrings: boolean;
  /** `check` returns a string with the text of a JSON value, for a JSON column. */
  readonly isJsonText?: boolean;
};

export type RowCells<C> = ReadonlyMap<C, Cell>;

/** The values of rows, for one attempt to write them. */
export interface Cells<C extends Column> {
  /** Consecutive rows of one kind get the same map. */
  of(row: Row, table: TableShape<C>): RowCells<C>;
  /** The database has skipped rows that it should have written or deleted, without an error. Throws WriteError unless that is allowed. */
  noteSkipped(table: string, count: number): void;
}

export type RefusedValue<C> = {
  readonly table: string;
  readonly column: C;
  readonly json: string;
  /** Whether the source can read the row again. */
  readonly hasKey: boolean;
  /** The sink has created the column. An application depends on the type of any other. */
  readonly isCreated: boolean;
  /** Returns the advice to run a statement that alters the table. */
  readonly run: (statement: string) => string;
};

export type Dialect<C extends Column> = ColumnRules & {
  readonly names: NameRules;
  /** For fields whose type is guessed from a value. */
  readonly guessedTypes: Readonly<Record<ValueType, string>>;
  readonly valuesOf: (column: C) => ColumnValues;
  readonly conversions?: Conversions<C>;
  /** The type that a created column needs for a value that no wider `FieldType` describes. */
  readonly otherTypeFor?: (column: C, json: string) => string | undefined;
  /** Returns the advice that makes the sink and its comparisons use this time zone. */
  readonly stateZone?: (zone: string) => string;
  /** Whether a database has several schemas of tables. */
  readonly hasSchemas?: boolean;
  /** Whether the column would change values of the field without an error. */
  readonly rounds: (column: C, field: Field) => boolean;
  /** Whether a column that gets another type writes its values as that type does. */
  readonly convertsValues: boolean;
  /** An alteration stays if its transaction fails. */
  readonly commitsAlterations?: boolean;
  /** The type that a column gets in place of this one, if it is among `count` columns of a key. */
  readonly keyTypeOf?: (type: string, count: number) => string;
  /** For a user to run. */
  readonly statementOf: (name: string, table: Table<C>, alteration: Alteration) => string;
  /** For an error of a statement that writes records, or of its commit. */
  readonly toWriteError: (error: unknown) => WriteError | StepUnavailableError;
  /** For an error of a statement that reads or alters a table. */
  readonly toTableError: (error: unknown) => unknown;
  /** Whether the error depends on other rows, as that of a unique index does. */
  readonly isConflict: (error: unknown) => boolean;
  /** Whether the error says that a `not null` column has no value. */
  readonly lacksValue: (error: unknown) => boolean;
  /** Whether the error says that no partition takes a row. */
  readonly lacksPartition?: (error: unknown) => boolean;
  /** Whether the error says that a value is none of its column's type. */
  readonly isMisfit: (error: unknown) => boolean;
  /** What to do about a value of another database that no such column holds. */
  readonly remedyFor?: (misfit: RefusedValue<C>) => string | undefined;
  /** What to do about an error that no value of the row has caused. */
  readonly remedyForError?: (error: unknown, table: Table<C>) => string | undefined;
  /** What each table beyond the limit of open ones costs, to follow "and each". */
  readonly costOfTable: string;
  /** Parts of the statements on `conveyor_progress`. `tableOptions` and `forUpdate` begin with a space, or are empty. */
  readonly progress: {
    /** For text of any length. */
    readonly textType: string;
    readonly tableOptions: string;
    readonly forUpdate: string;
    /**
     * For a database with a search path. Selects as `name` the schema in which the session finds or creates
     * the table `?`; null if that has `conveyor_progress` too.
     */
    readonly selectSchema?: string;
  };
};

export interface Connection<C extends Column> {
  /** Whether its sessions have `writeIfUnchanged`. */
  readonly sendsAhead?: boolean;
  /** Whether `writeLines` can load the records into the table, if they are lines of `COPY`. */
  takesLines?(table: TableShape<C>, bulk: Bulk): boolean;
  /** False if `writeCells` would return that. */
  takesCells?(table: TableShape<C>, bulk: Bulk): boolean;
  /** Commits unless `body` throws. It can call `body` again after a rollback. */
  transaction<T>(signal: AbortSignal, body: (session: Session<C>) => Promise<T>): Promise<T>;
  /** As `transaction`, for a body that only reads. A database needs it if `transaction` itself changes something. */
  inspect?<T>(signal: AbortSignal, body: (session: Session<C>) => Promise<T>): Promise<T>;
  /** Runs a call of the sink; one at a time if the database has one writer. */
  inTurn<T>(call: () => Promise<T>): Promise<T>;
  /** Stores the keys of changes for a cut-over that is prepared. Call it before they are written. */
  noteChanges?(records: RecordList, signal: AbortSignal): Promise<void>;
  reader(signal: AbortSignal): RowReader;
  probe(signal: AbortSignal): Promise<void>;
  /** A job has committed its last row of this table. */
  finishLoad?(table: string, counter: Counter | undefined): Promise<void>;
  /** Describes the counters beside these tables that `finishLoad` has found no column for. */
  findUnsetCounters?(tables: readonly string[]): Promise<readonly string[]>;
  /**
   * Starts the replacement of a job, which reports to `proof` what its tables hold before it commits. With `syncs`, other
   * tables can refer to them, as long as no row loses its parent. With `part`, it deletes and counts only those rows,
   * and its sessions throw WriteError for any other.
   */
  replace(proof: ReplaceProof, syncs: boolean, part?: ReplacedPart): Replacement<C>;
  close(): Promise<void>;
}

/** Readers see the old rows of its tables until `commit`, and then all that its transactions have written. */
export interface Replacement<C extends Column> extends Pick<Connection<C>, "transaction"> {
  /** Throws the refusals of `clear` that a read can find. Writes nothing, and locks out no writer. */
  inspect(names: readonly string[]): Promise<void>;
  /** Counts the rows of its `ReplacedPart` in a table that exists. Writes nothing. */
  countPart(name: string): Promise<number>;
  /** See `TargetMethods.hold`. A sync calls it before `clear`. */
  hold(names: readonly string[], isDryRun: boolean): Promise<readonly TableLink[]>;
  /** Call before the first write to these tables, which need not exist. Returns those that have triggers. */
  clear(names: readonly string[], patches: Patches): Promise<readonly string[]>;
  /** After `clear`: whether these triggers do not fire. */
  mutesTriggers?(): boolean;
  /** After `clear`: whether any trigger or rule does. Only a database whose reader has `whereKeys` needs it. */
  firesTriggers?(): boolean;
  /** Call after the last write. Throws if the rows break a rule that no write has checked, or fail the proof. */
  check?(): Promise<void>;
  commit(): Promise<void>;
  /** Takes back what is not committed. */
  close(): Promise<void>;
}

/** By table. Only a database whose reader has `whereKeys` gets any. */
export type Patches = ReadonlyMap<string, TablePatch>;

/** The highest id that a source has given out for the field. */
export type Counter = { readonly field: string; readonly lastId: bigint };

export type NoteFilter = { readonly name: string; readonly text: string };

/** A table in `conveyor_tables`. */
export type Note = { readonly name: string; readonly definition: string };

export type TextRow = Readonly<Record<string, string | null>>;

/** One transaction. */
export interface Session<C extends Column> {
  /** Changes if the connection leads to another database than before. */
  readonly databaseId: number;
  /** Returns `known` itself if the table has not changed. `isMirror`: for changes of another database. */
  readTable(name: string, known: Table<C> | undefined, isMirror: boolean): Promise<Table<C>>;
  /**
   * Runs `body` behind a savepoint, and takes back what it has written if it throws. The transaction then continues,
   * unless the error is a StepUnavailableError.
   */
  attempt<T>(body: (session: Session<C>) => Promise<T>): Promise<T>;
  /** The table must exist. Throws PermanentError if rows can be hidden from the role. */
  hasRows(name: string): Promise<boolean>;
  /** Counts the rows that the role sees, up to `limit`. The table must exist. It waits for a lock for a second. */
  countRows(name: string, limit: number): Promise<number>;
  /** Returns any value of the column as text: null if it has only nulls, undefined if the role cannot know. */
  findValue(table: string, column: string): Promise<string | null | undefined>;
  /** The table must exist. Returns undefined if its rules are not certain, as for a view. */
  readRules(name: string): Promise<TableRules | undefined>;
  /** The table must exist. Returns undefined if a mirror turns its foreign keys off, or is meant not to. */
  readFiringKeys?(name: string): Promise<FiringKeys | undefined>;
  /** Returns the tables whose names differ from this one at most in their letter case, if that makes them others. */
  findSpellings?(name: string): Promise<readonly string[]>;
  /** Names the views and other objects that keep a column from this change, or that it would break or drop. */
  findUsers?(table: string, column: string, change: "drop" | "retype"): Promise<readonly string[]>;
  /** Lists the tables whose first column a sink has created: those of all schemas, or those that need none in their name. */
  listCreated(isQualified: boolean): Promise<readonly string[]>;
  /** Keeps other sinks from altering the table until the transaction ends. */
  lock(name: string): Promise<void>;
  /** As `Column.type` would be for columns that hold the fields. */
  typesOf(fields: readonly Field[]): Promise<readonly string[]>;
  /** With `mayClear`, values and rows that do not fit the new definition are removed. */
  alter(name: string, table: Table<C>, alteration: Alteration, mayClear: boolean): Promise<void>;
  /** With `about`, it can leave out the notes that have neither that name nor that text in their definition. */
  readNotes(owner: string, about?: NoteFilter): Promise<readonly Note[]>;
  /** Replaces the notes of `note.name` and `oldName`. Does nothing if the role may not. */
  writeNote(owner: string, note: Note, oldName: string): Promise<void>;
  /** Runs a statement with a `?` for each value, after those that were started before it. */
  execute(statement: string, values: readonly string[]): Promise<readonly TextRow[]>;
  /** Has the result of writing the rows one by one. `tables`: by name. It can throw RepeatWrite. */
  write(
    tables: ReadonlyMap<string, TableShape<C>>,
    rows: readonly Row[],
    cells: Cells<C>,
  ): Promise<void>;
  /**
   * As `write`, without waiting for the check that the tables are still as known. If it returns false, they are
   * not, and the transaction must be rolled back. The rows are all changes, or none is.
   */
  writeIfUnchanged?(
    tables: ReadonlyMap<string, TableShape<C>>,
    rows: readonly Row[],
    cells: Cells<C>,
  ): Promise<boolean>;
  /** Writes the records of `bulk` as lines of `COPY`, with the result of `writeIfUnchanged`. */
  writeLines?(table: TableShape<C>, bulk: Bulk, lines: Lines): Promise<boolean>;
  /**
   * Writes cells as `write` does their records; with `sendsAhead`, it also checks that the table is unchanged.
   * If it returns false, the transaction must be rolled back, and the rows need `write`.
   */
  writeCells(table: TableShape<C>, placed: TableCells<C>, cells: Cells<C>): Promise<boolean>;
  /** Runs the statements for `rows` without them. */
  rehearse?(
    tables: ReadonlyMap<string, TableShape<C>>,
    rows: readonly Row[],
    cells: Cells<C>,
  ): Promise<void>;
}

export const NOTES_TABLE = "conveyor_tables";
export const LOADS_TABLE = "conveyor_loads";
export const PROGRESS_TABLE = "conveyor_progress";

/** The database has refused a statement that changes a table, with `cause`. */
export function cannotAlter(table: string, statement: string, cause: unknown): PermanentError {
  const text = `table ${table} cannot follow its source: \`${statement}\` fails with ` +
    `${messageOf(cause)}; change the rows or objects of the sink that are in its way`;
  return Object.assign(new PermanentError(text), { cause });
}

/** The statement of `Session.countRows`, with the column `total`. */
export function selectCount(sqlName: string, limit: number, hint = ""): string {
  return `select ${hint} count(*) as total from (select 1 from ${sqlName} limit ${limit}) counted`;
}
