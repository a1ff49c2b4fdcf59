import * as z from "zod";
import { STEP_LIMITS } from "../../base/mod.ts";
import { source } from "../../steps/define_step.ts";
import { checkInput } from "../../steps/database/whole/options.ts";
import { readsWhole, readWhole } from "../../steps/database/whole/read_whole.ts";
import { checkPolled, pollingOptions, whyNotPolled } from "../../steps/database/polling/options.ts";
import { Reader } from "../../steps/database/polling/reader.ts";
import { checkOptions } from "./checks.ts";
import { Database, type Query } from "./database.ts";
import { sqlState, STATEMENT_TIMEOUT, unavailable } from "./errors.ts";
import { READER_NAME } from "./open_transactions.ts";
import { PostgresPolled } from "./polled.ts";
import { readRelation } from "./relation.ts";
import { URL_DETAILS } from "./url_details.ts";
import { openWhole } from "./whole_read.ts";
import { POSTGRES_LIMITS } from "./limits.ts";

const OPTIONS = pollingOptions(
  z.string().regex(/^postgres(ql)?:\/\//, {
    error: "must be a URL such as postgres://user@host:5432/database",
  }).meta({ description: "Connection URL; with a password it must be a reference" }),
  "Name of the table, or `schema.table`",
);

export const POSTGRES_SOURCE = source({
  name: "postgres",
  since: 1,
  summary: "Reads a PostgreSQL table or query: new and changed rows, or all in a job",
  details:
    `A row becomes a JSON object with its columns, numbers with all their digits. A job without \`--data-dir\`
[reads a table, a query or several tables whole](../export.md), and needs no cursor.

On a node and with \`--data-dir\`, rows are read in the
order of the cursor columns, which must rise with every row that is to be read: a serial id finds new rows,
a column \`updated_at\` also changed ones. The primary key of a table is added to them. Deletions are not
noticed; [\`postgres_changes\`](postgres_changes.md) sees them. The cursor columns need an index; without one, each batch scans the table.

A row is read only when every transaction that was open or prepared when it appeared has ended, since one of
them may still add a row before it. \`describe\` names a transaction that holds the source back; \`pg_dump\` and
vacuum do not. A time in whole seconds is read when its second has passed.

| Situation                                                                                  | Result                                                                                      |
| ------------------------------------------------------------------------------------------ | ------------------------------------------------------------------------------------------- |
| a cursor column is null                                                                    | the row is not read, and is counted as skipped; a job exits with 1                          |
| a time in the future                                                                       | with \`follow\`, the row is read at that time; a warning                                      |
| a key without a sequence, a sequence with \`cache\`, a date as the cursor, a standby server  | a warning: rows can be missed                                                               |
| \`truncate … restart identity\`                                                              | the table is read from its start; if it has already regrown to the position, only a warning |
| another \`table\`, other cursor columns                                                      | blocked until they are changed back or the offsets are deleted                              |
| an edited query, a table of the same name that was created again or is in another database | reading continues at the position; a warning                                                |

${URL_DETAILS}`,
  example: `postgres:
  url: { env: DATABASE_URL }
  table: orders
  cursor: [updated_at]`,
  options: OPTIONS,
  check: (written) => [...checkOptions(written), ...checkInput(written)],
  whyJobOnly: whyNotPolled,
  input: () => "rereadable",
  create: (options, context) => ({
    partitions: () => Promise.resolve([0]),
    async run(_partition, from, push, signal, progress) {
      if (readsWhole(context)) {
        const run = { push, progress, context, signal };
        const open = (cleanUp: AsyncDisposableStack) => openWhole(options, run, cleanUp);
        return await readWhole({ open, toError: unavailable }, from, run);
      }
      checkPolled(options);
      const { url } = options;
      const database = new Database({ url, connections: 1, applicationName: READER_NAME }, context);
      try {
        const query = createQuery(database, signal);
        const relation = await readRelation(query, options);
        const polled = new PostgresPolled(options, relation, query, context, signal);
        await new Reader(options, polled, context, { push, signal, from, progress }).poll();
      } catch (error) {
        throw signal.aborted ? error : unavailable(error);
      } finally {
        await database.close();
      }
    },
  }),
});

/** Runs each statement in a transaction. A server that works but is too slow gets more time. */
function createQuery(database: Database, signal: AbortSignal): Query {
  let limitMs: number = STEP_LIMITS.callTimeoutMs;
  return async <Row>(statement: string, parameters?: readonly string[]) => {
    for (;;) {
      try {
        return await database.transaction(
          signal,
          (query) => query<Row>(statement, parameters),
          limitMs,
        );
      } catch (error) {
        const { readMs } = POSTGRES_LIMITS;
        if (sqlState(error) !== STATEMENT_TIMEOUT || limitMs === readMs) throw error;
        limitMs = Math.min(2 * limitMs, readMs);
      }
    }
  };
}
