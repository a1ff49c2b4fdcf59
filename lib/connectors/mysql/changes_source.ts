import * as z from "zod";
import { TARGET_ROWS_OPTION } from "../../databases/changes/options.ts";
import { checkOwnTables, EXCLUDE_OPTION } from "../../databases/changes/selection.ts";
import { source } from "../../steps/define_step.ts";
import { checkOptions, URL_OPTION } from "./connection/options.ts";
import { ZERO_DATES_OPTION } from "./columns/zero_dates.ts";
import { LOGIN_OPTIONS, LOGIN_SECRETS } from "../../steps/login_options.ts";

const OPTIONS = z.strictObject({
  url: URL_OPTION,
  ...LOGIN_OPTIONS,
  tables: z.array(z.string().min(1)).min(1).optional().meta({
    description:
      "Names such as `orders` and `shop.orders`, or patterns such as `order*`; all of the URL's database by default",
  }),
  exclude: EXCLUDE_OPTION,
  snapshot: z.boolean().default(true).meta({
    description: "Whether to read the existing rows before the changes",
  }),
  targetRows: TARGET_ROWS_OPTION,
  oldValues: z.boolean().default(false).meta({
    description:
      "Whether an update has the old row as JSON in the metadata `old`, and a delete the whole row",
  }),
  acceptUnlogged: z.array(z.enum(["cascades", "statements", "replication"])).optional().meta({
    description:
      "The [changes that the log may lack](../mysql.md); otherwise the source blocks if it can lack them",
    since: 9,
  }),
  zeroDates: ZERO_DATES_OPTION,
});

export const MYSQL_CHANGES = source({
  name: "mysql_changes",
  summary: "Reads the rows of MySQL or MariaDB tables, then every insert, update and delete",
  details:
    `It reads the binary log. [MySQL and MariaDB](../mysql.md) shows how to set that up and what to watch. \`url\` is that of the
[\`mysql\` source](mysql.md#source), but must not lead through a proxy that splits reads from writes.

The payload is the row as a JSON object, with the values that the \`mysql\` source gives. The key is the primary key, or else
a unique index without nulls, such as \`{"id":7}\`. The metadata are \`op\`, \`schema\` (the database), \`table\`, \`lsn\` (the number of
the log file and the offset in it) and, except for \`read\`, \`commit_time\`, which is also the event time. Changes come in the
order of their commits.

| \`op\`       | Payload                             |
| ---------- | ----------------------------------- |
| \`read\`     | a row that existed before           |
| \`insert\`   | the new row                         |
| \`update\`   | the new row                         |
| \`delete\`   | the key; without one, the whole row |
| \`truncate\` | \`{}\`                                |

A changed key is a \`delete\` and an \`insert\`, and so is every update of a table without a key. Virtual columns are absent.`,
  example: `mysql_changes:
  url: { env: DATABASE_URL }
  tables: [orders, customers]`,
  options: OPTIONS,
  secrets: LOGIN_SECRETS,
  check: checkOptions,
  checkLoop: checkOwnTables,
  input: () => "rereadable",
  changes: true,
  inspect: async (...args) => (await import("./connection/inspect.ts")).inspectConnection(...args),
  create: async (options, context) =>
    (await import("./open_changes_source.ts")).openChanges(options, context),
});
