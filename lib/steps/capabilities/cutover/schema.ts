/** The schema of a source or target, in the terms and the SQL of the target. */
import type { Difference, LeftOut, LeftOutTopic } from "./findings.ts";

/** An expression or the rest of a definition. */
export type Sql = {
  readonly text: string;
  /** The columns of its table that it uses. */
  readonly columns: readonly string[];
  /** The ids of the objects that it uses. */
  readonly needs: readonly string[];
  /** The text comes from another dialect, so the target can refuse it, or be stricter. */
  readonly isTranslated?: boolean;
};

export type Column = {
  readonly name: string;
  /** Undefined if the type that the sink has chosen is right. A translated one replaces only `text`. */
  readonly type?: Sql | undefined;
  /** The type that holds the source's values before any conversion, if that is not `type`. */
  readonly plainType?: string;
  /** What its type means in another dialect. A `flag` is a number that applications use as a boolean. */
  readonly trait?: "flag" | "json text" | "local time" | undefined;
  readonly isInvisible?: boolean;
  /** Its values or their items are records. */
  readonly isComposite?: boolean;
  readonly collation?: Sql | undefined;
  readonly isNotNull: boolean;
  readonly default?: Sql | undefined;
  /** No definition names the default, so the application's own column does not need it. */
  readonly hasImplicitDefault?: boolean;
  readonly generated?: Sql | undefined;
  /** The value that it gets when another column is updated. */
  readonly onUpdate?: string | undefined;
  /** A sink has created this column of a target. */
  readonly isCreated?: boolean;
};

export type Index = {
  readonly name: string;
  readonly isUnique: boolean;
  /** What follows `using`, such as `btree (a, b DESC)`. */
  readonly body: Sql;
  /** Its columns, if it has no expression and no condition. */
  readonly key: readonly string[] | undefined;
  readonly constraint: "primary key" | "unique" | undefined;
  /** Its build was interrupted. */
  readonly isInvalid?: boolean;
};

/** `other`: an exclusion constraint, or a key that is deferrable. */
export type Constraint = {
  readonly kind: "check" | "other";
  readonly name: string;
  /** The condition of a check, or else the whole definition. */
  readonly body: Sql;
  readonly isValidated: boolean;
  /** Such as ` no inherit`. */
  readonly suffix?: string;
  /** The columns of a deferrable key. */
  readonly key?: readonly string[] | undefined;
  /** The check enforces a type of another dialect, such as `unsigned`. */
  readonly isOfType?: boolean;
};

export type ForeignKey = {
  readonly name: string;
  readonly columns: readonly string[];
  /** The id of a table, or the name of one that was not read. */
  readonly parent: string;
  readonly parentColumns: readonly string[];
  /** Such as ` on delete cascade`. */
  readonly suffix: string;
  readonly isValidated: boolean;
  /** The source's log lacks the rows that its action changes. */
  readonly hasUnloggedAction?: boolean;
};

/** A part of a table, such as `default of column a`. */
export type Part = { readonly topic: LeftOutTopic; readonly what: string };

/** A part that has no translation. */
export type Gap = Part & {
  readonly reason: string;
  /** The name of a check or index. */
  readonly name?: string;
  /** The columns that a check or index uses, or the column that has the part. */
  readonly columns: readonly string[];
  /** The part follows from the type of its column. */
  readonly isOfType?: boolean;
};

export type TableName = {
  /** The name by which it was asked for, or else its name in messages. */
  readonly id: string;
  readonly schema: string;
  readonly name: string;
};

export type Table = TableName & {
  readonly isPartitioned: boolean;
  readonly columns: readonly Column[];
  readonly indexes: readonly Index[];
  readonly constraints: readonly Constraint[];
  readonly foreignKeys: readonly ForeignKey[];
  readonly triggers: readonly string[];
  readonly gaps: readonly Gap[];
  /** The planner has statistics of it. */
  readonly isAnalyzed?: boolean;
};

export type Sequence = {
  /** The name in `nextval('…'::regclass)`. */
  readonly id: string;
  readonly schema: string;
  readonly name: string;
  readonly owner?: { readonly table: string; readonly column: string } | undefined;
  readonly identity?: "always" | "by default" | undefined;
  readonly type?: string | undefined;
  /** The options of `create sequence`, without the type. */
  readonly options: string;
  readonly increment: bigint;
  readonly cycles: boolean;
  /** No table that was read uses it or is in its schema, so a cut-over does not create it. */
  readonly isUnrelated?: boolean;
  /** `value` is the next one unless it `isUsed`. A string says why it cannot be read. */
  readonly counter: { readonly value: bigint; readonly isUsed: boolean } | string;
};

/** Anything but a table or sequence, such as a type, view, policy or setting. */
export type SchemaObject = {
  /** Its kind and name, such as `type public.mood`. */
  readonly id: string;
  readonly topic: LeftOutTopic;
  readonly schema?: string | undefined;
  /** The bare name of the object, by which an object of another dialect is found. */
  readonly name?: string | undefined;
  /** The statement that creates it, if a cut-over does that. */
  readonly definition?: Sql | undefined;
  /** The labels of an enum, in their order. */
  readonly labels?: readonly string[] | undefined;
  /** The object comes with the server or with another object, so its lack is not named. */
  readonly isImplied?: boolean;
  /** Why a cut-over does not create it, or what to do. */
  readonly reason?: string | undefined;
  /** The id of the table of a partition. */
  readonly partOf?: string | undefined;
  /** A digest of its definition. */
  readonly body?: string | undefined;
  /** A digest of a query in it, which each release of the server writes in its own way. */
  readonly query?: string | undefined;
  /** Such as `disabled`. */
  readonly state?: string | undefined;
};

export type MaterializedView = {
  /** The id of its `SchemaObject`. */
  readonly id: string;
  readonly isPopulated: boolean;
  readonly mayRefresh: boolean;
};

export type Grant = {
  readonly role: string;
  readonly object: string;
  readonly privilege: string;
  /** The role owns the object, or is that of the mirror. */
  readonly isImplied: boolean;
};

export type IdRange = readonly [first: number, last: number];

export type Zone = {
  readonly name: string;
  /** The name of the object in the target, if that is known. */
  readonly setting: string | undefined;
  /** East of UTC, now and in half a year. */
  readonly offsetsS: readonly number[];
};

export type Schema = {
  readonly tables: readonly Table[];
  /** The tables that were not asked for. */
  readonly otherTables: readonly TableName[];
  readonly sequences: readonly Sequence[];
  readonly objects: readonly SchemaObject[];
  /** Each comes after those that it reads. */
  readonly materializedViews: readonly MaterializedView[];
  /** A source lacks those of owners, and of the mirror's role. */
  readonly grants: readonly Grant[];
  /** The ids are in ascending order. */
  readonly largeObjects: readonly IdRange[];
  /** How the database sorts strings by default. */
  readonly collation: string | undefined;
  /** The zone that a client gets by default. */
  readonly zone: Zone;
  /** The major version of PostgreSQL. */
  readonly release: number | undefined;
};

export type SourceSchema = Schema & {
  /** The source has another dialect, in which the name of an index is unique only within its table. */
  readonly isForeign: boolean;
  /** What this description lacks. */
  readonly leftOut: readonly LeftOut[];
  readonly differences: readonly Difference[];
};

export type TargetSchema = Schema & {
  readonly database: string;
  /** The names of all tables, indexes, sequences and views. */
  readonly names: readonly { readonly schema: string; readonly name: string }[];
  /** The ids of the extensions that the server offers. */
  readonly installable: readonly string[];
  /** Why triggers and foreign keys fire for the changes of the mirror; undefined if they do not. */
  readonly whyTriggersFire: string | undefined;
  /** The zone in which the sink reads a time that has none. */
  readonly sinkZone: Zone;
  readonly mayCreateTemporary: boolean;
};

export function plainSql(text: string, columns: readonly string[] = []): Sql {
  return { text, columns, needs: [] };
}
