/** What a job exchanges with a source and its sinks, to make targets equal to the tables of a snapshot. */

import type { Message, Warning } from "../../base/mod.ts";
import type { RowReader, TargetLayout } from "./mirror_ports.ts";
import type { TablePatch } from "../plan/plan.ts";

/** A foreign key of a target, or an inheritance. */
export type TableLink<Table = string> = {
  readonly child: Table;
  readonly parent: Table;
  /** Whether the parent can lose a row only if the child loses all. */
  readonly isImmediate: boolean;
};

/** A table or file whose name the sink could have given. `table`: that of the source, if the name has it. */
export type ListedTarget = { readonly name: string; readonly table: string | undefined };

/** The table of a sink that gets the rows of the source as they are. */
export type ComparableTarget = {
  /** Whether it exists with the definition that it is to have. */
  readonly isCurrent: boolean;
  /** Whether it has an index on the key of the source, or is to get one. */
  readonly hasKey: boolean;
  /** Whether a sink has created it, so that its types are meant for the source's values. */
  readonly isCreated: boolean;
  describe(): Promise<TargetLayout>;
  read<T>(task: (reader: RowReader) => Promise<T>): Promise<T>;
};

export type SyncedTable = {
  /** A table with an error gets no rows. The source adds its own. */
  readonly errors: Warning[];
  readonly rows: number;
  readonly dead: number;
  /** The reason of the first dead letter. */
  readonly refusal?: string | undefined;
  readonly isNew: boolean;
  readonly target?: ComparableTarget | undefined;
};

/** One transaction of each sink. The targets are planned, and other jobs cannot write to them. */
export interface SyncRound {
  /** In the order in which the source has given them. */
  readonly tables: readonly SyncedTable[];
  readonly links: readonly TableLink<SyncedTable>[];
  /** A failure that names no table. The round then takes no rows. */
  readonly error: Message | undefined;
  /** Set after `end` if triggers or rules have fired, which can change any table: whether the options allow that. */
  readonly firedTriggers: "accepted" | "unexpected" | undefined;
  /** Removes the old rows of these tables. The others stay as they are. */
  start(writes: ReadonlyMap<SyncedTable, TablePatch | "whole">): Promise<void>;
  /** Resolves when the rows that `push` has pushed are finished. */
  write(table: SyncedTable, push: () => Promise<void>): Promise<void>;
  /** Commits unless a table of `start` has an error or a dead letter. Returns whether it has. */
  end(isComplete: boolean): Promise<boolean>;
}
