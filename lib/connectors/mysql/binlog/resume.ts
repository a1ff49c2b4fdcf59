/** Whether a stored position is one of this server's log, and where the stream continues. */
import { crc32 } from "node:zlib";
import type { Run } from "../../../databases/changes/ports.ts";
import type { Database } from "../connection/database.ts";
import { errorNumber, messageOf } from "../connection/errors.ts";
import type { Server } from "../connection/link.ts";
import { PermanentError, StepUnavailableError } from "../../../steps/step.ts";
import { Undecodable } from "./bytes.ts";
import { dumpLog, LogGone } from "./dump.ts";
import { type Event, EventReader, eventsOf } from "./events.ts";
import type { GtidSet } from "./gtids.ts";
import { type Names, startAgain } from "./names.ts";
import type { Position } from "./position.ts";
import { readEnd, readGtids, type Settings } from "./server.ts";
import type { Transactions } from "./transactions.ts";

const CANNOT_READ_LOG = 1236;
/** Of that error: the others end a dump that can start again. */
const IS_MISSING =
  /purged|could not find|not in the master's binlog|more GTIDs|impossible position|> file size|missing|not contain/i;

export class Resumption {
  constructor(
    private readonly database: Database,
    private readonly names: Names,
    private readonly run: Run,
  ) {}

  /** Returns the position as one of `server`. Throws if that lacks transactions which were read. */
  async adopt(stored: Position, server: Server, { hasGtids }: Settings): Promise<Position> {
    const { database, names, run: { signal } } = this;
    const isSameServer = stored.server === serverHash(server);
    const gtids = hasGtids ? stored.gtids : undefined;
    const now = await database.use(
      { signal },
      async (it) => ({ gtids: await readGtids(it), end: await readEnd(it) }),
    );
    if (!isSameServer && (gtids === undefined || gtids.isEmpty)) {
      throw new PermanentError(
        `the committed offset belongs to another server, and has no GTIDs; change the URL back, or ${
          startAgain(names)
        }`,
      );
    }
    const isBehind = (gtids !== undefined && now.gtids?.contains(gtids) === false) ||
      (isSameServer && now.end.lsn < stored.lsn);
    if (isBehind || (isSameServer && !await this.#hasLast(stored))) {
      throw this.#wentBack();
    }
    if (isSameServer) return { ...stored, gtids };
    const places = { lsn: 0n, last: undefined, start: undefined, prepared: undefined };
    return { ...stored, server: serverHash(server), ...places };
  }

  /** Throws if the file of `lsn` is gone, or ends before it. */
  async startAt(lsn: bigint): Promise<Position["start"]> {
    const reader = new EventReader();
    for await (const _ of this.#events(lsn, reader)) {
      if (reader.created !== undefined) return { lsn, created: reader.created };
    }
    return undefined;
  }

  /** Reads the XA transactions again whose outcome is open. */
  async recover({ prepared, lsn }: Position, transactions: Transactions): Promise<void> {
    if (prepared === undefined) return;
    try {
      for await (const [event, end] of this.#events(prepared)) {
        if (end > lsn) break;
        for (const it of event.type === "compressed" ? eventsOf(event.body) : [event]) {
          if (transactions.take(it).ends) transactions.abandon();
        }
      }
    } catch (error) {
      // The commit of one that is not known counts as an event that cannot be decoded.
      if (!isMissing(error)) throw error;
    }
  }

  /** For an error of the stream. */
  explain(error: unknown): unknown {
    if (isMissing(error) && /diverged|more GTIDs/.test(messageOf(error))) return this.#wentBack();
    if (!isMissing(error)) {
      return errorNumber(error) === CANNOT_READ_LOG
        ? new StepUnavailableError(`MySQL: ${messageOf(error)}`)
        : error;
    }
    return new PermanentError(
      `the binary log no longer has the changes after the committed offset (${
        messageOf(error)
      }); raise ` +
        `binlog_expire_logs_seconds, then ${startAgain(this.names)}`,
    );
  }

  #wentBack(): PermanentError {
    return new PermanentError(
      "the server lacks transactions that were read: it was restored, is another one, or is a replica that is " +
        `behind; wait for the replica, or ${startAgain(this.names)}`,
    );
  }

  /** A restored server has other transactions at the same places, and with the same GTIDs. */
  async #hasLast({ last, start }: Position): Promise<boolean> {
    try {
      if (last === undefined) {
        return start === undefined || (await this.startAt(start.lsn))?.created === start.created;
      }
      for await (const [event] of this.#events(last.lsn)) {
        if (event.type !== "other") {
          return event.type === "begin" && event.lsn === last.lsn &&
            event.checksum === last.checksum;
        }
      }
      return false;
    } catch (error) {
      // After a change of gtid_mode, MySQL does not send the transactions from before it.
      if (error instanceof LogGone || /^cannot replicate/i.test(messageOf(error))) return true;
      if (error instanceof Undecodable || errorNumber(error) === CANNOT_READ_LOG) return false;
      throw error;
    }
  }

  async *#events(
    from: bigint,
    reader = new EventReader(),
  ): AsyncGenerator<readonly [event: Event, end: bigint]> {
    for await (const events of dumpLog(this.database, from, false, this.run)) {
      for (const bytes of events) yield [reader.read(bytes), reader.lsn];
    }
  }
}

export function serverHash({ id }: Server): number {
  return crc32(id);
}

/** To MariaDB, no GTID means its oldest file. */
export function startOf({ gtids, lsn }: Position, { isMariaDb }: Server): bigint | GtidSet {
  return gtids === undefined || (isMariaDb && gtids.isEmpty) ? lsn : gtids;
}

function isMissing(error: unknown): boolean {
  return error instanceof LogGone ||
    (errorNumber(error) === CANNOT_READ_LOG && IS_MISSING.test(messageOf(error)));
}
