import * as z from "zod";
import { ConveyorError } from "../../base/mod.ts";
import { type OpenLog, readChanges } from "../../steps/database/changes/change_reader.ts";
import {
  checkOwnTables,
  EXCLUDE_OPTION,
  SELECTION_SINCE,
  selectionFeatures,
} from "../../steps/database/changes/selection.ts";
import { source } from "../../steps/define_step.ts";
import type { Original } from "../../steps/database/mirror/ports.ts";
import { checkOptions, isTooLong } from "./checks.ts";
import { PostgresOrigin } from "./cutover/origin.ts";
import type { Origin } from "../../steps/database/cutover/ports.ts";
import { Database, type Query } from "./database.ts";
import { unavailable } from "./errors.ts";
import { READER_NAME } from "./open_transactions.ts";
import { PostgresLog } from "./replication/log.ts";
import { dropSlotStatement, type Names, namesOf } from "./replication/names.ts";
import { PostgresOriginal, rowsOf } from "./replication/original.ts";
import type { Position } from "./replication/position.ts";
import { readFreeSlot, readSlot } from "./replication/slot.ts";
import type { Table } from "./replication/tables.ts";
import { type SourceStep, type StepContext } from "../../steps/step.ts";
import { POSTGRES_LIMITS } from "./limits.ts";

const OPTIONS = z.strictObject({
  url: z.string().regex(/^postgres(ql)?:\/\//, {
    error: "must be a URL such as postgres://user@host:5432/database",
  }).meta({ description: "Connection URL; with a password it must be a reference" }),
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
  oldValues: z.boolean().default(false).meta({
    since: 4,
    description:
      "Whether an update has the old row as JSON in the metadata `old`; needs `replica identity full`",
  }),
});

type Options = z.output<typeof OPTIONS>;

export const POSTGRES_CHANGES = source({
  name: "postgres_changes",
  since: 3,
  summary: "Reads the rows of PostgreSQL tables, then every insert, update and delete",
  details:
    `It uses logical replication. [Mirroring a database](../mirror.md) shows how to set that up and what to watch.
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

Without \`slot\` and \`publication\`, the source creates both, keeps the publication equal to its tables, and drops both
when the pipeline is deleted. Named ones are created if they are missing at the first start, and never changed or
dropped. With \`publication\`, the default and the patterns select among its tables. The column lists and row filters of a publication apply to the existing rows too.`,
  example: `postgres_changes:
  url: { env: DATABASE_URL }
  tables: [orders, customers]`,
  options: OPTIONS,
  check: checkOptions,
  checkLoop: checkOwnTables,
  newerValues(written) {
    const isAll = written.tables === undefined && written.publication === undefined;
    const all = { name: "url without tables or publication", since: SELECTION_SINCE };
    return isAll ? [all] : selectionFeatures(written);
  },
  manualCleanUp({ slot, publication }, sourceId) {
    const text = (name: unknown) => name === undefined || typeof name === "string" ? name : "NAME";
    const names = namesOf({ slot: text(slot), publication: text(publication) }, sourceId);
    const drop = names.ownsPublication ? `; drop publication ${names.publication}` : "";
    return `its slot retains WAL until you run \`${dropSlotStatement(names)}${drop}\``;
  },
  input: () => "rereadable",
  hasChanges: true,
  create: (options, context) => new ChangesSource(options, context),
});

class ChangesSource implements SourceStep {
  readonly #names: Names;

  constructor(private readonly options: Options, private readonly context: StepContext) {
    this.#names = namesOf(
      options,
      `${context.pipelineId}/${context.stageId}`,
      context.job !== undefined,
    );
  }

  partitions(): Promise<readonly number[]> {
    return Promise.resolve([0]);
  }

  async run(...[_, from, push, stop, progress]: Parameters<SourceStep["run"]>): Promise<void> {
    const { options, context } = this;
    const names = this.#names;
    const openLog = (database: Database): OpenLog<Table, Position> => (run, cursor) => {
      const { signal } = run;
      const rows = (tables: readonly Table[]) => rowsOf(database, signal, () => tables);
      return new PostgresLog({
        options,
        names,
        query: queryOf(database, signal),
        rows,
        run,
        cursor,
      });
    };
    const run = { push, progress, context, signal: stop };
    await this.#withDatabase(
      stop,
      (_, database) => readChanges(openLog(database), options, from, run),
    );
  }

  withOriginal<T>(signal: AbortSignal, task: (original: Original) => Promise<T>): Promise<T> {
    return this.#withDatabase(
      signal,
      (query, database) =>
        task(new PostgresOriginal(database, query, this.#names, this.options, signal)),
    );
  }

  withOrigin<T>(signal: AbortSignal, task: (origin: Origin) => Promise<T>): Promise<T> {
    return this.#withDatabase(signal, (_, database) => task(new PostgresOrigin(database, signal)));
  }

  measure(signal: AbortSignal): Promise<void> {
    return this.#withDatabase(signal, async (query) => {
      const slot = await readSlot(query, this.#names);
      this.context.status.setRetainedBytes(slot?.retainedBytes ?? undefined);
    });
  }

  cleanUp(signal: AbortSignal): Promise<string | undefined> {
    const names = this.#names;
    return this.#withDatabase(signal, async (query) => {
      const slot = names.ownsSlot
        ? await readFreeSlot(query, names, this.context, signal)
        : await readSlot(query, names);
      if (slot?.fits && names.ownsSlot) await query(dropSlotStatement(names));
      if (names.ownsPublication) await query(`drop publication if exists ${names.publication}`);
      if (!slot?.fits || names.ownsSlot) return undefined;
      return `slot ${names.slot} stays, and retains WAL until you run \`${
        dropSlotStatement(names)
      }\``;
    });
  }

  async #withDatabase<T>(
    signal: AbortSignal,
    task: (query: Query, database: Database) => Promise<T>,
  ): Promise<T> {
    const options = { url: this.options.url, connections: 2, applicationName: READER_NAME };
    const database = new Database(options, this.context);
    try {
      return await task(queryOf(database, signal), database);
    } catch (error) {
      throw error instanceof ConveyorError ? error : unavailable(error);
    } finally {
      await database.close();
    }
  }
}

/** Each statement is a transaction. */
function queryOf(database: Database, signal: AbortSignal): Query {
  return (statement, parameters) =>
    database.transaction(signal, (query) => query(statement, parameters));
}
