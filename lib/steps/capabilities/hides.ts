import type { Written } from "../options/written.ts";

/** What a step hides. Names from a reference are known only to the running step, and are missing here. */
export type HiddenNames = {
  /** Paths in all records. */
  readonly fields: readonly string[];
  /** Entries of the form `TABLE.COLUMN`. */
  readonly columns: readonly string[];
  /** The other columns of the tables that must not gain one, in the same form. */
  readonly clearColumns: readonly string[];
  /** Names that resemble a hidden one, but pass in clear. */
  readonly ignore: readonly string[];
  readonly hasReference: boolean;
  /** Whether different values become equal ones, as with stars. */
  readonly mergesValues: boolean;
};

/** The transform keeps data from the stages behind it. The engine checks its names, and hides its dead letters. */
export type Hides = {
  traits: {
    readonly namesOf: (written: Written) => HiddenNames;
    /** Whether a table that loses one of the `fields` is refused. */
    readonly needsFields: boolean;
  };
  context: {
    /** Returns the names of the other such steps that each of its records passes. */
    readonly hiddenByOthers?: () => readonly HiddenNames[];
  };
};

/** A table, query or file whose columns a source knows before it reads a row. */
export type TableColumns = {
  /** `schema` and `table`, as its records have them. */
  readonly metadata: ReadonlyMap<string, string>;
  readonly columns: readonly string[];
  /** The columns by which the sinks tell its rows apart. */
  readonly key?: readonly string[] | undefined;
  /** The metadata of the tables that it inherits from. */
  readonly parents?: readonly ReadonlyMap<string, string>[];
  /** Whether the types of its columns rule out a path. */
  readonly lacksPath?: (path: string) => boolean;
};

/** A reason for which hidden data could pass in clear. */
export type Exposure = {
  /** With the remedy. */
  readonly text: string;
  /** Set if all other tables are safe. */
  readonly only?: TableColumns | undefined;
};

/** Compares what the steps hide with all tables of a source. `unread` names those whose columns are not known. */
export type FindExposures = (
  tables: readonly TableColumns[],
  unread: readonly string[],
) => Promise<readonly Exposure[]>;
