/** What a copy compares of a table between its runs: the rows, and a count in `conveyor_progress`. */
import { hash } from "node:crypto";
import { messageOf, STEP_LIMITS } from "../../../base/mod.ts";
import { PermanentError, type RunCountRequest } from "../../../steps/step.ts";
import { type Connection, PROGRESS_TABLE, type Session } from "../dialect.ts";
import { createProgressTable } from "../exactly_once/progress_table.ts";
import type { Column } from "../table_shape.ts";
import type { SqlTarget } from "../target.ts";

/** No pipeline can have this name, so deleting the progress of one keeps these rows. */
const OWNER = "copy runs";

/** Returns undefined, with a warning, after any error: a `statement_timeout` must not stop the load. */
export async function countRows<C extends Column>(
  { dialect, connection, context }: SqlTarget<C>,
  name: string,
  signal: AbortSignal,
): Promise<number | undefined> {
  const count = async (session: Session<C>): Promise<number> => {
    const { columns } = await session.readTable(name, undefined, false);
    return columns.length === 0 ? 0 : await session.countRows(name, STEP_LIMITS.countedRows);
  };
  try {
    return await inspect(connection, signal, count);
  } catch (error) {
    const cause = messageOf(dialect.toTableError(error));
    const text = `rows that table ${name} loses would not be noticed: ${cause}`;
    context.status.report({ kind: "warning", key: "row count", text });
    return undefined;
  }
}

/** Returns undefined, with a warning, if the role may not write the count. */
export async function countRuns<C extends Column>(
  { dialect, connection, context }: SqlTarget<C>,
  { name, id, isRaised }: RunCountRequest,
  signal: AbortSignal,
): Promise<number | undefined> {
  const list = hash("sha256", `${id} ${name}`, "hex").slice(0, 32);
  const fail = (error: unknown): never => {
    throw dialect.toTableError(error);
  };
  if (!isRaised) {
    return await inspect(connection, signal, (it) => readIfCreated(it, list)).catch(fail);
  }
  try {
    await createProgressTable(dialect, connection, signal, "the check");
    return await connection.transaction(signal, (it) => raise(it, list)).catch(fail);
  } catch (error) {
    if (!(error instanceof PermanentError)) throw error;
    const text = `a restore of table ${name} would not be noticed: ${error.message}`;
    context.status.report({ kind: "warning", key: "run count", text });
    return undefined;
  }
}

/** Changes nothing, as a dry run requires. */
function inspect<C extends Column>(
  connection: Connection<C>,
  signal: AbortSignal,
  body: (session: Session<C>) => Promise<number>,
): Promise<number> {
  return connection.inspect?.(signal, body) ?? connection.transaction(signal, body);
}

async function readIfCreated<C extends Column>(session: Session<C>, list: string): Promise<number> {
  const { columns } = await session.readTable(PROGRESS_TABLE, undefined, false);
  return columns.length === 0 ? 0 : await read(session, list);
}

async function read<C extends Column>(session: Session<C>, list: string): Promise<number> {
  const select = `select content from ${PROGRESS_TABLE} where list = ?`;
  const [row] = await session.execute(select, [list]);
  return Number(row?.content) || 0;
}

async function raise<C extends Column>(session: Session<C>, list: string): Promise<number> {
  const count = await read(session, list) + 1;
  const statement = count === 1
    ? `insert into ${PROGRESS_TABLE} (pipeline, content, list, last_number, write_number) ` +
      "values (?, ?, ?, '', '')"
    : `update ${PROGRESS_TABLE} set pipeline = ?, content = ? where list = ?`;
  await session.execute(statement, [OWNER, String(count), list]);
  return count;
}
