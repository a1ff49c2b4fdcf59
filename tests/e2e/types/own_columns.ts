// Columns of a user that hold only some values of each type, and the rule by which a stored value equals its source.

import type { FieldType } from "../../../lib/model/record/mod.ts";
import { type Cell, normalize } from "./values.ts";

/** The type in PostgreSQL, MySQL, SQLite and Parquet. */
export type OwnColumn = readonly [string, string, string, string];

const TEXT: OwnColumn = ["text", "text", "text", "string"];
const FLOAT: OwnColumn = ["real", "float", "real", "float"];
const BYTES: OwnColumn = ["bytea", "varbinary(2)", "blob", "bytes"];

/** By the kind of the source's type: a narrower column, and one of another kind. */
export const OWN_COLUMNS: Partial<Record<FieldType["kind"], readonly [OwnColumn, OwnColumn]>> = {
  boolean: [["boolean", "boolean", "boolean", "boolean"], TEXT],
  integer: [["smallint", "smallint", "smallint", "int32"], FLOAT],
  decimal: [
    ["numeric(9,1)", "decimal(9,1)", "numeric(9,1)", "decimal(9,1)"],
    ["double precision", "double", "real", "double"],
  ],
  float: [FLOAT, ["numeric(20,4)", "decimal(20,4)", "numeric", "decimal(20,4)"]],
  string: [["varchar(2)", "varchar(2)", "varchar(2)", "string"], ["int", "int", "int", "int32"]],
  bytes: [BYTES, BYTES],
  date: [["timestamp(0)", "datetime", "datetime", "date"], TEXT],
  time: [["time(0)", "time", "time", "time(3)"], TEXT],
  timestamp: [
    ["timestamp(3)", "datetime(3)", "datetime", "timestamp(3)"],
    ["date", "date", "date", "date"],
  ],
};

export function ownColumnOf({ kind }: FieldType, variant: 0 | 1): OwnColumn {
  return OWN_COLUMNS[kind]?.[variant] ?? TEXT;
}

export type Reading = {
  /** The column has floats of 32 bits, which clients print in several ways. */
  readonly isFloat?: boolean;
  /** The target's times have only milliseconds. */
  readonly hasMilliseconds?: boolean;
};

export function isEqual(given: Cell, found: Cell, type: FieldType, reading: Reading): boolean {
  if (given === null || found === null) return given === found;
  if (given === found) return true;
  if (type.kind === "string") return /^[1-9][\de]*$/.test(given) && Number(given) === Number(found);
  const form = (text: string) => {
    const isDay = type.kind === "date" || type.kind === "timestamp";
    const full = isDay && text.length === 10 ? `${text} 00:00:00` : text;
    const cut = reading.hasMilliseconds ? full.replace(/(:\d\d\.\d{3})\d+/, "$1") : full;
    try {
      return normalize(cut, isDay ? { kind: "timestamp", hasZone: true, precision: 9 } : type);
    } catch {
      return text;
    }
  };
  const texts = reading.isFloat ? textsOfFloat(found) : [found];
  // A large double is printed with fewer digits than it has.
  if (/^-?[\d.]+e\+\d+$/.test(found)) texts.push(`${BigInt(Math.trunc(Number(found)))}`);
  return texts.some((it) => form(it) === form(given));
}

/** Returns the shortest text of a float, and its exact value. */
function textsOfFloat(text: string): string[] {
  const value = Math.fround(Number(text));
  if (!Number.isFinite(value)) return [text];
  const shortest = [1, 2, 3, 4, 5, 6, 7, 8, 9].map((digits) => value.toPrecision(digits))
    .find((it) => Math.fround(Number(it)) === value) as string;
  return [shortest, Number.isInteger(value) ? `${BigInt(value)}` : `${value}`];
}
