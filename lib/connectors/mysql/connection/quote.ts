/** Names and strings in statements, whatever `sql_mode` is. */
import { Buffer } from "node:buffer";
import { DOT_IN_NAME } from "../../../databases/sql/column_types.ts";
import { parseStatement, type Statement } from "../../../databases/tables/statement.ts";
import type { Server } from "./link.ts";

export function quoteName(name: string): string {
  return `\`${name.replaceAll("`", "``")}\``;
}

/** Of `table` or `database.table`. */
export function partsOf(table: string): [name: string, database?: string] {
  return table.split(".").map((it) => it.replaceAll(DOT_IN_NAME, ".")).reverse() as [string];
}

export function quoteTable(table: string): string {
  return partsOf(table).reverse().map((it) => quoteName(it ?? "")).join(".");
}

export function quoteText(text: string): string {
  if (!/['\\]/.test(text)) return `'${text}'`;
  if (text.includes("\\")) return `_utf8mb4 x'${Buffer.from(text).toString("hex")}'`;
  return `'${text.replaceAll("'", "''")}'`;
}

export function parseQuery(query: string, { hasEscapes }: Server): Statement {
  const strings = hasEscapes
    ? String.raw`'(?:[^'\\]|\\[^])*'|"(?:[^"\\]|\\[^])*"`
    : `'[^']*'|"[^"]*"`;
  // The server runs what is in `/*! */`.
  const comment = String.raw`(?:#|--(?=\s|$))[^\n]*|/\*(?!M?!)[^]*?\*/`;
  return parseStatement(query, { comment, quoted: `${strings}|\`[^\`]*\`` });
}
