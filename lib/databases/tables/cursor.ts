/**
 * The position of a source is a JSON object with the values of the cursor columns. Its origin comes first,
 * under the name of the first column: releases that know no origin keep only the last field of a name.
 */
import { type Advice, STEP_ADVICE } from "../../steps/advice.ts";
import { STEP_LIMITS } from "../../base/mod.ts";
import { isJson, membersOf } from "../../model/record/mod.ts";
import { PermanentError } from "../../steps/step.ts";

/** Values of the cursor columns of a row, as text. With fewer, it is after all rows that start with them. */
export type Cursor = readonly string[];

/** What a position is a position of. */
export type Origin = {
  /** `database.schema.table`, or for a query the database and a hash. */
  readonly name: string;
  /** Of the table; null for a query. */
  readonly oid: string | null;
  /** The files of the table and of the cursor's sequence. `truncate … restart identity` replaces both. */
  readonly files: readonly [table: string | null, sequence: string | null];
  /** Set if the rows were read with an `unstatedSetting`. Up to 0.8.0, they were read in UTC then. */
  readonly hasServerSettings?: true | undefined;
};

/** What a node knows of the rows that it has read. See `TableLoad`. */
export type Seen = {
  /** The hashes of names and types, joined. */
  readonly columns: string;
  readonly ties?: number | undefined;
  readonly recent?: readonly string[] | undefined;
  /** Set if columns have changed, and the earlier rows were not read again. */
  readonly lacksValues?: true | undefined;
};

export type Position = {
  readonly cursor: Cursor;
  readonly origin: Origin | undefined;
  readonly seen?: Seen;
};

const ORIGIN_VERSION = 1;
const ENCODER = new TextEncoder();

/** Returns the encoder of positions. It leaves out what does not fit, and returns undefined for a cursor above the limit. */
export function positionEncoder(
  columns: readonly string[],
  origin: Origin,
  seen?: Seen,
): (cursor: Cursor) => Uint8Array | undefined {
  const names = columns.map((name) => JSON.stringify(name));
  const heads = [seen, seen && { ...seen, recent: undefined }, undefined]
    .map((it) => `${names[0]}:${JSON.stringify({ v: ORIGIN_VERSION, ...origin, seen: it })},`)
    .concat("");
  return (cursor) => {
    const fields = names.map((name, i) => `${name}:${JSON.stringify(cursor[i])}`).join(",");
    for (const head of heads) {
      const position = ENCODER.encode(`{${head}${fields}}`);
      if (position.length <= STEP_LIMITS.positionBytes) return position;
    }
    return undefined;
  };
}

/**
 * Throws PermanentError for a position of other columns. `included`: the columns that the primary
 * key only includes, which earlier releases stored as well.
 */
export function decodePosition(
  position: Uint8Array,
  columns: readonly string[],
  included: readonly string[],
  advice: Advice = STEP_ADVICE,
): Position {
  const text = new TextDecoder().decode(position);
  const [first] = (isJson(text) ? membersOf(text) : undefined) ?? [];
  if (first === undefined) {
    throw new PermanentError(
      `the offset has no position in a table; ${readAgainRemedy(advice)}`,
    );
  }
  const stored = new Map(Object.entries<string | null>(JSON.parse(text)));
  const names = [...stored.keys()].filter((it) => columns.includes(it) || !included.includes(it));
  if (JSON.stringify(names) !== JSON.stringify(inObjectOrder(columns))) {
    throw new PermanentError(
      `the cursor columns have changed from ${names.join(", ")} to ${columns.join(", ")}; ` +
        `change them back, or ${readAgainRemedy(advice)}`,
    );
  }
  const { v, name, oid, files, hasServerSettings, seen } =
    JSON.parse(first.text.slice(first.valueAt)) ?? {};
  // Earlier releases stored a null, which sorts last.
  const firstNull = columns.findIndex((column) => stored.get(column) === null);
  return {
    cursor: columns.slice(0, firstNull < 0 ? undefined : firstNull).map((it) =>
      stored.get(it) ?? ""
    ),
    origin: v === ORIGIN_VERSION
      ? { name, oid, files, ...hasServerSettings && { hasServerSettings } }
      : undefined,
    ...typeof seen?.columns === "string" && { seen },
  };
}

/** An object lists names that are numbers first. */
export function inObjectOrder(names: readonly string[]): string[] {
  return Object.keys(Object.fromEntries(names.map((name) => [name, ""])));
}

/** How the table or query differs from the one in which a position was taken. */
export type OriginChange =
  | "none"
  /** Another table under another name. */
  | "other"
  /** A table of the same name in a restored or another database, or an edited query. */
  | "replaced"
  /** The table was rewritten and its sequence was set. */
  | "restarted";

export function compareOrigins(stored: Origin | undefined, current: Origin): OriginChange {
  if (stored === undefined) return "none";
  const isRenamed = stored.name !== current.name;
  if (stored.oid === null || current.oid === null) return isRenamed ? "replaced" : "none";
  const [oldDatabase, ...oldTable] = stored.name.split(".");
  const [database, ...table] = current.name.split(".");
  if (stored.oid !== current.oid) return oldTable.join() === table.join() ? "replaced" : "other";
  if (oldDatabase !== database) return "replaced";
  const [oldFile, oldSequence] = stored.files;
  const [file, sequence] = current.files;
  // A partitioned table has no file.
  const isRewritten = file === null || file !== oldFile;
  return isRewritten && oldSequence !== null && sequence !== oldSequence ? "restarted" : "none";
}

export function readAgainRemedy({ startAgain }: Advice): string {
  return `${startAgain} to read everything again`;
}
