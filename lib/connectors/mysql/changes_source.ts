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
  details: `It reads the binary log, which needs [a setup](../mysql.md). \`url\` is that of the
[\`mysql\` source](mysql.md#source), but must not lead through a proxy that splits reads from writes.

Records are like those of [\`postgres_changes\`](postgres_changes.md), with the values that the \`mysql\` source gives. These parts differ:

- Without a primary key, a unique index without nulls is the key. Without either, a \`delete\` has the whole row.
- An \`update\` has all columns, also large ones.
- \`schema\` is the database, and \`lsn\` the number of the log file and the offset in it.`,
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
