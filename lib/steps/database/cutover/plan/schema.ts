/** The schema of a source or target, in the terms and the SQL of the target. */

/** An expression or the rest of a definition. */
export type Sql = {
  readonly text: string;
  /** The columns of its table that it uses. */
  readonly columns: readonly string[];
  /** The ids of the objects that it uses. */
  readonly needs: readonly string[];
  /** It comes from another dialect, so the target can refuse it, or be stricter. */
  readonly isTranslated?: boolean;
};

export type Column = {
  readonly name: string;
  /** Undefined if the type that the sink has chosen is right. A translated one replaces only `text`. */
  readonly type?: Sql | undefined;
  /** Its values or their items are records. */
  readonly isComposite?: boolean;
  readonly collation?: Sql | undefined;
  readonly isNotNull: boolean;
  readonly default?: Sql | undefined;
  readonly generated?: Sql | undefined;
  /** The value that it gets when another column is updated. */
  readonly onUpdate?: string | undefined;
  /** Of a target: a sink has created it. */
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
  /** Of a check, its condition. */
  readonly body: Sql;
  readonly isValidated: boolean;
  /** Such as ` no inherit`. */
  readonly suffix?: string;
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
};

export type Table = {
  /** The name by which it was asked for. */
  readonly id: string;
  readonly schema: string;
  readonly name: string;
  readonly isPartitioned: boolean;
  readonly columns: readonly Column[];
  readonly indexes: readonly Index[];
  readonly constraints: readonly Constraint[];
  readonly foreignKeys: readonly ForeignKey[];
  readonly triggers: readonly string[];
};

export type Sequence = {
  /** As it stands in `nextval('…'::regclass)`. */
  readonly id: string;
  readonly schema: string;
  readonly name: string;
  readonly owner?: { readonly table: string; readonly column: string } | undefined;
  readonly identity?: "always" | "by default" | undefined;
  readonly type?: string | undefined;
  /** As in `create sequence`, without the type. */
  readonly options: string;
  readonly increment: bigint;
  readonly cycles: boolean;
  /** `value` is the next one unless it `isUsed`. A string says why it cannot be read. */
  readonly counter: { readonly value: bigint; readonly isUsed: boolean } | string;
};

/** Anything but a table or sequence, such as a type, view or function. */
export type SchemaObject = {
  /** Its kind and name, such as `type public.mood`. */
  readonly id: string;
  readonly schema?: string | undefined;
  /** The statement that creates it, if a cut-over does that. */
  readonly definition?: Sql | undefined;
  /** Of an enum, in their order. */
  readonly labels?: readonly string[] | undefined;
  /** It comes with the server, if at all. */
  readonly isBuiltIn?: boolean;
};

export type Schema = {
  readonly tables: readonly Table[];
  readonly sequences: readonly Sequence[];
  readonly objects: readonly SchemaObject[];
  /** How the database sorts strings by default. */
  readonly collation: string | undefined;
};

export type SourceSchema = Schema & {
  /** The name of an index is unique only within its table. */
  readonly hasLocalNames: boolean;
  /** What this description lacks. */
  readonly leftOut: readonly string[];
  readonly differences: readonly string[];
};

export type TargetSchema = Schema & {
  /** Of all tables, indexes, sequences and views. */
  readonly names: readonly { readonly schema: string; readonly name: string }[];
  /** The ids of the extensions that the server offers. */
  readonly installable: readonly string[];
  /** Why triggers and foreign keys fire for the changes of the mirror; undefined if they do not. */
  readonly whyTriggersFire: string | undefined;
};

export function plainSql(text: string, columns: readonly string[] = []): Sql {
  return { text, columns, needs: [] };
}
