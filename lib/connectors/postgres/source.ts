import { tableSource } from "../../databases/tables/table_source.ts";
import { source } from "../../steps/define_step.ts";
import {
  checkInput,
  isReadWhole,
  loadsOf,
  newerCursor,
  pollingOptions,
  whyNotPolled,
} from "../../databases/tables/options.ts";
import { checkOptions, URL_OPTION } from "./connection/checks.ts";
import { URL_DETAILS } from "./connection/url_details.ts";
import { LOGIN_SECRETS } from "../../steps/login_options.ts";
import { findPeriodIn } from "../../databases/tables/period_parameters.ts";
import { SYNTAX, withPeriod } from "./connection/syntax.ts";

const OPTIONS = pollingOptions(
  URL_OPTION,
  "Name of the table, or `schema.table`",
);

export const POSTGRES_SOURCE = source({
  name: "postgres",
  summary: "Reads a PostgreSQL table or query: new and changed rows, or all in a job",
  details:
    `A row becomes a JSON object. A job without \`--data-dir\` [reads all rows](../export.md), and needs no cursor.

On a node and with \`--data-dir\`, rows are read in the order of the cursor columns, and then of the primary key. The cursor must rise with
every row that is to be read: a serial id finds new rows, and \`updated_at\` also changed ones. Give it an index, or each batch scans the table.
Deleted rows need [\`postgres_changes\`](postgres_changes.md) or [a sync](../sync.md).

A row is read only when every transaction that was open or prepared when it appeared has ended, since one of
them may still add a row before it. \`describe\` names a transaction that holds the source back; \`pg_dump\` and
vacuum do not. A time in whole seconds is read when its second has passed.

Both tables below are for a node. Jobs have [their own rules](../nightly-reference.md#tables).

| Situation                                                                                     | Result                                                                                                            |
| --------------------------------------------------------------------------------------------- | ----------------------------------------------------------------------------------------------------------------- |
| the cursor has nulls, has two times, is a key of text or UUIDs, or is a sequence with \`cache\` | blocked, since rows would be missed                                                                               |
| a standby server                                                                              | blocked, unless a time cursor has an \`overlap\`                                                                    |
| a time in the future                                                                          | with \`follow\`, the row is read at that time; a warning                                                            |
| \`truncate … restart identity\`                                                                 | the table is read from its start; if it has already regrown to the position and a sink has no key, only a warning |
| another \`table\`, other cursor columns                                                         | blocked until they are changed back or the offsets are deleted                                                    |
| an edited query, a table of the same name that was created again or is in another database    | all rows again if the sinks have a key; otherwise reading continues at the position, with a warning               |

A node also notices the following, usually within ten polls. It reads rows again only if all sinks have a \`key\` and there is no \`dedupe\`.

| Change                                                                                    | With a key                                     | Without   |
| ----------------------------------------------------------------------------------------- | ---------------------------------------------- | --------- |
| a column is added, renamed or retyped                                                     | all rows again, also if the key is added later | a warning |
| a new row gets the last cursor, and sorts before the position; up to 100,000 rows have it | those rows again                               | blocked   |
| a row with the last cursor changes; up to 200 rows have it                                | those rows again                               | a warning |
| PostgreSQL's table is truncated, and ends before the position                             | all rows again                                 | a warning |
| a row within \`overlap\` is new or changed                                                  | the whole overlap again; keep it short         | missed    |

${URL_DETAILS}`,
  example: `postgres:
  url: { env: DATABASE_URL }
  table: orders
  cursor: [updated_at]`,
  options: OPTIONS,
  secrets: LOGIN_SECRETS,
  check: (written) => [...checkOptions(written), ...checkInput(written)],
  whyJobOnly: whyNotPolled,
  newerValues: newerCursor,
  input: () => "rereadable",
  loads: loadsOf,
  isReadWhole,
  findPeriodSql: findPeriodIn("query", SYNTAX),
  inspect: async (...args) => (await import("./connection/inspect.ts")).inspectConnection(...args),
  create: (options, context) =>
    tableSource(
      options,
      context,
      async (run) => {
        const query = options.query && withPeriod(options.query, options.period);
        return (await import("./read_tables.ts")).openDatabase({ ...options, query }, run);
      },
    ),
});
