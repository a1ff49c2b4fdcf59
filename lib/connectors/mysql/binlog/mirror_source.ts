/** A `mysql_changes` source as `reread` and `verify` see it. Requests reach the running one through the log. */
import { toMirrored } from "../../../databases/changes/mirrored_tables.ts";
import type { Selection, SkippedTable } from "../../../databases/changes/selection.ts";
import type {
  MirroredTable,
  MirrorSource,
  ReadRequest,
} from "../../../steps/capabilities/mirror_ports.ts";
import type { Client, Database } from "../connection/database.ts";
import { DENIED, errorNumber, messageOf, NO_TABLE, READ_ONLY } from "../connection/errors.ts";
import { quoteName, quoteText } from "../connection/quote.ts";
import { MysqlRows } from "../read/row_reader.ts";
import type { ZeroDates } from "../columns/zero_dates.ts";
import { PermanentError } from "../../../steps/step.ts";
import { readCatalog, type Table } from "./catalog.ts";
import { formatOf } from "./logged_tables.ts";
import { type Names, REQUESTS_TABLE } from "./names.ts";
import { POSITION_FORMAT } from "./position.ts";
import { serverHash } from "./resume.ts";
import { readEnd } from "./server.ts";
import { explainHidden } from "./warnings.ts";

export class MysqlMirrorSource implements MirrorSource {
  readonly reader: MysqlRows;
  skipped: readonly SkippedTable[] = [];
  unusedExcludes: readonly string[] | undefined;
  whyHidden: string | undefined;
  #tables: readonly Table[] = [];

  constructor(
    private readonly database: Database,
    private readonly names: Names,
    private readonly selection: Selection,
    private readonly signal: AbortSignal,
    options: ZeroDates,
  ) {
    this.reader = new MysqlRows(database, signal, options);
  }

  async tables(): Promise<readonly MirroredTable[]> {
    const earlier = { tables: this.#tables };
    const catalog = await this.#use((client) => readCatalog(client, this.selection, [], earlier));
    this.#tables = catalog.tables;
    this.skipped = catalog.skipped;
    this.unusedExcludes = catalog.unusedExcludes;
    this.whyHidden = explainHidden(catalog);
    return catalog.tables.map((it) =>
      toMirrored(it, () => formatOf(it.columns, it.key, undefined))
    );
  }

  /** The table stays empty. */
  request(request: ReadRequest): Promise<void> {
    return this.#use(async (client) => {
      const { execute, server, link } = client;
      const own = server.database ?? request.schema;
      const schema = (await readEnd(client)).hasSchema(own) ? own : request.schema;
      const table = `${quoteName(schema)}.${REQUESTS_TABLE}`;
      const values = [this.names.source, JSON.stringify(request)].map(quoteText);
      const send = async () => {
        await execute("begin");
        const { insertId } = await execute(`insert into ${table} values (null, ${values})`);
        await execute(`delete from ${table} where id = ${insertId}`);
        await execute("commit");
      };
      try {
        await send().catch(async (error: unknown) => {
          if (errorNumber(error) !== NO_TABLE) throw error;
          await execute(`create table if not exists ${table} (id bigint auto_increment primary key,
            source text not null, request longtext not null) engine = InnoDB character set utf8mb4`);
          await send();
        });
      } catch (error) {
        link[Symbol.dispose]();
        if (![...DENIED, ...READ_ONLY].includes(errorNumber(error))) throw error;
        const remedy = DENIED.includes(errorNumber(error))
          ? `run \`grant create, select, insert, delete on ${table} to ${server.account}\``
          : "connect to the primary";
        throw new PermanentError(
          `reading rows again needs a write to the binary log (${messageOf(error)}); ${remedy}`,
        );
      }
    });
  }

  barrier(table: MirroredTable): Promise<(position: Uint8Array) => boolean> {
    return this.#use(async (client) => {
      const { lsn } = await readEnd(client);
      const server = serverHash(client.server);
      const oid = this.#tables.find(({ sqlName }) => sqlName === table.sqlName)?.oid;
      if (oid === undefined) throw new PermanentError(`table ${table.sqlName} is no longer read`);
      return (bytes: Uint8Array) => {
        const position = POSITION_FORMAT.decode(bytes);
        return position?.server === server && position.lsn >= lsn && position.tables.includes(oid);
      };
    });
  }

  #use<T>(task: (client: Client) => Promise<T>): Promise<T> {
    return this.database.use({ signal: this.signal }, task);
  }
}
