/** A session outside UTC sends a `timestamp` as a local time, which can occur twice. So the server converts it first. */
import { utcOf } from "../columns/read_values.ts";
import { type NamedColumn, toColumn } from "../columns/result_columns.ts";
import type { Client } from "../connection/database.ts";
import { errorNumber } from "../connection/errors.ts";
import { avoidRepeatedHours, type Result } from "./repeated_hours.ts";
import type { Statement } from "../../../databases/tables/statement.ts";

export type UtcQuery = {
  readonly select: string;
  /** The columns of the user's query. Those of the family `timestamp` are in UTC. */
  readonly columns: readonly NamedColumn[];
};

/** Without a limit, MariaDB ignores the order of a derived table. */
const NO_LIMIT = "limit 18446744073709551615";
/** A second limit after the parenthesis would replace this one in older servers. */
const HAS_INNER_LIMIT = /\blimit\b[^()]*[)\s]+$/i;

/** Wraps a query for a session in the server's zone. Undefined if it can run as it is; the session may then be in UTC. */
export async function toUtcQuery(
  client: Client,
  { text, isOrdered }: Pick<Statement, "text" | "isOrdered">,
): Promise<UtcQuery | undefined> {
  const { link, wait } = client;
  const columns = (await link.prepare(text, wait)).map(toColumn);
  if (!columns.some(({ family }) => family === "timestamp")) return undefined;
  const names = columns.map((_, i) => `c${i}`);
  const list = columns.map(({ family }, i) => family === "timestamp" ? utcOf(`c${i}`) : `c${i}`);
  const wrap = (inner: string, selected = list.join()): string =>
    `with conveyor_rows (${names}) as (${inner}) select ${selected} from conveyor_rows`;
  const result: Result = {
    subject: "the query",
    columns: columns.map((it, i) => [`c${i}`, it]),
    selectOf: (selected) => wrap(text, selected),
  };
  if (!await avoidRepeatedHours(client, result)) return undefined;
  if (!isOrdered || HAS_INNER_LIMIT.test(text)) return { select: wrap(text), columns };
  const limited = wrap(`${text} ${NO_LIMIT}`);
  // The server refuses it if the query ends with a limit of its own.
  const select = await link.prepare(limited, wait).then(() => limited, (error: unknown) => {
    if (errorNumber(error) === 0) throw error;
    return wrap(text);
  });
  return { select, columns };
}
