import * as z from "zod";
import { isMap, keyNames } from "../../steps/options/schema.ts";
import {
  checkInput,
  hasOneInput,
  isReadWhole,
  loadsOf,
  NEEDS_ONE_INPUT,
  QUERY_OPTION,
  TABLES_OPTIONS,
} from "../../databases/tables/options.ts";
import { tableSource } from "../../databases/tables/table_source.ts";
import { source } from "../../steps/define_step.ts";
import { NEEDS_JOB } from "./errors.ts";
import { findPeriodIn } from "../../databases/tables/period_parameters.ts";
import { SYNTAX } from "./syntax.ts";
import { PERIOD_OPTION } from "../../steps/options/period.ts";

const OPTIONS = z.strictObject({
  path: z.string().min(1).meta({ description: "Path of the database file" }),
  table: z.string().min(1).optional().meta({ description: "Name of a table or view" }),
  query: QUERY_OPTION,
  period: PERIOD_OPTION,
  ...TABLES_OPTIONS,
  cursor: keyNames(z.string().min(1)).meta({
    description:
      "With `--data-dir`: columns by which new rows are found, such as `[updated_at]`; the primary key by default",
  }),
}).refine(hasOneInput, { error: NEEDS_ONE_INPUT, when: isMap });

export const SQLITE_SOURCE = source({
  name: "sqlite",
  summary: "Reads tables or a query of a SQLite database, in a job",
  details: `It opens the file read-only. Without \`--data-dir\` it [reads whole](../export.md).
All rows are first read in one transaction into a temporary file, so a slow sink holds no lock, and a sink can write
to the same database. If a pattern matches a virtual table, such as one of FTS5, name that table too, or exclude it.

With \`--data-dir\`, it continues by [its cursor](../nightly-reference.md#tables). Each run scans the whole table for its
types, and delivers only the new rows. Times are compared as text, so a column with several notations is refused.
To wait for an open transaction, the source takes the lock of writers for an instant. That needs the right to write to the file.

A column of SQLite can hold any value. So it gets its declared type only if all its values fit:

| Declared type                   | Values                                         | Type                                            |
| ------------------------------- | ---------------------------------------------- | ----------------------------------------------- |
| \`boolean\`                       | 0 and 1                                        | boolean                                         |
| \`decimal\`, \`numeric\`            | numbers                                        | decimal, with more digits if a value needs them |
| \`date\`, \`time\`                  | \`2026-03-01\`, \`12:00:00\`                       | date, time                                      |
| \`datetime\`, \`timestamp\`, \`date\` | \`2026-03-01 12:00:00\`, all with a zone or none | timestamp, written with \`T\`                     |
| \`json\`                          | JSON text                                      | JSON                                            |
| any                             | integers; reals; text; blobs                   | 64-bit integer; double; string; bytes           |
| any                             | numbers and text                               | string, with a warning                          |
| any                             | blobs or invalid text among other values       | bytes, with a warning                           |

In a column that the sink has created, long numbers are decimals again, and objects and lists are JSON.`,
  example: `sqlite:
  path: shop.db
  table: orders`,
  files: { isLocal: true },
  options: OPTIONS,
  check: checkInput,
  whyJobOnly: () => NEEDS_JOB,
  input: () => "rereadable",
  loads: loadsOf,
  isReadWhole,
  findPeriodSql: findPeriodIn("query", SYNTAX),
  create: (options, context) =>
    tableSource(
      options,
      context,
      async (run) => (await import("./read_tables.ts")).openDatabase(options, run),
    ),
});
