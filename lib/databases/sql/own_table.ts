/** Creates a table in which a sink keeps its own facts. */
import { PermanentError } from "../../steps/step.ts";
import type { Connection, Dialect } from "./dialect.ts";
import type { Column } from "./table_shape.ts";

/** `user` says what needs the table, for the message. */
type OwnTable = { readonly name: string; readonly create: string; readonly user: string };

/** Throws PermanentError, with the statement, if the role may not. */
export async function createOwnTable<C extends Column>(
  dialect: Dialect<C>,
  connection: Connection<C>,
  signal: AbortSignal,
  { name, create, user }: OwnTable,
): Promise<void> {
  const run = (statement: string) =>
    connection.transaction(signal, (session) => session.execute(statement, []));
  const read = () => run(`select list from ${name} where 1 = 0`);
  // Creating needs a privilege, even if the table exists. It fails if another sink does it at the same time.
  await read().catch(() => run(create)).catch(async (thrown) => {
    if (await read().then(() => true, () => false)) return;
    await run("select 1").catch((error: unknown) => Promise.reject(dialect.toTableError(error)));
    const error = dialect.toTableError(thrown);
    if (!(error instanceof PermanentError)) throw error;
    throw new PermanentError(
      `${error.message}; ${user} needs to read and write a table: \`${create}\``,
    );
  });
}
