import * as z from "zod";
import { isMap } from "../../steps/options/schema.ts";
import {
  checkInput,
  hasOneInput,
  NEEDS_ONE_INPUT,
  QUERY_OPTION,
  TABLES_OPTIONS,
  WHOLE_SINCE,
} from "../../steps/database/whole/options.ts";
import { source } from "../../steps/define_step.ts";
import { NEEDS_JOB } from "./errors.ts";

const OPTIONS = z.strictObject({
  path: z.string().min(1).meta({ description: "Path of the database file" }),
  table: z.string().min(1).optional().meta({ description: "Name of a table or view" }),
  query: QUERY_OPTION,
  ...TABLES_OPTIONS,
}).refine(hasOneInput, { error: NEEDS_ONE_INPUT, when: isMap });

export const SQLITE_SOURCE = source({
  name: "sqlite",
  since: WHOLE_SINCE,
  summary: "Reads tables or a query of a SQLite database, in a job",
  details:
    `It [reads whole](../export.md), so it runs only with \`once\` and without \`--data-dir\`. The file is opened read-only.
All rows are first read in one transaction into a temporary file, so a slow sink holds no lock, and a sink can write
to the same database. A pattern selects neither views nor virtual tables, such as those of FTS5; a warning names the latter.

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
  create: (options, context) => ({
    run: async (read) =>
      (await import("./read_tables.ts")).readTables(options, { ...read, context }),
  }),
});
