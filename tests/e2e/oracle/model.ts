// What a target must hold after a run that has succeeded. The model knows only the manual.

import { createHmac } from "node:crypto";
import type { Dialect } from "../copy/database_clients.ts";

export type Column = {
  readonly name: string;
  /** The type in the source, if a migration can change it. */
  readonly type?: string;
  /** Expressions that print the column `@` alike in each dialect. The default is its text. */
  readonly printed?: Partial<Record<Dialect, string>>;
};

export type Shape = {
  readonly name: string;
  readonly key: readonly string[];
  readonly hasCursor: boolean;
  readonly columns: readonly Column[];
};

/** The printed values by column. A missing one is null. */
export type Row = Readonly<Record<string, string | null>>;
export type Contents = Shape & { readonly rows: readonly Row[] };

export type Mode =
  | "copy"
  | "append"
  | "replace"
  | "key"
  | "cursor"
  | "files"
  | "sync"
  | "masked"
  | "mirror";

export const MASK_SECRET = "secret of the oracle";
export const MASK_FLAGS = ["--mask=code=hash", "--mask=note=stars:2", "--mask-secret=file:secret"];

/** `before` has the rows of the target before the run. For `files`, `input` has all that ever arrived. */
export function expectTable(mode: Mode, before: readonly Row[], input: Contents): Contents {
  return { ...input, rows: expectRows(mode, before, input) };
}

function expectRows(mode: Mode, before: readonly Row[], input: Contents): readonly Row[] {
  switch (mode) {
    case "copy":
    case "replace":
    case "files":
    case "sync":
    case "mirror":
      return input.rows;
    case "append":
      return [...before, ...input.rows];
    case "key":
      return upsert(before, input.rows, ["id"]);
    case "cursor":
      return input.hasCursor ? upsert(before, input.rows, input.key) : input.rows;
    case "masked":
      return input.rows.map(mask);
  }
}

/** The last row of each key wins, and no row is deleted. */
function upsert(before: readonly Row[], rows: readonly Row[], key: readonly string[]): Row[] {
  const keyOf = (row: Row) => JSON.stringify(key.map((name) => row[name]));
  return [...new Map([...before, ...rows].map((row) => [keyOf(row), row])).values()];
}

function mask(row: Row): Row {
  const code = createHmac("sha256", MASK_SECRET).update(row.code!).digest("hex");
  if (typeof row.note !== "string") return { ...row, code };
  const characters = [...row.note];
  const note = "*".repeat(characters.length - 2) + characters.slice(-2).join("");
  return { ...row, code, note };
}
