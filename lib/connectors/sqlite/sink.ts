import * as z from "zod";
import { sink } from "../../steps/define_step.ts";
import { checkTemplate } from "../../steps/options/template.ts";
import {
  CHANGE_DETAILS,
  checkTableOptions,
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
  details:
    `Fields of the JSON payload become columns of the same name; nested ones are stored as JSON text,
booleans as 1 and 0. With a \`key\`, a record that is repeated changes nothing, and fields that a record does
not have keep their value. Without a \`key\` or \`exactlyOnce\`, a repeated record adds another row. Records are written in their
order. A field for a generated column is ignored. A record whose row \`raise(ignore)\` or \`on conflict ignore\` skips in a table
is a dead letter, unless the sink has \`trustTriggers\`.

Numbers keep their digits. A number that fits neither a 64-bit integer nor a double is stored as text if \`create\` has made
the column. In a column of yours for numbers, it is a dead letter, unless a [conversion](../types.md#conversions) allows
rounding. In a key, \`1\` and \`"1"\` are the same.

A missing table or column blocks the stage, as do [other errors](README.md#errors-and-warnings) that every record gets. A row
without a \`not null\` column that is new to the sink waits until a later row succeeds.
If you rename a column that \`create\` has made, it is not created again. If the file is deleted or replaced, the sink
opens the path again.

${CHANGE_DETAILS}`,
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
