import * as z from "zod";
import { TARGET_ROWS_OPTION } from "../../databases/changes/options.ts";
import { checkOwnTables, EXCLUDE_OPTION } from "../../databases/changes/selection.ts";
import { source } from "../../steps/define_step.ts";
import { checkOptions, isTooLong, URL_OPTION } from "./connection/checks.ts";
import { dropSlotStatement, namesOf } from "./replication/names.ts";
import { POSTGRES_LIMITS } from "./limits.ts";
import { LOGIN_OPTIONS, LOGIN_SECRETS } from "../../steps/login_options.ts";

const OPTIONS = z.strictObject({
  url: URL_OPTION,
  ...LOGIN_OPTIONS,
  tables: z.array(z.string().min(1)).min(1).optional().meta({
    description:
      "Names such as `orders` and `shop.orders`, or patterns such as `order*`; all by default",
  }),
  exclude: EXCLUDE_OPTION,
  publication: z.string().min(1).refine((name) => !isTooLong(name), {
    error: `must be a name of at most ${POSTGRES_LIMITS.nameBytes} bytes`,
  }).optional().meta({ description: "Name of a publication that you manage" }),
  slot: z.string().regex(/^[a-z0-9_]{1,63}$/, {
    error: "must be 1 to 63 lower-case letters, digits and underscores",
  }).optional().meta({ description: "Name of a replication slot that you manage" }),
  snapshot: z.boolean().default(true).meta({
    description: "Whether to read the existing rows before the changes",
  }),
  targetRows: TARGET_ROWS_OPTION,
  oldValues: z.boolean().default(false).meta({
    description:
      "Whether an update has the old row as JSON in the metadata `old`; needs `alter table TABLE replica identity full`",
  }),
});

export const POSTGRES_CHANGES = source({
  name: "postgres_changes",
  summary: "Reads the rows of PostgreSQL tables, then every insert, update and delete",
  details: `It uses logical replication, which needs [a setup](../mirror.md).
\`url\` is that of the [\`postgres\` source](postgres.md#source), but must not lead through a pooler.

The payload is the row as a JSON object, with the values that the \`postgres\` source gives. The key is the primary
key, such as \`{"id":7}\`. The metadata are \`op\`, \`schema\`, \`table\`, \`lsn\` and, except for \`read\`, \`commit_time\`,
which is also the event time. Changes come in the order of their commits.

| \`op\`       | Payload                                                                    |
| ---------- | -------------------------------------------------------------------------- |
| \`read\`     | a row that existed before                                                  |
| \`insert\`   | the new row                                                                |
| \`update\`   | the new row; large values (from about 2 kB) that did not change are absent |
| \`delete\`   | the primary key; with \`replica identity full\`, the whole row               |
| \`truncate\` | \`{}\`                                                                       |

The metadata \`unchanged\` lists the absent columns of an update, such as \`["note"]\`.
A changed key is a \`delete\` and an \`insert\`, and so is every update of a table without a primary key. Generated
columns are absent unless the publication has them. The partitions of a table have its name.

Without \`slot\` and \`publication\`, the source creates and [drops](../mirror.md#the-slot) both, and keeps the publication equal to its tables. Named ones are created if they are missing at the first start, and never changed or
dropped. With \`publication\`, the default and the patterns select among its tables. The column lists and row filters of a publication apply to the existing rows too.`,
  example: `postgres_changes:
  url: { env: DATABASE_URL }
  tables: [orders, customers]`,
  options: OPTIONS,
  secrets: LOGIN_SECRETS,
  check: checkOptions,
  checkLoop: checkOwnTables,
  remoteState: {
    // A new publication is no reason to drop the slot.
    locate: (config) => ({ address: config.get("url"), name: config.get("slot") }),
    manualCleanUp({ slot, publication }, sourceId) {
      const text = (name: unknown) =>
        name === undefined || typeof name === "string" ? name : "NAME";
      const names = namesOf({ slot: text(slot), publication: text(publication) }, sourceId);
      const drop = names.ownsPublication ? `; drop publication ${names.publication}` : "";
      return `its slot retains WAL until you run \`${dropSlotStatement(names)}${drop}\``;
    },
  },
  input: () => "rereadable",
  changes: true,
  inspect: async (...args) => (await import("./connection/inspect.ts")).inspectConnection(...args),
  create: async (options, context) =>
    (await import("./open_changes_source.ts")).openChanges(options, context),
});
