/** Reads the changes of a slot, and confirms those that are committed. */
import { sleep } from "../../../base/wait.ts";
import type { LogEvents, LogStream, Relation } from "../../../databases/changes/change_log.ts";
import type { Run, Tuple } from "../../../databases/changes/ports.ts";
import { quoteName } from "../../../databases/sql/column_types.ts";
import { PermanentError, StepUnavailableError } from "../../../steps/step.ts";
import type { Query } from "../connection/database.ts";
import { messageOf, sqlState } from "../connection/errors.ts";
import { POSTGRES_LIMITS } from "../limits.ts";
import { Decoder, type DecoderPorts } from "./decoder.ts";
import type { Link } from "./link.ts";
import { createLookups } from "./lookups.ts";
import { dropSlotStatement, type Names, startAgain } from "./names.ts";
import { formatLsn, parseLsn, type Position } from "./position.ts";
import { readFlushedLsn, readSlot } from "./slot.ts";
import { checkEncoding, isEncodingError } from "./snapshot.ts";
import type { Table } from "./tables.ts";

export type StreamPorts = DecoderPorts & {
  readonly query: Query;
  readonly run: Run;
  readonly hasMessages: boolean;
  readonly connect: () => Promise<Link>;
};

/** Between two confirmations. The server answers each with its place. */
const STATUS_MS = 1_000;
const CONFIRM_TRIES = 50;
const CONFIRM_POLL_MS = 20;

export class ReplicationStream implements LogStream<Table, Position> {
  readonly #decoder: Decoder;
  #link: Link | undefined;

  constructor(private readonly ports: StreamPorts) {
    this.#decoder = new Decoder(ports);
  }

  async *batches(): AsyncGenerator<LogEvents<Table, Position>> {
    try {
      yield* this.#replicate();
    } catch (error) {
      if (!isEncodingError(error)) throw this.#explain(error);
      yield await this.#passInvalidText(error);
    }
  }

  placeAfter(index: number): Partial<Position> {
    return this.#decoder.placeAfter(index);
  }

  complete({ table, format }: Relation<Table>, row: Tuple): Promise<Tuple> {
    const { query, run, tables, recent } = this.ports;
    return createLookups(query, run, tables, recent)(table, format, row);
  }

  /** The server may not read a confirmation that is followed by the end of the connection. */
  async confirm(): Promise<void> {
    const { query, names, cursor, run } = this.ports;
    const lsn = cursor().committedLsn;
    this.#link?.sendStatus(lsn, false);
    for (let tries = 0; tries < CONFIRM_TRIES; tries++) {
      if (parseLsn((await readSlot(query, names))?.confirmedLsn ?? "0/0") >= lsn) return;
      await sleep(run.context.timers, CONFIRM_POLL_MS, run.signal);
    }
  }

  async *#replicate(): AsyncGenerator<LogEvents<Table, Position>> {
    const { cursor, connect, run: { context: { timers } } } = this.ports;
    using link = this.#link = await connect();
    let cancelStatus = timers.after(STATUS_MS, function sendStatus() {
      link.sendStatus(cursor().committedLsn, true);
      cancelStatus = timers.after(STATUS_MS, sendStatus);
    });
    let isStalled = false;
    try {
      const wait = { limitMs: POSTGRES_LIMITS.silenceMs };
      for await (const messages of link.stream(this.#startCommand(), wait)) {
        // PostgreSQL cannot shut down while it has changes for a reader that does not read.
        const cancel = timers.after(POSTGRES_LIMITS.senderMs, () => {
          isStalled = true;
          link[Symbol.dispose]();
        });
        try {
          yield this.#decoder.decode(messages);
        } finally {
          cancel();
        }
        if (isStalled) return;
      }
    } finally {
      cancelStatus();
    }
    throw new StepUnavailableError("PostgreSQL has ended the replication; it may be shutting down");
  }

  #startCommand(): string {
    const { names: { slot, publication }, witness, hasMessages } = this.ports;
    // Replication commands know no escapes in strings.
    const list = quoteName(publication).replaceAll("'", "''");
    return `START_REPLICATION SLOT "${slot}" LOGICAL ${formatLsn(witness.startLsn)} ` +
      `(proto_version '1', publication_names '${list}'${hasMessages ? ", messages 'true'" : ""})`;
  }

  #explain(error: unknown): unknown {
    const { names } = this.ports;
    const problem = problemOfSlot(error, names);
    if (problem === undefined) return error;
    const drop = names.ownsSlot ? "" : `run \`${dropSlotStatement(names)}\`, `;
    return new PermanentError(`${problem}; ${drop}${startAgain(names)}`);
  }

  /** The server cannot send a change, also after its row was corrected. So the rest of the log is a gap. */
  async #passInvalidText(error: unknown): Promise<LogEvents<Table, Position>> {
    const { query, connect, tables: { catalog: { tables } } } = this.ports;
    const lsn = await readFlushedLsn(query);
    using link = await connect();
    for (const table of tables) await checkEncoding(link, table);
    const cause = `a change has text without a UTF-8 form (${messageOf(error)}), ` +
      "which PostgreSQL cannot send";
    return [
      { type: "gap", index: Infinity, tables, cause, remedy: "" },
      { type: "commit", place: { lsn, within: undefined, witness: { lsn, micros: 0n } } },
    ];
  }
}

/** Describes an error that only a new slot ends; undefined for any other. */
function problemOfSlot(error: unknown, { slot, publication }: Names): string | undefined {
  const message = messageOf(error);
  if (sqlState(error) === "42704" && /publication/.test(message)) {
    return `slot ${slot} has changes from a time without publication ${publication}`;
  }
  if (!/could not map filen|invalid internal value for enum/.test(message)) return undefined;
  return `PostgreSQL cannot decode slot ${slot} (${message}), as when a slot was created during a migration`;
}
