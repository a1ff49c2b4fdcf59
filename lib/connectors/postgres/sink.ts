import * as z from "zod";
import { sink } from "../../steps/define_step.ts";
import { integer } from "../../steps/options/schema.ts";
import { SERVER_SETTINGS_OPTION } from "../../steps/options/server_settings.ts";
import { checkTemplate, parseTemplate } from "../../steps/options/template.ts";
import { checkOptions, URL_OPTION } from "./connection/checks.ts";
import {
  CHANGE_DETAILS,
  checkTableOptions,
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
  details:
    `Fields of the JSON payload become columns of the same name; nested ones are stored as JSON.
With a \`key\`, a record that is repeated changes nothing, and fields that a record does not have keep
their value. Without a \`key\` or \`exactlyOnce\`, a repeated record adds another row. A batch has the same result as writing its
records one by one.

- A value that its column would round or cut, such as 1.2345 for \`numeric(9,2)\`, is a dead letter. [Types](../types.md) has
  the rules, and the conversions that allow it.
- A field for a generated column is ignored. An identity column takes the value of the record when its row
  is inserted, and a job advances its sequence at the end.
- A record whose row a trigger or rule skips is a dead letter. If that stores it elsewhere, set \`trustTriggers\`.
- \`null\` is SQL null, also in a JSON column, unless that column is \`not null\` or a database has given JSON null.

\`create\` uses the [types of the fields](../types.md), and widens its columns when needed. For a field without a type, the first value that is not null decides: \`numeric\`, \`text\`,
\`boolean\`, \`timestamptz\` or \`jsonb\`. Later strings are converted to that type: \`"12"\` to 12, \`"no"\` to false. \`"01067"\` and
\`"tomorrow"\` are dead letters. A created column has a comment that names its field, so it is not created again after a
rename. A column that is dropped while the step runs is not created again either.

Batches of 100 rows or more are loaded with \`COPY\` if there is no \`key\`, or if it is the primary key of a table that was empty.
That needs a plain table without triggers, rules or row level security. Arrays and composite values are loaded this way only if
they come unchanged from PostgreSQL. If \`COPY\` fails, as for a repeated key, the server logs the error, and the batch is written
with \`insert\`. The result is the same.

A missing table or column blocks the stage, as do [other errors](README.md#errors-and-warnings) that every record gets. A row
without a partition, or without a \`not null\` column that is new to the sink, waits until a later row succeeds.
After a statement has timed out, the sink writes smaller batches.

${CHANGE_DETAILS}

\`url\` is that of the [source](#source).`,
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
