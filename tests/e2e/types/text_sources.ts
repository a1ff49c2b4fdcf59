// The rows as CSV, as JSON lines and in SQLite, where values have no types or only few.

import { Buffer } from "node:buffer";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { TYPE_ROWS } from "../../../scripts/docs/type_table.ts";
import { type Cell, NAMES } from "./values.ts";

const BARE = ["boolean", "integer", "decimal", "float", "json", "list"];

/** Writes `in.csv`, `in.jsonl` and `in.db`. */
export async function writeTextSources(folder: string, given: readonly Cell[][]): Promise<void> {
  const rows = given.map((row) => row.map(inIsoNotation));
  const quoted = (cell: Cell) => cell === null ? "" : `"${cell.replaceAll('"', '""')}"`;
  const csv = [["id", ...NAMES], ...rows.map((row, id) => [id, ...row.map(quoted)])];
  await Deno.writeTextFile(join(folder, "in.csv"), `${csv.join("\n")}\n`);
  const fieldOf = (cell: Cell, i: number) =>
    `"${NAMES[i]}":${BARE.includes(TYPE_ROWS[i]!.type.kind) ? cell : JSON.stringify(cell)}`;
  const lines = rows.map((row, id) => `{"id":${id},${row.map(fieldOf)}}\n`);
  await Deno.writeTextFile(join(folder, "in.jsonl"), lines.join(""));
  using database = new DatabaseSync(join(folder, "in.db"));
  const columns = TYPE_ROWS.map(({ type, inSqlite }, i) =>
    `${NAMES[i]} ${type.kind === "bytes" ? "blob" : inSqlite}`
  );
  database.exec(`create table source (id integer primary key, ${columns})`);
  const insert = database.prepare(`insert into source values (?, ${NAMES.map(() => "?")})`);
  rows.forEach((row, id) => insert.run(id, ...row.map(inSqlite)));
}

function inIsoNotation(cell: Cell, i: number): Cell {
  const { type } = TYPE_ROWS[i]!;
  if (cell === null || type.kind !== "timestamp") return cell;
  return cell.replace(" ", "T") + (type.hasZone ? "Z" : "");
}

function inSqlite(cell: Cell, i: number): string | number | Uint8Array | null {
  const { kind } = TYPE_ROWS[i]!.type;
  if (cell === null) return null;
  if (kind === "boolean") return Number(cell === "true");
  if (kind === "float" && cell !== "NaN") return Number(cell);
  return kind === "bytes" ? Buffer.from(cell.slice(2), "hex") : cell;
}
