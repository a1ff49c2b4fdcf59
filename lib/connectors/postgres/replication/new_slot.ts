/**
 * Creates a replication slot that can decode its changes. While PostgreSQL waits for open transactions, a new slot
 * can miss the commit of a migration. It then decodes with the catalog from before that migration.
 */
import { backoffPause } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import type { Run } from "../../../databases/changes/ports.ts";
import { StepUnavailableError } from "../../../steps/step.ts";
import { quoteText } from "../connection/database.ts";
import { messageOf, sqlState } from "../connection/errors.ts";
import { POSTGRES_LIMITS } from "../limits.ts";
import type { Link } from "./link.ts";
import type { Names } from "./names.ts";
import { parseLsn } from "./position.ts";
import { hasFailover, type Server } from "./slot.ts";
import type { Table } from "./tables.ts";

/** What the migrations do to a slot that has missed them. */
type Risks = {
  /** The slot sends rows with their former columns, or leaves out a table. */
  readonly mayBeWrong: boolean;
  /** The slot fails at a row of a new or rewritten table, also of one that is not published, or at a new label. */
  readonly mayFail: boolean;
};

/** The pause between two tries grows, since a migration has many statements. */
const BACKOFF = { initial: 100, max: 3_200 };
const STILL_MIGRATING = "migrations keep changing the columns or the publication of the tables; " +
  "a new slot needs a moment without one";
const NEXT_XID = "select pg_snapshot_xmax(pg_current_snapshot())::xid::text as xid";

/** Leaves `link` in a transaction that sees the database as of the returned LSN. */
export async function createSlot(
  link: Link,
  names: Names,
  server: Server,
  tables: readonly Table[],
  { context, signal }: Run,
): Promise<bigint> {
  const wait = { kind: "wait", key: Symbol() } as const;
  try {
    for (let tries = 1;; tries++) {
      const [{ xid }] = await link.query(NEXT_XID) as [{ readonly xid: string }];
      const lsn = await createOnce(link, names, server);
      const [risks] = await link.query(risksSince(xid, names, tables)) as [Risks];
      // Some databases create tables all the time.
      const isLastTry = tries >= POSTGRES_LIMITS.slotTries;
      if (!risks.mayBeWrong && (!risks.mayFail || isLastTry)) return lsn;
      if (isLastTry) context.status.report({ ...wait, text: STILL_MIGRATING });
      await link.query("rollback");
      await link.query(`DROP_REPLICATION_SLOT "${names.slot}"`);
      await sleep(context.timers, backoffPause(BACKOFF, tries), signal);
    }
  } finally {
    context.status.report({ ...wait, text: undefined });
  }
}

function risksSince(xid: string, { publication }: Names, tables: readonly Table[]): string {
  const isNew = `age(xmin) between 0 and age(${quoteText(xid)}::xid)`;
  const oids = `'{${tables.map(({ oid }) => oid).join()}}'::oid[]`;
  return `select
    exists (select from pg_attribute where attrelid = any(${oids}) and ${isNew})
      or exists (select from pg_publication_rel where ${isNew}
        and prpubid = (select oid from pg_publication where pubname = ${quoteText(publication)})
      ) as "mayBeWrong",
    exists (select from pg_class where relpersistence = 'p' and ${isNew})
      or exists (select from pg_enum where ${isNew}) as "mayFail"`;
}

async function createOnce(link: Link, { slot }: Names, server: Server): Promise<bigint> {
  await link.query("begin read only isolation level repeatable read");
  try {
    const [created] = await link.query<{ readonly consistent_point: string }>(
      `CREATE_REPLICATION_SLOT "${slot}" LOGICAL pgoutput ${
        hasFailover(server) ? "(SNAPSHOT 'use', FAILOVER true)" : "USE_SNAPSHOT"
      }`,
      {
        waitsFor: "open transactions in PostgreSQL, which hold up a new slot; see pg_stat_activity",
        limitMs: POSTGRES_LIMITS.readMs,
      },
    );
    return parseLsn(created?.consistent_point ?? "");
  } catch (error) {
    if (sqlState(error) !== "53400" && !/max_replication_slots/.test(messageOf(error))) throw error;
    throw new StepUnavailableError(
      `cannot create slot ${slot}: ${
        messageOf(error)
      }; drop one of pg_replication_slots, or raise ` +
        "max_replication_slots and restart PostgreSQL",
    );
  }
}
