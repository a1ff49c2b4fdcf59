import { tableSource } from "../../databases/tables/table_source.ts";
import { source } from "../../steps/define_step.ts";
import { checkOptions, URL_OPTION } from "./connection/options.ts";
import { URL_DETAILS } from "./connection/url.ts";
import { WHOLE_ZERO_DATES_OPTION, whyNoZeroDates } from "./columns/zero_dates.ts";
import {
  checkInput,
  isReadWhole,
  loadsOf,
  newerCursor,
  pollingOptions,
  whyNotPolled,
} from "../../databases/tables/options.ts";
import { LOGIN_SECRETS } from "../../steps/login_options.ts";
import { findPeriodIn } from "../../databases/tables/period_parameters.ts";
import { SYNTAX } from "./connection/quote.ts";

export const MYSQL_SOURCE = source({
  name: "mysql",
  summary: "Reads a MySQL or MariaDB table or query: new and changed rows, or all in a job",
  details:
    `It works as the [\`postgres\` source](postgres.md#source) does, with [these types](../mysql.md#types). A cursor needs the privilege
\`process\`, to see open transactions and a \`truncate\`.

${URL_DETAILS}`,
  example: `mysql:
  url: { env: DATABASE_URL }
  table: orders
  cursor: [updated_at]`,
  options: pollingOptions(URL_OPTION, "Name of the table, or `database.table`", {
    zeroDates: WHOLE_ZERO_DATES_OPTION,
  }),
  secrets: LOGIN_SECRETS,
  check: (written) => [...checkOptions(written), ...checkInput(written)],
  whyJobOnly: (written) => whyNotPolled(written) ?? whyNoZeroDates(written),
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
      async (run) => (await import("./read_tables.ts")).openDatabase(options, run),
    ),
});
