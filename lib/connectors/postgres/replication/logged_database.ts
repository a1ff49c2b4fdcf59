import type { LoggedDatabase, Run, Scanner, Tuple } from "../../../databases/changes/ports.ts";
import type { Key } from "../../../steps/capabilities/mirror_ports.ts";
import type { Query } from "../connection/database.ts";
import { sqlState, unavailable } from "../connection/errors.ts";
import type { PostgresRows } from "../read/row_reader.ts";
import { quoteName } from "../../../databases/sql/column_types.ts";
import type { Link } from "./link.ts";
import { markOf } from "./marks.ts";
import { parseLsn } from "./position.ts";
import { PostgresScanner } from "./snapshot.ts";
import { type Table, treeOf } from "./tables.ts";
import { emit, RecentTransactions, waitForWriters } from "./visibility.ts";

const LOCK_NOT_AVAILABLE = "55P03";

export class PostgresDatabase implements LoggedDatabase<Table> {
  readonly locksView = "pg_locks";
  readonly recent: RecentTransactions = new RecentTransactions();
  readonly markOf = markOf;
  readonly toError = unavailable;

  constructor(
    private readonly query: Query,
    private readonly run: Run,
    readonly rows: () => PostgresRows,
    private readonly connect: () => Promise<Link>,
  ) {}

  isLogged({ membership }: Table): boolean {
    return membership !== "";
  }

  async estimateRows({ oid }: Table): Promise<number> {
    const [size] = await this.query<{ readonly total: number }>(
      `select sum(greatest(reltuples, 0))::float8 as total from pg_class where relkind = 'r'
         and oid = any(${treeOf("$1::oid")})`,
      [String(oid)],
    );
    return Math.round(size?.total ?? 0);
  }

  waitForWriters({ oid }: Table, onWait: (names: string) => void): Promise<void> {
    return waitForWriters(this.query, this.run, oid, onWait);
  }

  waitUntilVisible(): Promise<void> {
    return this.recent.waitUntilVisible(this.query, this.run);
  }

  async currentLsn(): Promise<bigint> {
    return parseLsn(await emit(this.query, "conveyor"));
  }

  async find(
    { sqlName, key, columns }: Table,
    keys: readonly Key[],
  ): Promise<(Tuple | undefined)[]> {
    // A cast to text can differ from the text of a value.
    const texts = columns.map(({ name }) => `t.${quoteName(name)}`)
      .map((it) => `case when num_nulls(${it}) = 0 then format('%s', ${it}) end`);
    const view = { table: sqlName, key, columns: [] };
    const found = await this.rows().select<{ tuple: Tuple }>(
      view,
      `array[${texts}] as tuple`,
      keys,
    );
    return found.map((row) => row?.tuple);
  }

  async openScanner(): Promise<Scanner<Table>> {
    return new PostgresScanner(await this.connect());
  }

  isLocked(error: unknown): boolean {
    return sqlState(error) === LOCK_NOT_AVAILABLE;
  }
}
