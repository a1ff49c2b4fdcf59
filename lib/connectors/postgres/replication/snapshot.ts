/** Reads the existing rows of a table. */
import {
  CatalogChanged,
  hasKey,
  type IsVisible,
  type ScannedRows,
  type Scanner,
} from "../../../databases/changes/ports.ts";
import { quoteText } from "../connection/database.ts";
import { messageOf, sqlState } from "../connection/errors.ts";
import { quoteName } from "../../../databases/sql/column_types.ts";
import { PermanentError } from "../../../steps/step.ts";
import { ReceivedLines } from "../../../databases/changes/received_lines.ts";
import type { Link, Wait } from "./link.ts";
import { type Table, treeOf } from "./tables.ts";
import { parseSnapshot, SNAPSHOT } from "./visibility.ts";
import { POSTGRES_LIMITS } from "../limits.ts";

const LONG_WAIT = { limitMs: POSTGRES_LIMITS.readMs };

export class PostgresScanner implements Scanner<Table> {
  constructor(private readonly link: Link) {}

  async begin(): Promise<IsVisible> {
    await this.link.query(
      "begin read only isolation level repeatable read; set local lock_timeout = 100",
    );
    const [now] = await this.link.query<{ readonly snapshot: string }>(SNAPSHOT);
    const isVisible = parseSnapshot(now?.snapshot ?? "");
    return (xid) => isVisible(Number(xid));
  }

  async lock(table: Table): Promise<void> {
    await this.link.query("savepoint copy");
    await lockTable(this.link, table);
  }

  async *scan(
    table: Table,
    after: readonly string[],
    limit: number,
  ): AsyncGenerator<ScannedRows> {
    const select = `${selectOf(table, after)} ${limit < Infinity ? `limit ${limit}` : ""}`;
    // An interrupted read can continue only if the next scan has the same order.
    if (table.key.length === 0) await this.link.query("set local synchronize_seqscans = off");
    try {
      yield* copyRows(this.link, select, LONG_WAIT);
    } catch (error) {
      throw isEncodingError(error) ? encodingError(table, error) : error;
    }
  }

  async unlock(): Promise<void> {
    await this.link.query("rollback to copy");
  }

  async commit(): Promise<void> {
    await this.link.query("commit");
  }

  [Symbol.dispose](): void {
    this.link[Symbol.dispose]();
  }
}

/** The rows of a `select`, in the parts in which they arrive. */
export async function* copyRows(
  link: Link,
  select: string,
  wait: Wait,
): AsyncGenerator<ScannedRows> {
  for await (const lines of link.stream(`copy (${select}) to stdout`, wait)) {
    yield new ReceivedLines(lines.bytes, lines.ends);
  }
}

export function isEncodingError(error: unknown): boolean {
  return ["22021", "22P05"].includes(sqlState(error) ?? "");
}

/** Throws if a row has text that cannot be sent. */
export async function checkEncoding(link: Link, table: Table): Promise<void> {
  const columns = table.columns.map(({ name }) => `t.${quoteName(name)}`);
  const check = `select count(convert_to(row(${columns})::text, 'UTF8')) from ${fromOf(table)} t`;
  await link.query(check, LONG_WAIT).catch((error: unknown) => {
    throw isEncodingError(error) ? encodingError(table, error) : error;
  });
}

export function encodingError({ sqlName }: Table, error: unknown): PermanentError {
  return new PermanentError(
    `table ${sqlName} has text without a UTF-8 form (${
      messageOf(error)
    }); correct or delete its row`,
  );
}

export async function lockTable(
  link: Link,
  table: Table,
  limitMs: number = LONG_WAIT.limitMs,
): Promise<void> {
  const { oid, sqlName, revision } = table;
  await link.query(`select from ${fromOf(table)} limit 0`, {
    waitsFor: `a lock on table ${sqlName}; see pg_locks`,
    limitMs,
  }).catch((error: unknown) => {
    throw sqlState(error) === "42P01" ? new CatalogChanged() : error;
  });
  // A table that was rewritten since the snapshot looks empty in it.
  const changed = await link.query(`
    select from pg_class where oid = any(${treeOf(`${oid}::oid`)})
      and relfilenode <> 0 and relfilenode is distinct from pg_relation_filenode(oid)
    union all select where to_regclass(${quoteText(sqlName)})::oid is distinct from ${oid}::oid
    union all select from pg_attribute where attrelid = ${oid} and attnum > 0
      having md5(string_agg(xmin::text, ',' order by attnum)) <> '${revision}'
        or bool_or(not attisdropped and
          attname <> (pg_identify_object_as_address('pg_class'::regclass, attrelid, attnum)).object_names[3])`);
  if (changed.length > 0) throw new CatalogChanged();
}

function selectOf(table: Table, after: readonly string[]): string {
  const key = table.key.map(quoteName).join();
  const rest = after.length > 0 ? `(${key}) > (${after.map(quoteText).join()})` : "true";
  return `select ${table.columns.map(({ name }) => quoteName(name)).join()} from ${fromOf(table)}
    where (${table.filter ?? "true"}) and ${rest} ${hasKey(table) ? `order by ${key}` : ""}`;
}

export function fromOf({ kind, sqlName, partitions, includesChildTables }: Table): string {
  // An unlogged table can have partitions too.
  return kind === "p" || partitions.length > 0 || includesChildTables ? sqlName : `only ${sqlName}`;
}
