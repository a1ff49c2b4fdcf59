/** The binary log of a server: its settings, its end, and what of it other sessions see. */
import { sleep } from "../../../base/wait.ts";
import type { Run } from "../../../databases/changes/ports.ts";
import type { Client } from "../connection/database.ts";
import { DENIED, errorNumber } from "../connection/errors.ts";
import type { Server } from "../connection/link.ts";
import { quoteText } from "../connection/quote.ts";
import { PermanentError } from "../../../steps/step.ts";
import type { Charset } from "./columns.ts";
import { lsnOf } from "./events.ts";
import { GtidSet } from "./gtids.ts";

export type Settings = {
  readonly hasGtids: boolean;
  /** Rows that a foreign key changes are in the log. */
  readonly logsCascades: boolean;
  /** It does not log what it replicates. `all`: it is read-only, so there are no other changes. */
  readonly hidesReplicated: "all" | "some" | undefined;
};

/** The server does not log the changes of `tables`; by default, of any table. */
export class Unlogged extends PermanentError {
  constructor(message: string, readonly tables?: readonly number[]) {
    super(message);
  }
}

export type LogEnd = {
  readonly lsn: bigint;
  /** Whether the log has the changes of a database. */
  readonly hasSchema: (name: string) => boolean;
  /** It lacks those of some. */
  readonly isFiltered: boolean;
};

export type Start = {
  readonly lsn: bigint;
  readonly gtids: GtidSet | undefined;
  readonly isExact: boolean;
};

const REQUIRED = { binlog_format: "ROW", binlog_row_image: "FULL", binlog_row_metadata: "FULL" };
const NAMES = [
  ...[...Object.keys(REQUIRED), "log_bin", "gtid_mode", "innodb_native_foreign_keys"],
  ...["log_slave_updates", "log_replica_updates", "binlog_row_value_options"],
];
const POLL_MS = 5;
/** A commit that takes less time does not count as a blockage. */
const LATE_COMMIT_MS = 1_000;
const LATE_COMMIT = "the server has logged a transaction and not committed it yet; " +
  "`show processlist` says what it waits for, such as a semisynchronous replica";
const SNAPSHOT_TRIES = 100;
/** The largest timeout of a server on Windows. */
const PATIENCE_S = 2_147_483;

/** Throws unless the log has whole rows. */
export async function readSettings(client: Client): Promise<Settings> {
  const { rows, server } = client;
  const found = await rows(
    `show global variables where variable_name in ('${NAMES.join("', '")}')`,
  );
  const settings = new Map(found.map(([name, value]) => [name, value]));
  if (settings.get("log_bin") !== "ON") {
    throw new Unlogged(
      "the binary log is off; add `log_bin` to the server's configuration, and restart it",
    );
  }
  const required = {
    ...REQUIRED,
    ...settings.has("binlog_row_value_options") && { binlog_row_value_options: "" },
  };
  const wrong = Object.entries(required).filter(([name, value]) => settings.get(name) !== value);
  if (wrong.length > 0) {
    const statements = wrong.map(([name, value]) =>
      `set ${server.isMariaDb ? "global" : "persist"} ${name} = '${value}'`
    );
    throw new PermanentError(
      `the binary log lacks whole rows or their metadata; run \`${statements.join("; ")}\`` +
        (server.isMariaDb ? ", and add the same to the server's configuration" : ""),
    );
  }
  const logsReplicated =
    (settings.get("log_replica_updates") ?? settings.get("log_slave_updates")) !== "OFF";
  return {
    hasGtids: server.isMariaDb || settings.get("gtid_mode") === "ON",
    logsCascades: settings.get("innodb_native_foreign_keys") === "OFF",
    hidesReplicated: logsReplicated || !await isReplica(client)
      ? undefined
      : server.isReadOnly
      ? "all"
      : "some",
  };
}

/** A primary can be read-only too, and a replica writable. MariaDB's `show slave status` needs another privilege. */
async function isReplica({ rows, server }: Client): Promise<boolean> {
  if (!server.isMariaDb) {
    const statement = `show ${server.version < 80_022 ? "slave" : "replica"} status`;
    return (await rows(statement).catch(explainDenied(server))).length > 0;
  }
  if (Number((await rows("show global status like 'Slaves_running'"))[0]?.[1]) > 0) return true;
  return server.isReadOnly && Boolean((await rows("select @@global.gtid_slave_pos"))[0]?.[0]);
}

export async function readEnd({ rows, server }: Client): Promise<LogEnd> {
  const statement = server.isMariaDb || server.version < 80_200
    ? "show master status"
    : "show binary log status";
  const [[file, offset, only, ignored] = []] = await rows(statement).catch(explainDenied(server));
  if (!file) {
    throw new PermanentError("the binary log is off; add `log_bin` to the server's configuration");
  }
  return {
    lsn: lsnOf(file, Number(offset)),
    hasSchema: (name) =>
      only ? only.split(",").includes(name) : !ignored?.split(",").includes(name),
    isFiltered: Boolean(only || ignored),
  };
}

/** The end of the log, and the bytes from `lsn` to there. */
export async function measureLog(
  client: Client,
  lsn: bigint,
): Promise<{ readonly end: bigint; readonly bytes: number }> {
  const end = (await readEnd(client)).lsn;
  const offsetOf = (place: bigint): number => Number(BigInt.asUintN(32, place));
  const files = end >> 32n > lsn >> 32n
    ? await client.rows("show binary logs").catch(explainDenied(client.server))
    : [];
  const between = files.filter(([name]) => {
    const file = lsnOf(name ?? "", 0) >> 32n;
    return file >= lsn >> 32n && file < end >> 32n;
  }).reduce((sum, [, size]) => sum + Number(size), 0);
  return { end, bytes: Math.max(0, between + offsetOf(end) - offsetOf(lsn)) };
}

/** The name of the file that has `lsn`; undefined if it is gone. */
export async function findFile({ rows, server }: Client, lsn: bigint): Promise<string | undefined> {
  const files = await rows("show binary logs").catch(explainDenied(server));
  return files.find(([name]) => lsnOf(name ?? "", 0) >> 32n === lsn >> 32n)?.[0] ?? undefined;
}

export function explainDenied({ account }: Server): (error: unknown) => never {
  return (error) => {
    if (![...DENIED, 1045].includes(errorNumber(error))) throw error;
    throw new PermanentError(
      `the user may not read the binary log; run \`grant replication slave, replication client on *.* to ${account}\``,
    );
  };
}

/** Those that are committed. Undefined if they have tags. */
export async function readGtids({ rows, server }: Client): Promise<GtidSet | undefined> {
  const [[text] = []] = await rows(
    `select @@global.${server.isMariaDb ? "gtid_binlog_pos" : "gtid_executed"}`,
  );
  return GtidSet.parse(text ?? "");
}

/** Of MariaDB: the end of the transactions that are committed, or that the open snapshot has. */
async function readSnapshotEnd(
  { rows }: Client,
): Promise<{ readonly file: string; readonly offset: number }> {
  const status = new Map(
    (await rows("show status like 'binlog_snapshot%'")).map((
      [name, it],
    ) => [name?.toLowerCase(), it]),
  );
  return {
    file: status.get("binlog_snapshot_file") ?? "",
    offset: Number(status.get("binlog_snapshot_position")),
  };
}

export async function takeSnapshot({ execute }: Client, mayWrite = false): Promise<void> {
  // The connection is idle or blocked for as long as the sink takes no rows.
  await execute(`set wait_timeout = ${PATIENCE_S}, net_write_timeout = ${PATIENCE_S}
    /*M!100300 , idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0 */`);
  await execute("set transaction isolation level repeatable read");
  await execute(`start transaction ${mayWrite ? "" : "read only, "}with consistent snapshot`);
}

/**
 * Starts a transaction with a snapshot, and returns the end of the log that it has. MySQL does not tell that, so
 * this needs a moment without a commit. Without `isExact` there is no transaction, and rows can be read after
 * `waitUntilCommitted`.
 */
export async function startSnapshot(client: Client, hasGtids: boolean): Promise<Start> {
  const { rows, execute, server } = client;
  for (let tries = 1;; tries++) {
    const { lsn } = await readEnd(client);
    if (server.isMariaDb) {
      await takeSnapshot(client);
      const { file, offset } = await readSnapshotEnd(client);
      const select = `select binlog_gtid_pos(${quoteText(file)}, ${offset})`;
      const text = hasGtids ? (await rows(select))[0]?.[0] : undefined;
      const gtids = typeof text === "string" ? GtidSet.parse(text) : undefined;
      return { lsn: lsnOf(file, offset), gtids, isExact: true };
    }
    const isQuiet = await countAnonymous(client) === 0 &&
      !(await rows("select @@global.gtid_owned"))[0]?.[0];
    const gtids = hasGtids ? await readGtids(client) : undefined;
    await takeSnapshot(client);
    if (isQuiet && (await readEnd(client)).lsn === lsn) return { lsn, gtids, isExact: true };
    await execute("commit");
    if (tries === SNAPSHOT_TRIES) return { lsn, gtids, isExact: false };
  }
}

/** Transactions without a GTID that are in the log, and not committed yet. */
async function countAnonymous({ rows }: Client): Promise<number> {
  return Number(
    (await rows("show global status like 'Ongoing_anonymous_transaction_count'"))[0]?.[1] ?? 0,
  );
}

/**
 * A transaction is in the log before other sessions see it. Waits until they see those up to `lsn`, which are
 * `gtids`.
 */
export async function waitUntilCommitted(
  client: Client,
  { lsn, gtids }: { readonly lsn: bigint; readonly gtids?: GtidSet | undefined },
  { context, signal }: Run,
): Promise<void> {
  let [left, open] = [Infinity, 0];
  const isSeen = async () => {
    if (client.server.isMariaDb) {
      const { file, offset } = await readSnapshotEnd(client);
      return lsnOf(file, offset) >= lsn;
    }
    if (gtids !== undefined) return (await readGtids(client))?.contains(gtids) ?? true;
    // They commit in their order, so each fall of the count is that of the oldest ones.
    const now = await countAnonymous(client);
    [left, open] = [Math.min(left - Math.max(0, open - now), now), now];
    return left <= 0;
  };
  const { clock, timers, status } = context;
  const key = Symbol();
  const lateAt = clock.monotonic() + LATE_COMMIT_MS;
  try {
    while (!await isSeen()) {
      if (clock.monotonic() >= lateAt) status.report({ kind: "wait", key, text: LATE_COMMIT });
      await sleep(timers, POLL_MS, signal);
    }
  } finally {
    status.report({ kind: "wait", key, text: undefined });
  }
}

/** By the ids of their collations. */
export async function readCharsets(
  { rows, server }: Client,
): Promise<ReadonlyMap<number, Charset>> {
  const view = server.isMariaDb && server.version >= 101_000
    ? "collation_character_set_applicability"
    : "collations";
  const found = await rows(`select id, character_set_name, maxlen from information_schema.${view}
    join information_schema.character_sets using (character_set_name)`);
  return new Map(
    found.map(([id, name, bytes]) => [Number(id), { name: name ?? "", maxBytes: Number(bytes) }]),
  );
}
