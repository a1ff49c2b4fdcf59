/** An index of `show create table`, in the terms of the target. */
import { type Index, plainSql, type Sql } from "../../../steps/capabilities/cutover/schema.ts";
import { quoteName } from "../../../databases/cutover/plan/sql.ts";
import type { MysqlType } from "../columns/types.ts";
import { columnsIn, type Reading, type TablePart, translateOrName } from "./columns.ts";
import { after, inside, splitList, type Token, wordOf } from "./tokens.ts";

/** The target refuses a row whose entry in a B-tree exceeds 2,704 bytes. */
const ENTRY_BYTES = 2_600;
const BYTES_PER_CHAR = 4;

export function toIndex(tokens: readonly Token[], reading: Reading): Index | undefined {
  const kind = wordOf(tokens[0]);
  const name = tokens.find((it) => it.kind === "name")?.text ?? "pkey";
  const list = inside(tokens.find((it) => it.kind === "group"));
  const own = { name, columns: columnsIn(list, reading) };
  if (!["primary", "unique", "key"].includes(kind)) {
    return reading.leaveOut(
      { ...own, topic: "search indexes", what: `${kind} index ${name}` },
      "the target has other means for that search",
    );
  }
  const isUnique = kind !== "key";
  const index: TablePart = {
    ...own,
    topic: isUnique ? "unique indexes" : "indexes",
    what: `index ${name}`,
  };
  const parts = splitList(list);
  const types = parts.map(([first]) => reading.columns.get(first?.text ?? ""));
  const fits = fitsInEntry(types);
  const [[only, prefix] = []] = parts;
  if (
    !isUnique && !fits && parts.length === 1 && only?.kind === "name" && prefix?.kind === "group"
  ) {
    const body = plainSql(`hash (${quoteName(only.text)})`, [only.text]);
    return { name, isUnique, body, key: [only.text], constraint: undefined };
  }
  const items: Sql[] = [];
  for (const [i, part] of parts.entries()) {
    // The mirror has made the whole columns its primary key.
    const item = toItem(part, index, reading, kind === "primary" || (fits && !isUnique), types[i]);
    if (item === undefined) return undefined;
    const isDescending = after(part, "desc") > 0 && !isUnique;
    items.push({ ...item, text: isDescending ? `${item.text} DESC` : item.text });
  }
  const columns = items.flatMap((it) => it.columns);
  const isTranslated = items.some((it) => it.isTranslated);
  const body = {
    text: `btree (${items.map(({ text }) => text).join(", ")})`,
    columns,
    needs: [],
    isTranslated,
  };
  const constraint = isTranslated || !isUnique
    ? undefined
    : kind === "primary"
    ? "primary key"
    : "unique";
  return { name, isUnique, body, key: isTranslated ? undefined : columns, constraint };
}

/** `isWhole`: a prefix is not needed. */
function toItem(
  [first, prefix]: readonly Token[],
  index: TablePart,
  reading: Reading,
  isWhole: boolean,
  type: MysqlType | undefined,
): Sql | undefined {
  if (first?.kind !== "name") {
    const sql = translateOrName(inside(first), index, reading);
    return sql && { ...sql, text: `(${sql.text})` };
  }
  const column = quoteName(first.text);
  const length = inside(prefix)[0]?.text;
  // MariaDB keeps long values unique by their hash.
  const text = isWhole || (length === undefined && bytesOf(type) < Infinity)
    ? column
    : length === undefined
    ? `md5(${column})`
    : `substr(${column}, 1, ${length})`;
  return { ...plainSql(text, [first.text]), isTranslated: text !== column };
}

export function fitsInEntry(types: readonly (MysqlType | undefined)[]): boolean {
  return types.reduce((sum, type) => sum + bytesOf(type), 0) <= ENTRY_BYTES;
}

function bytesOf(type: MysqlType | undefined): number {
  if (type?.family === "string") return BYTES_PER_CHAR * (type.size ?? Infinity);
  return type?.family === "bytes" ? type.size ?? Infinity : 16;
}
