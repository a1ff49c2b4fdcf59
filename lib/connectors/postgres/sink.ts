import * as z from "zod";
import { sink } from "../../steps/define_step.ts";
import { integer } from "../../steps/options/schema.ts";
import { SERVER_SETTINGS_OPTION } from "../../steps/options/server_settings.ts";
import { checkTemplate, parseTemplate } from "../../steps/options/template.ts";
import { checkOptions, URL_OPTION } from "./connection/checks.ts";
import {
  checkTableOptions,
  SQL_SINK_DETAILS,
  sqlCapabilities,
  tableOptions,
} from "../../databases/sql/options.ts";
import { CONVERT_OPTION, newerConversions } from "./convert/option.ts";
import { NAME_RULES } from "./write/table.ts";
import { LOGIN_OPTIONS, LOGIN_SECRETS } from "../../steps/login_options.ts";
import { findPeriodIn } from "../../databases/tables/period_parameters.ts";
import { SYNTAX } from "./connection/syntax.ts";

const OPTIONS = z.strictObject({
  url: URL_OPTION,
  ...LOGIN_OPTIONS,
  ...tableOptions("Name of the table, or `schema.table`; can contain `${…}`"),
  convert: CONVERT_OPTION,
  triggers: z.boolean().default(false).meta({
    description:
      "Whether triggers and foreign keys fire for the changes of a mirror, and with `replace`",
  }),
  sequences: z.boolean().default(true).meta({
    description:
      "For `once`: whether the sequences of a table are advanced past its rows at the end",
  }),
  serverSettings: SERVER_SETTINGS_OPTION,
  connections: integer(1, 64).default(4).meta({ description: "Maximum number of connections" }),
});

export const POSTGRES_SINK = sink({
  name: "postgres",
  summary: "Writes records to a PostgreSQL table",
  details: `${SQL_SINK_DETAILS} An identity
column takes the value of the record when its row is inserted.

For a field without a [type](../types.md), \`create\` chooses the column by the first value that is not null: \`numeric\`, \`text\`,
\`boolean\`, \`timestamptz\` or \`jsonb\`. Later strings are converted to that type: \`"12"\` to 12, \`"no"\` to false. \`"01067"\` and
\`"tomorrow"\` are dead letters. A column that you rename is not created again, nor is one that you drop while the step runs.

Batches of 100 rows or more are loaded with \`COPY\` if there is no \`key\`, or if it is the primary key of a table that was empty.
That needs a plain table without triggers, rules or row level security. If \`COPY\` fails, the server logs the error, and the batch is written
with \`insert\`.`,
  example: `postgres:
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
  newerValues: ({ convert }) => newerConversions(convert),
  findPeriodSql: findPeriodIn("replaceWhere", SYNTAX),
  isBulk: true,
  ...sqlCapabilities(NAME_RULES),
  cutover: true,
  inspect: async (...args) => (await import("./connection/inspect.ts")).inspectConnection(...args),
  create: async (...args) => (await import("./open_sink.ts")).openSink(...args),
});
