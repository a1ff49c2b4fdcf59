import * as z from "zod";
import { sink } from "../../steps/define_step.ts";
import { checkOptions, URL_OPTION } from "./connection/options.ts";
import { integer } from "../../steps/options/schema.ts";
import { SERVER_SETTINGS_OPTION } from "../../steps/options/server_settings.ts";
import { checkTemplate, parseTemplate } from "../../steps/options/template.ts";
import {
  checkTableOptions,
  SQL_SINK_DETAILS,
  sqlCapabilities,
  tableOptions,
} from "../../databases/sql/options.ts";
import { NAME_RULES } from "./columns/table.ts";
import { LOGIN_OPTIONS, LOGIN_SECRETS } from "../../steps/login_options.ts";
import { findPeriodIn } from "../../databases/tables/period_parameters.ts";
import { SYNTAX } from "./connection/quote.ts";

const OPTIONS = z.strictObject({
  url: URL_OPTION,
  ...LOGIN_OPTIONS,
  ...tableOptions("Name of the table, or `database.table`; can contain `${…}`"),
  triggers: z.boolean().default(false).meta({
    description:
      "Whether a mirror, a sync or a `replace` of several tables may fire triggers, which MySQL cannot turn off; a mirror then also checks foreign keys",
  }),
  serverSettings: SERVER_SETTINGS_OPTION,
  connections: integer(1, 64).default(4).meta({ description: "Maximum number of connections" }),
});

export const MYSQL_SINK = sink({
  name: "mysql",
  summary: "Writes records to a MySQL or MariaDB table",
  details: `${SQL_SINK_DETAILS}
[MySQL and MariaDB](../mysql.md) lists the supported versions.

Values are stored unchanged, whatever the server's settings. These records are dead letters, unless a
[conversion](../types.md#conversions) allows the change:

- A value that its column would round, cut, pad or replace: 1.5 for an \`int\`, milliseconds for a \`datetime\`, an emoji for
  \`utf8mb3\`, a space at the end of a \`char\`, a number of 20 digits in \`json\`.
- A record that collides in a unique index with a row that has another key. Keys are compared exactly: with a collation
  that ignores case, \`"A"\` does not replace \`"a"\`.

Times are in ISO 8601. \`true\` and \`false\` are 1 and 0. A binary
column takes \`"\\\\x00ff"\` as hex.

For a field without a [type](../types.md), \`create\` chooses among \`decimal(65,30)\`,
\`longtext\`, \`tinyint(1)\`, \`datetime(6)\` and \`json\`, by the first value that is not null; in the key, \`decimal(65,0)\` and
\`varchar(255)\`. A new column stays even if its record is refused.`,
  example: `mysql:
  url: { env: DATABASE_URL }
  table: orders
  key: [id]
  create: true`,
  options: OPTIONS,
  secrets: LOGIN_SECRETS,
  check: ({ table, ...others }) => [
    ...checkTableOptions(others),
    ...checkOptions({
      ...others,
      table: typeof table === "string" && parseTemplate(table).sample("x"),
    }),
    ...checkTemplate("table", table),
  ],
  findPeriodSql: findPeriodIn("replaceWhere", SYNTAX),
  isBulk: true,
  ...sqlCapabilities(NAME_RULES),
  inspect: async (...args) => (await import("./connection/inspect.ts")).inspectConnection(...args),
  create: async (...args) => (await import("./open_sink.ts")).openSink(...args),
});
