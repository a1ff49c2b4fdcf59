/** Names and strings in statements, whatever `sql_mode` is. */
import { Buffer } from "node:buffer";
import { DOT_IN_NAME } from "../../../databases/sql/column_types.ts";
import {
  parseStatement,
  type Statement,
  type Syntax,
} from "../../../databases/tables/statement.ts";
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

export function parseQuery(query: string, server: Server): Statement {
  return parseStatement(query, syntaxOf(server));
}

/** The syntax in the default `sql_mode`. */
export const SYNTAX: Syntax = syntaxOf({ hasEscapes: true });

export function syntaxOf({ hasEscapes }: Pick<Server, "hasEscapes">): Syntax {
  const strings = hasEscapes
    ? String.raw`'(?:[^'\\]|\\[^])*'|"(?:[^"\\]|\\[^])*"`
    : `'[^']*'|"[^"]*"`;
  // The server runs what is in `/*! */`.
  const comment = String.raw`(?:#|--(?=\s|$))[^\n]*|/\*(?!M?!)[^]*?\*/`;
  return { comment, quoted: `${strings}|\`[^\`]*\`` };
}
