import * as z from "zod";
import { sink } from "../../steps/define_step.ts";
import { checkTemplate } from "../../steps/options/template.ts";
import {
  checkTableOptions,
  SQL_SINK_DETAILS,
  sqlCapabilities,
  tableOptions,
} from "../../databases/sql/options.ts";
import type { Finding } from "../../steps/step.ts";
import { NAME_RULES } from "./table.ts";
import { findPeriodIn } from "../../databases/tables/period_parameters.ts";
import { SYNTAX } from "./syntax.ts";

const OPTIONS = z.strictObject({
  path: z.string().min(1).meta({ description: "Path of the database file, which is created" }),
  ...tableOptions("Name of the table; can contain `${…}`"),
  blobs: z.boolean().optional().meta({
    description:
      "Whether fields of the type `bytes` are stored as blobs, unless their column is `text`; true by default, except with `deletes`",
  }),
  triggers: z.boolean().default(false).meta({
    description: "Whether a mirror, a sync or a `replace` of several tables may fire triggers",
    since: 9,
  }),
});

export const SQLITE_SINK = sink({
  name: "sqlite",
  summary: "Writes records to a SQLite database, with nothing to install",
  details: `${SQL_SINK_DETAILS} Booleans are stored as 1 and 0.

In a key, \`1\` and \`"1"\` are the same.

If you rename a column that \`create\` has made, it is not created again. If the file is deleted or replaced, the sink
opens the path again.`,
  example: `sqlite:
  path: orders.db
  table: orders
  key: [id]
  create: true`,
  options: OPTIONS,
  check: (
    written,
  ) => [
    ...checkTableOptions(written),
    ...checkBlobs(written),
    ...checkTemplate("table", written.table),
  ],
  ...sqlCapabilities(NAME_RULES, (name) => name.toLowerCase()),
  findPeriodSql: findPeriodIn("replaceWhere", SYNTAX),
  isBulk: true,
  files: { isLocal: true, outputPath: (config) => config.get("path") },
  create: async (...args) => (await import("./open_sink.ts")).openSink(...args),
});

/** `verify` compares bytes as text. */
function checkBlobs({ blobs, deletes }: Readonly<Record<string, unknown>>): Finding[] {
  if (blobs !== true || deletes !== true) return [];
  return [{
    severity: "error",
    path: "blobs",
    message: "cannot be combined with deletes; remove one",
  }];
}
