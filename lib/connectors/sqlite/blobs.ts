/** Bytes are blobs by default. Up to 0.8.0 they were text, and one column must not have both. */
import type { DatabaseSync } from "node:sqlite";
import { quoteName } from "../../databases/sql/column_types.ts";
import type { SqlOptions } from "../../databases/sql/options.ts";
import type { Row } from "../../databases/sql/rows.ts";
import { DecisionError } from "../../steps/step.ts";
import type { SqliteShape } from "./table.ts";

export type BlobOptions = Pick<SqlOptions, "deletes"> & { readonly blobs?: boolean | undefined };

const NOTATIONS = { hex: /^\\x[0-9a-f]*$/, base64: /^[A-Za-z0-9+/]+={0,2}$/ } as const;

/** The tables whose columns are checked. A table that is read again has a new shape. */
const CHECKED = new WeakSet<SqliteShape>();

/** `verify` compares bytes as text. */
export function storesBlobs({ blobs, deletes }: BlobOptions): boolean {
  return blobs ?? !deletes;
}

/** Throws DecisionError if the default would add blobs to a column whose first value is bytes as text. */
export function checkNotation(
  database: DatabaseSync,
  options: BlobOptions,
  table: SqliteShape,
  { shape, table: name }: Row,
): void {
  if (options.blobs !== undefined || options.deletes || CHECKED.has(table)) return;
  for (const { name: field, type } of shape?.fields ?? []) {
    const column = type.kind === "bytes" ? table.find(field) : undefined;
    if (type.kind !== "bytes" || column === undefined || column.affinity === "text") continue;
    const sql = quoteName(column.name);
    const { value } = database.prepare(
      `select substr(${sql}, 1, 100) as value from ${
        quoteName(name)
      } where ${sql} is not null limit 1`,
    ).get() ?? {};
    if (typeof value !== "string" || !NOTATIONS[type.encoding].test(value)) continue;
    throw new DecisionError({
      text: `column "${column.name}" of table ${name} has bytes as text; set blobs: false to ` +
        "keep that notation, or true to add blobs",
      options: [["blobs", "false"], ["blobs", "true"]],
    });
  }
  CHECKED.add(table);
}
