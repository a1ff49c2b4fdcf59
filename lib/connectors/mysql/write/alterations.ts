import { type Alteration, cannotAlter, type NewColumn } from "../../../databases/sql/dialect.ts";
import type { Table } from "../../../databases/sql/table_shape.ts";
import { lacksZone } from "../../../databases/sql/write/value_checks.ts";
import { WriteError } from "../../../steps/write_records.ts";
import type { Client } from "../connection/database.ts";
import { errorNumber, isLasting, messageOf, MISFITS } from "../connection/errors.ts";
import { quoteName, quoteTable, quoteText } from "../connection/quote.ts";
import { CREATED_FOR, type MysqlColumn } from "../columns/table.ts";
import { hasCollation, parseType } from "../columns/types.ts";

/** A value, a null or a repeated key does not fit. */
const DOES_NOT_FIT = [...MISFITS, 1048, 1062, 1138, 4025];
/** The row or the table is too wide. */
const TOO_WIDE = [1117, 1118];
/** An index has 3,072 bytes, and a character four. */
const [KEY_CHARS, ALL_KEY_CHARS] = [255, 640];
/** The digits that the shortest text of a float can need. */
const FLOAT_DIGITS = [6, 7, 8, 9];

/** For a sink. It compares strings by their bytes, and a space at the end counts. */
export function collationOf({ server }: Client): string {
  return server.isMariaDb ? "utf8mb4_nopad_bin" : "utf8mb4_0900_bin";
}

/** Without `collation`, it is for the user to run. */
export function statementOf(
  name: string,
  table: Table<MysqlColumn>,
  alteration: Alteration,
  collation?: string,
): string {
  const alter = `alter table ${quoteTable(name)}`;
  const columnOf = (name: string) =>
    table.columns.find((it) => it.name.toLowerCase() === name.toLowerCase());
  const define = ({ name, type }: NewColumn, key: readonly string[] = [], old = columnOf(name)) => {
    const comment = old?.comment ?? (collation && CREATED_FOR + name);
    const rule = old?.collation?.startsWith("utf8mb4") ? old.collation : collation ?? "utf8mb4_bin";
    const stored = key.some((it) => it.toLowerCase() === name.toLowerCase())
      ? keyType(type, key.length)
      : type;
    return `${quoteName(name)} ${stored}${
      hasCollation(parseType(stored)) ? ` collate ${rule}` : ""
    }` +
      (old?.isAutoIncrement ? " auto_increment" : "") +
      (comment && !comment.includes("\\") ? ` comment ${quoteText(comment)}` : "");
  };
  const keyOf = (key: readonly string[]) =>
    key.length > 0 ? [`primary key (${key.map(quoteName).join(", ")})`] : [];
  switch (alteration.kind) {
    case "create": {
      const { columns, key } = alteration;
      const parts = [...columns.map((it) => define(it, key)), ...keyOf(key)];
      return `create table ${quoteTable(name)} (${parts.join(", ")}) engine = InnoDB`;
    }
    case "renameTable":
      return `rename table ${quoteTable(name)} to ${quoteTable(alteration.to)}`;
    case "add":
      return `${alter} ${alteration.columns.map((it) => `add column ${define(it)}`).join(", ")}`;
    case "rename": {
      const { name, to } = alteration;
      const old = columnOf(name);
      // Its comment has to name the new field, and only a whole definition can change that.
      const isPlain = old?.comment.startsWith(CREATED_FOR) && !old.hasDefault &&
        (!old.isNotNull || table.primaryKey.includes(old.name));
      return old && isPlain
        ? `${alter} change column ${quoteName(name)} ${
          define({ name: to, type: old.type }, [], { ...old, comment: CREATED_FOR + to })
        }`
        : `${alter} rename column ${quoteName(name)} to ${quoteName(to)}`;
    }
    case "retype":
      return `${alter} modify column ${define(alteration, table.primaryKey)}`;
    case "clear":
      return `delete from ${quoteTable(name)}`;
    case "allowNull":
      return `${alter} modify column ${define(columnOf(alteration.name) as MysqlColumn)}`;
    case "drop":
      return `${alter} drop column ${quoteName(alteration.name)}`;
    case "rekey": {
      const { key } = alteration;
      const long = key.flatMap((it) => columnOf(it) ?? []).filter(({ type }) =>
        keyType(type, 1) !== type
      );
      return `${alter} ${
        [
          ...table.primaryKey.length > 0 ? ["drop primary key"] : [],
          ...long.map((it) => `modify column ${define(it, key)}`),
          ...keyOf(key).map((it) => `add ${it}`),
        ].join(", ")
      }`;
    }
    default: {
      const rest: never = alteration;
      return rest;
    }
  }
}

/** A key needs a length. A number in it whose type is not known is taken for an integer. */
export function keyType(type: string, keyCount: number): string {
  const chars = Math.min(KEY_CHARS, Math.floor(ALL_KEY_CHARS / keyCount));
  if (type === "decimal(65,30)") return "decimal(65,0)";
  if (/^\w*blob$/.test(type)) return `varbinary(${chars})`;
  return /^(\w*text|json)$/.test(type) ? `varchar(${chars})` : type;
}

/** Returns the update that a widened column needs. MySQL gives the float 0.1 as the double 0.10000000149011612, and a time its own notation. */
function restoreValues(
  name: string,
  { columns }: Table<MysqlColumn>,
  { name: field, type, widenedFor }: Extract<Alteration, { kind: "retype" }>,
): string | undefined {
  if (widenedFor === undefined) return undefined;
  const column = quoteName(field);
  const update = `update ${quoteTable(name)} set ${column} =`;
  const { family } = columns.find((it) => it.name === field) ?? {};
  if (family === "float" && type === "double") {
    const shorter = FLOAT_DIGITS.map((digits) => {
      const value = `round(${column}, ${digits - 1} - floor(log10(abs(${column}))))`;
      return `when cast(${value} as float) = cast(${column} as float) then ${value}`;
    });
    return `${update} case ${shorter.join(" ")} else ${column} end where ${column} <> 0`;
  }
  if (family !== "datetime" || type !== "longtext") return undefined;
  const trimmed =
    `if(locate('.', ${column}), trim(trailing '.' from trim(trailing '0' from ${column})), ${column})`;
  return `${update} concat(replace(${trimmed}, ' ', 'T'), '${lacksZone(widenedFor) ? "" : "Z"}')`;
}

/** Commits the open transaction. */
export async function alter(
  client: Client,
  name: string,
  table: Table<MysqlColumn>,
  alteration: Alteration,
  mayClear: boolean,
): Promise<void> {
  const run = (it: Alteration) => client.execute(statementOf(name, table, it, collationOf(client)));
  try {
    await run(alteration).catch(async (error: unknown) => {
      if (!mayClear || !DOES_NOT_FIT.includes(errorNumber(error))) throw error;
      const column = alteration.kind === "retype" ? alteration.name : undefined;
      if (column === undefined || table.primaryKey.includes(column)) await run({ kind: "clear" });
      else {
        await run({ kind: "allowNull", name: column });
        await client.execute(`update ${quoteTable(name)} set ${quoteName(column)} = null`);
      }
      await run(alteration);
    });
    const update = alteration.kind === "retype"
      ? restoreValues(name, table, alteration)
      : undefined;
    if (update !== undefined) await client.execute(update);
  } catch (error) {
    const [number, isNew] = [
      errorNumber(error),
      alteration.kind === "create" || alteration.kind === "add",
    ];
    if (isNew && TOO_WIDE.includes(number)) throw new WriteError(messageOf(error), "record");
    if (isNew || !(isLasting(error) || DOES_NOT_FIT.includes(number))) throw error;
    throw cannotAlter(name, statementOf(name, table, alteration), error);
  }
}
