/** What is known of the inputs and the targets of a job before its first row. */
import type { Message } from "../../base/mod.ts";
import type { FieldType, Shape } from "../../model/record/mod.ts";

/** The kinds of values that text can be read as. */
export type Family = "boolean" | "number" | "time";

/** Everything that one source reads. */
export type DeclaredTables = {
  readonly tables: readonly InputTable[];
  /** Files that have neither a header nor a record. */
  readonly emptyFiles?: readonly string[];
  /** The named sheets that have neither, by their file. */
  readonly blankSheets?: ReadonlyMap<string, ReadonlySet<string>>;
  /** Whether the source feeds only this sink, directly. It can then rename and convert values for it. */
  readonly isDirect?: boolean;
  /** Whether a column that a sink has created becomes text for values of another kind, although it keeps its rows. */
  readonly widensToText?: boolean;
  /** Whether the plan must say which targets have data. That needs the right to read them. */
  readonly asksForData?: boolean;
};

/** A table, query, file or sheet that a job reads whole. */
export type InputTable = {
  /** The metadata that all records of the table have, such as `table`. */
  readonly metadata: ReadonlyMap<string, string>;
  readonly shape: Shape;
  /** What the first pass has found in each column. Only a source with `detectTypes` has it. */
  readonly surveys?: ReadonlyMap<string, ColumnFindings> | undefined;
  /**
   * The name under which an earlier run can have loaded the table. Unless that `isLikely`, the name only keeps the rows
   * out of a table that they do not fit.
   */
  readonly otherName?: { readonly name: string; readonly isLikely: boolean } | undefined;
  /** The different headers of its files, each by the first file that has it. */
  readonly headers?: ReadonlyMap<string, readonly string[]> | undefined;
  /** The highest id that the source has given out for its key, also to rows that are gone. */
  readonly lastId?: bigint | undefined;
  /** Whether the table has passed a transform, which can add fields that the shape lacks. */
  readonly isTransformed?: boolean;
  /** After a transform: all fields that a record can have beyond its shape, if they are known. */
  readonly untypedFields?: readonly string[] | undefined;
};

export type ColumnFindings = {
  /** Where the type comes from: the values, the schema of the file, or the option `types`. */
  readonly typedBy: "values" | "schema" | "option";
  /** Whether an option says how its values are read, such as `dateOrder`, or which type they have. */
  readonly isDecided: boolean;
  /** False if all values are null. */
  readonly hasValues: boolean;
  /** Whether a header or record also has this name in another letter case. */
  readonly hasTwin: boolean;
  /** The family of all values apart from a few stray ones, if they have one. */
  readonly usualFamily?: Family | undefined;
  /** The families that some value plainly does not belong to. */
  readonly misfits: ReadonlySet<Family>;
  /** Says which value can be read in two ways as that family, and which option decides. */
  readonly ambiguities: ReadonlyMap<Family, Message>;
};

/** What a sink does with the data that a target has. */
export type WriteMode = "refuse" | "append" | "update" | "replace";

/** What holds for all targets of a sink. */
export type SinkRules = {
  readonly mode: WriteMode;
  /** Whether `replace` deletes only some rows, so that the columns must still fit the others. */
  readonly keepsRows?: boolean;
  /** A `stream` has no columns, so its records keep their fields. */
  readonly kind: "database" | "file" | "stream";
  readonly database?: DatabaseRules;
};

export type DatabaseRules = {
  /** The name of the dialect, which the `native` type of a field also has. */
  readonly dialect?: string;
  readonly key: readonly string[];
  /** Whether the sink creates tables and columns. */
  readonly creates: boolean;
  readonly maxColumns: number;
  /** Names with the same result are the same column. */
  readonly normalize: (name: string) => string;
  /** Returns why these names cannot be the columns of one table. */
  readonly checkNames: (names: readonly string[]) => string | undefined;
  /** Whether `replace` deletes the old rows before a column gets another type. */
  readonly retypesEmptied: boolean;
  /** Whether it has timestamps both with and without a zone. */
  readonly hasZones: boolean;
  /** Whether it converts text for a column of dates by its own rules. Otherwise it stores the text. */
  readonly guessesDates: boolean;
};

/** The place that one input table goes to. */
export type TargetFacts = {
  /** Undefined for a fixed target whose source has declared no table. */
  readonly input: InputTable | undefined;
  readonly name: string;
  /** The target of `InputTable.otherName`. */
  readonly otherName?: string | undefined;
  /** The tables that exist under either name, in any letter case. */
  readonly tables: readonly ExistingTable[];
  /** See `TablePlan.hasData`. Tables have their own. */
  readonly hasData?: boolean | undefined;
  /** Why the sink cannot write to that name. */
  readonly refusal?: Message | undefined;
};

export type ExistingTable = {
  readonly name: string;
  readonly columns: readonly ExistingColumn[];
  /** The names of its columns before the alterations that `columns` includes. */
  readonly storedNames?: readonly string[] | undefined;
  /** Undefined if they are not certain, as for a view. */
  readonly rules?: TableRules | undefined;
  /** Set with `DeclaredTables.asksForData`. */
  readonly hasData?: boolean | undefined;
  /** Why the sink cannot write to it in its mode, such as rows that it must not have. */
  readonly refusal?: Message | undefined;
};

export type TableRules = {
  /** The columns of the primary key, and of each unique index. */
  readonly uniqueKeys: readonly (readonly string[])[];
  /** The columns that refuse null, and that neither a default nor a trigger can fill. */
  readonly requiredColumns: readonly string[];
};

export type ExistingColumn = {
  readonly name: string;
  /** The database's name of the type. */
  readonly typeName: string;
  readonly type: FieldType | undefined;
  /** `time` means dates and timestamps. */
  readonly holds: Family | "text" | "json" | "list" | "other";
  /** Whether a sink has created it. Only such a column gets another type. */
  readonly isCreated: boolean;
  /** True if it is known to have only nulls. */
  readonly isEmpty: boolean;
};
