/** What the catalog says about a table. */
import { STEP_ADVICE } from "../../../steps/advice.ts";
import { formatValue } from "../../../base/config/mod.ts";
import { checkLetterCase, DOT_IN_NAME } from "../../../databases/sql/column_types.ts";
import type { NameRules } from "../../../databases/sql/rows.ts";
import type { Column, Table } from "../../../databases/sql/table_shape.ts";
import type { Client } from "../connection/database.ts";
import { DENIED, errorNumber, messageOf, NO_TABLE } from "../connection/errors.ts";
import { partsOf, quoteName, quoteTable, quoteText } from "../connection/quote.ts";
import { type MysqlType, parseType } from "./types.ts";
import { MYSQL_LIMITS } from "../limits.ts";

export type MysqlColumn = Column & MysqlType & {
  readonly collation: string | null;
  readonly comment: string;
  readonly isBinaryJson: boolean;
  readonly isAutoIncrement: boolean;
  /** It is generated, and not stored. */
  readonly isVirtual: boolean;
  readonly hasDefault: boolean;
  /** An insert without it fails. */
  readonly isRequired: boolean;
};

export type Index = {
  readonly name: string;
  readonly isUnique: boolean;
  /** An expression has no name. */
  readonly columns: readonly string[];
  /** It has only the start of a value. */
  readonly hasPrefix: boolean;
};

export type MysqlTable = Table<MysqlColumn> & {
  /** Its `create table` statement, which changes with its definition. */
  readonly version: string;
  readonly indexes: readonly Index[];
  readonly isView: boolean;
  /** False for engines such as MyISAM. */
  readonly hasTransactions: boolean;
  readonly hasTriggers: boolean;
  readonly hasForeignKeys: boolean;
  readonly hasChecks: boolean;
};

/** In the comment of a column, followed by the name of its field. */
export const CREATED_FOR = "created for the field ";

const NO_SUCH_TABLE: MysqlTable = {
  ...{ version: "", columns: [], createdFields: [], primaryKey: [], indexes: [], isView: false },
  ...{ hasTransactions: true, hasTriggers: false, hasForeignKeys: false, hasChecks: false },
};

/** The version of a table of which the user may read only some columns. The server hides the others, and its definition. */
export const PARTIAL = "partial";

/** Returns `known` if nothing has changed. */
export async function readTable(
  client: Client,
  table: string,
  known?: MysqlTable,
  mayBePartial: boolean = known?.version === PARTIAL,
): Promise<MysqlTable> {
  const version = await readDefinition(client, table).catch(async (error: unknown) => {
    if (!mayBePartial || !DENIED.includes(errorNumber(error))) throw error;
    await client.rows(`select 1 from ${quoteTable(table)} limit 0`);
    return PARTIAL;
  });
  if (version === undefined) return NO_SUCH_TABLE;
  if (version === known?.version) return known;
  const columns = (await client.rows(`
    select column_name, column_type, is_nullable, column_default is null or (column_default = 'NULL' and is_nullable = 'YES'), extra, collation_name, column_comment
    from information_schema.columns where ${isTable(table)} order by ordinal_position`))
    .map((row) => toColumn(row.map((it) => it === null ? "" : String(it)), version, client));
  const parts = await client.rows(`
    select index_name, non_unique, column_name, sub_part from information_schema.statistics
    where ${isTable(table)} order by index_name, seq_in_index`);
  const indexes = Array.from(Map.groupBy(parts, ([name]) => name ?? ""), ([name, rows]): Index => ({
    ...{ name, isUnique: String(rows[0]?.[1]) === "0", columns: rows.map((it) => it[2] ?? "") },
    hasPrefix: rows.some((it) => it[3] !== null),
  }));
  const [[kind, transactions, triggers] = []] = await client.rows(`
    select table_type, (select transactions from information_schema.engines e where e.engine = t.engine),
      (select count(*) from information_schema.triggers where ${isTable(table, "event_object")})
    from information_schema.tables t where ${isTable(table)}`);
  return {
    ...{
      version,
      columns,
      indexes,
      isView: kind === "VIEW",
      hasTransactions: transactions !== "NO",
    },
    lacksTransactions: transactions === "NO"
      ? `has none; run \`alter table ${quoteTable(table)} engine = InnoDB\``
      : undefined,
    createdFields: columns.filter(({ comment }) => comment.startsWith(CREATED_FOR))
      .map(({ comment }) => comment.slice(CREATED_FOR.length)),
    primaryKey: indexes.find(({ name }) => name === "PRIMARY")?.columns ?? [],
    uniqueKeys: indexes.filter((it) => it.isUnique && !it.hasPrefix && it.name !== "PRIMARY").map((
      it,
    ) => it.columns),
    hasTriggers: Number(triggers) > 0,
    hasForeignKeys: /^ *CONSTRAINT .* FOREIGN KEY /m.test(version),
    hasChecks: / CHECK \((?!json_valid)/.test(version),
  };
}

/** The line of a column in `create table`. */
export function definitionOf({ name }: MysqlColumn, { version }: MysqlTable): string | undefined {
  const starts = [`${quoteName(name)} `, `"${name}" `];
  return version.split("\n").map((line) => line.trim().replace(/,$/, ""))
    .find((line) => starts.some((it) => line.startsWith(it)));
}

/** Whether a default or trigger may fill the column with the local time. */
export function takesLocalTime(column: MysqlColumn, table: MysqlTable): boolean {
  if (!/^(date|time|datetime)$/.test(column.family)) return false;
  return table.hasTriggers ||
    /\b(current_timestamp|now|curdate|curtime)\b/i.test(definitionOf(column, table) ?? "");
}

/** The server hides the tables without a privilege, and does not even say that one does not exist. */
export function seesAllTables({ rows }: Client, schema: string): Promise<boolean> {
  return rows(`select 1 from ${quoteName(schema)}.conveyor_no_such_table limit 0`)
    .then(() => true, (error: unknown) => {
      if (![NO_TABLE, ...DENIED].includes(errorNumber(error))) throw error;
      return !DENIED.includes(errorNumber(error));
    });
}

/** A condition for a view of `information_schema`. */
export function isTable(table: string, prefix: "table" | "event_object" = "table"): string {
  const [name, database] = partsOf(table);
  return `${prefix}_schema = ${database === undefined ? "database()" : quoteText(database)} and ` +
    `${prefix === "table" ? "table_name" : "event_object_table"} = ${quoteText(name)}`;
}

async function readDefinition(client: Client, table: string): Promise<string | undefined> {
  try {
    const [row] = await client.rows(`show create table ${quoteTable(table)}`);
    return String(row?.[1]).replace(/ AUTO_INCREMENT=\d+/, "");
  } catch (error) {
    if (errorNumber(error) === NO_TABLE) return undefined;
    // Reading a view needs no right to see its definition.
    if (/^SHOW VIEW command denied/.test(messageOf(error))) return "view";
    throw error;
  }
}

function toColumn(
  [name = "", written = "", nullable, lacksDefault, extra = "", collation, comment = ""]:
    readonly string[],
  definition: string,
  { server: { isMariaDb } }: Client,
): MysqlColumn {
  // In MariaDB, `json` is text with this check.
  const isJson = isMariaDb && [quoteName(name), `"${name}"`]
    .some((it) => definition.includes(`CHECK (json_valid(${it}))`));
  const type = parseType(isJson ? "json" : written);
  const [isNotNull, isAutoIncrement] = [nullable === "NO", /auto_increment/i.test(extra)];
  const isGenerated = /(virtual|stored) generated/i.test(extra);
  return {
    ...{
      ...type,
      name,
      comment,
      collation: collation || null,
      isNotNull,
      isGenerated,
      isAutoIncrement,
    },
    isVirtual: /virtual generated/i.test(extra),
    isBinaryJson: type.family === "json" && !isMariaDb,
    isZeroUnsigned: isMariaDb,
    hasDefault: lacksDefault !== "1",
    isRequired: isNotNull && lacksDefault === "1" && !isAutoIncrement && !isGenerated,
  };
}

export const NAME_RULES: NameRules = {
  value: {
    refuse: (value) =>
      /[.\0]/.test(value) ? "has a dot or a null character; return one name" : undefined,
  },
  mirrored: {
    refuse: (value) => value.includes("\0") ? "has a null character" : undefined,
    encode: (value) => value.replaceAll(".", DOT_IN_NAME),
  },
  checkTable(table, _isMirrored, advice = STEP_ADVICE) {
    const isSystem = /^(mysql|sys|information_schema|performance_schema)\./i.test(table);
    if (!isSystem && table.split(".").every(isName)) return undefined;
    return `${
      formatValue(table)
    } cannot be a table: ${NAME_RULE}, and is not that of a system table; ` +
      advice.changeTable;
  },
  checkNames(names, advice = STEP_ADVICE) {
    const invalid = names.find((name) => !isName(name));
    if (invalid !== undefined) {
      return `${formatValue(invalid)} cannot be a column: ${NAME_RULE}; ${advice.renameField}`;
    }
    return checkLetterCase(names, (it) => it.toLowerCase(), "MySQL");
  },
};

const NAME_RULE =
  `a name has 1 to ${MYSQL_LIMITS.nameChars} characters, no emoji and no space at its end`;

function isName(name: string): boolean {
  return name.length <= MYSQL_LIMITS.nameChars && !/^$|[\0\ud800-\udfff]|\s$/.test(name);
}
