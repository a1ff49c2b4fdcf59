/** Text in character sets whose mapping only the server knows. */
import type { QueryEvent } from "./events.ts";
import type { MysqlDatabase } from "./logged_database.ts";
import type { LoggedTables } from "./logged_tables.ts";
import type { Rows } from "./rows.ts";

const CONVERTED_VALUES = 200;

/** Adds the values that the images lack. */
export async function convertRows({ foreign }: Rows, database: MysqlDatabase): Promise<void> {
  for (let from = 0; from < foreign.length; from += CONVERTED_VALUES) {
    const some = foreign.slice(from, from + CONVERTED_VALUES);
    const list = some.map(({ charset, hex }, i) => `${toUtf8(hex, charset)} c${i}`);
    const [texts = []] = await database.use(({ rows }) => rows(`select ${list}`));
    for (const [i, { image, place }] of some.entries()) image[place] = texts[i];
  }
}

/** The statement as the server has read it, in the character set of its client. */
export async function textOf(
  { text, foreign }: QueryEvent,
  tables: LoggedTables,
  database: MysqlDatabase,
): Promise<string> {
  const charset = foreign && (await tables.charsets()).get(foreign.collation)?.name;
  if (foreign === undefined || charset === undefined || /^(utf8|binary)/.test(charset)) return text;
  const select = `select ${toUtf8(foreign.hex, charset)}`;
  return (await database.use(({ rows }) => rows(select)))[0]?.[0] ?? text;
}

function toUtf8(hex: string, charset: string): string {
  return `convert(convert(x'${hex}' using ${charset}) using utf8mb4)`;
}
