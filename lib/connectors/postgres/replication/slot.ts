/** The replication slot of a source, and the server that has it. */
import { sleep } from "../../../base/wait.ts";
import type { Query } from "../connection/database.ts";
import { PermanentError, type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import type { Link } from "./link.ts";
import { dropSlotStatement, type Names, startAgain } from "./names.ts";
import { formatLsn, parseLsn } from "./position.ts";
import { POSTGRES_LIMITS } from "../limits.ts";

export type Slot = {
  /** It is a slot of `pgoutput` in the database of the connection. */
  readonly fits: boolean;
  readonly isLost: boolean;
  /** The process that uses it. */
  readonly pid: number | null;
  readonly confirmedLsn: string | null;
  readonly retainedBytes: number | null;
  /** Why it is lost, from PostgreSQL 17 on. */
  readonly reason: string | null;
  readonly isFailover: boolean;
  /** The setting `synchronous_standby_names`. */
  readonly standbyNames: string;
};

export type Server = {
  readonly database: string;
  readonly walLevel: string;
  readonly version: number;
  readonly isStandby: boolean;
  /** The end of its log. */
  readonly lsn: string;
  /** Since 1970. */
  readonly micros: string;
};

const SERVER = `
  select current_database() as database, current_setting('wal_level') as "walLevel",
    current_setting('server_version_num')::int as version, pg_is_in_recovery() as "isStandby",
    case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end::text as lsn,
    (extract(epoch from clock_timestamp()) * 1000000)::bigint::text as micros`;

const SLOT = `
  select coalesce(database = current_database() and plugin = 'pgoutput', false) as fits,
    (wal_status = 'lost' or to_json(s)->>'invalidation_reason' is not null) is true as "isLost", active_pid as pid,
    confirmed_flush_lsn::text as "confirmedLsn",
    (pg_current_wal_lsn() - restart_lsn)::float8 as "retainedBytes",
    to_json(s)->>'invalidation_reason' as reason, (to_json(s)->>'failover' = 'true') is true as "isFailover",
    current_setting('synchronous_standby_names') as "standbyNames"
  from pg_replication_slots s where slot_name = $1`;

const POLL_MS = 100;

export async function readServer(query: Query): Promise<Server> {
  const [server] = await query<Server>(SERVER) as [Server];
  return server;
}

/** Throws unless it can send changes. */
export function checkServer(server: Server): void {
  const problem = server.version < 130_000
    ? "postgres_changes needs PostgreSQL 13 or later; upgrade it, or use the source `postgres`"
    : server.isStandby
    ? "the server is a standby; connect to the primary"
    : server.walLevel !== "logical"
    ? `wal_level is ${server.walLevel}; run \`alter system set wal_level = logical\`, and restart ` +
      "PostgreSQL"
    : undefined;
  if (problem !== undefined) throw new PermanentError(problem);
}

export async function readFlushedLsn(query: Query): Promise<bigint> {
  const [now] = await query<{ lsn: string }>("select pg_current_wal_flush_lsn()::text as lsn");
  return parseLsn(now?.lsn ?? "");
}

export async function readSlot(query: Query, { slot }: Names): Promise<Slot | undefined> {
  return (await query<Slot>(SLOT, [slot]))[0];
}

/** Waits a moment if the slot is in use: a connection that was just closed may still have it. */
export async function readFreeSlot(
  query: Query,
  names: Names,
  { timers }: StepContext,
  signal: AbortSignal,
): Promise<Slot | undefined> {
  for (let waitedMs = 0;; waitedMs += POLL_MS) {
    const slot = await readSlot(query, names);
    if (slot === undefined || slot.pid === null || !slot.fits) return slot;
    if (waitedMs >= POSTGRES_LIMITS.slotWaitMs) {
      throw new StepUnavailableError(
        `slot ${names.slot} is in use by process ${slot.pid}; stop its reader, end it with ` +
          `\`select pg_terminate_backend(${slot.pid})\`, or set slot to another name`,
      );
    }
    await sleep(timers, POLL_MS, signal);
  }
}

/** Throws unless the slot has all changes from `lsn` on; without `lsn`, any. Returns where it starts. */
export function checkSlot(slot: Slot | undefined, names: Names, lsn: bigint | undefined): bigint {
  const refuse = (problem: string) => new PermanentError(`slot ${names.slot} ${problem}`);
  if (slot === undefined) {
    throw refuse(`is gone, and with it the changes that were not read; ${startAgain(names)}`);
  }
  if (!slot.fits) {
    throw refuse("belongs to another database or plugin than pgoutput; set slot to another name");
  }
  if (slot.isLost) {
    const drop = names.ownsSlot ? "" : `run \`${dropSlotStatement(names)}\`, `;
    const cause = slot.reason === "idle_timeout"
      ? "it was not used for too long; raise idle_replication_slot_timeout"
      : "PostgreSQL has removed WAL that was not read; raise max_slot_wal_keep_size";
    throw refuse(`is invalidated: ${cause}, ${drop}${startAgain(names)}`);
  }
  const confirmed = parseLsn(slot.confirmedLsn ?? "0/0");
  if (lsn === undefined || confirmed <= lsn) return confirmed;
  throw refuse(
    `is at ${slot.confirmedLsn}, but the source at ${
      formatLsn(lsn)
    }: the slot was created again or ` +
      `read by another program, or the offsets are from a backup; ${startAgain(names)}`,
  );
}

export function warnOfStandbyNames({ standbyNames }: Slot, { status }: StepContext): void {
  const warning =
    "synchronous_standby_names matches every name, so commits can wait for this source, " +
    "about a second each; list the standbys by their names";
  status.report({
    kind: "warning",
    code: "database_setup",
    key: "standby",
    text: standbyNames.includes("*") ? warning : undefined,
  });
}

export function hasFailover({ version }: Server): boolean {
  return version >= 170_000;
}

/** For a slot that an earlier version has created. */
export async function allowFailover(
  link: Link,
  query: Query,
  names: Names,
  server: Server,
): Promise<void> {
  const slot = hasFailover(server) ? await readSlot(query, names) : undefined;
  if (!slot?.fits || slot.isFailover || slot.isLost || slot.pid !== null) return;
  await link.query(`ALTER_REPLICATION_SLOT "${names.slot}" (FAILOVER true)`);
}
