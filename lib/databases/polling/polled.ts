/** What a database gives a source that polls. */
import type { ServerSettings } from "../../steps/options/server_settings.ts";
import type { Shape } from "../../model/record/mod.ts";
import type { Cursor, Origin } from "./cursor.ts";

export type ReadOptions = ServerSettings & {
  readonly table?: string | undefined;
  readonly query?: string | undefined;
  readonly cursor: readonly string[];
  readonly follow: boolean;
  readonly interval: number;
};

/** What stays the same while a source runs. */
export type Relation = {
  /** For a `from` clause, with the alias `r`. */
  readonly from: string;
  /** Of the cursor. */
  readonly columns: readonly [string, ...string[]];
  /** The primary key of a table. */
  readonly key: readonly string[];
  /** Columns that the primary key includes without being ordered by them. */
  readonly included: readonly string[];
  /** `instant` if the first cursor column has a zone, `local` for a time in an unknown zone. */
  readonly clock: "instant" | "date" | "local" | undefined;
};

/** What can change. The fields are about the first cursor column. */
export type Facts = Origin & {
  /** The schema and name of a table. */
  readonly table?: readonly [string, string] | undefined;
  readonly isStandby: boolean;
  /** See `Statement.isLimited`. */
  readonly isLimited?: boolean | undefined;
  readonly isRandom: boolean | null;
  /** Whether a new row gets the highest value plus 1, and so the value of a deleted last row. */
  readonly reusesValues?: boolean;
  /** Whether a table of some size has no index that starts with the column. */
  readonly lacksIndex: boolean | null;
  /** The sequence that fills the column. */
  readonly sequence:
    | { readonly name: string; readonly cache: number; readonly rises: boolean }
    | null;
};

export type PolledRow = {
  readonly json: string;
  /** As JSON. */
  readonly cursor: string;
  /** By field; see `Field.literal`. */
  readonly literals?: Readonly<Record<string, string>> | undefined;
  /** Set if the row has a shape of its own. */
  readonly shape?: Shape | undefined;
};

/** Where the last row is, compared with the position. */
export type Newest = {
  readonly cursor: string;
  readonly isNew: boolean;
  readonly isReached: boolean;
};

export type Inspection = {
  readonly nullCount: number;
  /** Rows have times in the future. */
  readonly isHeld: boolean;
  /** The position is in the future. */
  readonly isAhead: boolean;
};

/** A table or query. `last`: the cursor of the last row that was read. */
export interface Polled {
  readonly relation: Relation;
  readFacts(): Promise<Facts>;
  findNewest(last: Cursor | undefined): Promise<Newest | undefined>;
  /** This can scan the table. */
  inspect(last: Cursor | undefined): Promise<Inspection>;
  /** Waits until the open transactions that can add rows have ended. */
  waitForTransactions(): Promise<void>;
  /** In the order of their cursor, up to and including `end`. */
  readRows(last: Cursor | undefined, end: Cursor, limit: number): Promise<readonly PolledRow[]>;
  /** Of the rows that were read last. */
  readShape(): Promise<Shape>;
}
