import { crc32 } from "node:zlib";
import { STEP_LIMITS } from "../../base/mod.ts";
import { baseNumber } from "../../steps/numbering.ts";
import { reportReadAgain } from "../../steps/read_again.ts";
import type { ServerLink } from "../../steps/servers/server_link.ts";
import { encodePosition, findPosition, StreamLag } from "../../steps/servers/stream_progress.ts";
import { endsWithInput, type PartitionRead, type SourceContext } from "../../steps/step.ts";
import { type Client, linkTo } from "./client.ts";
import { type Entry, EntryDecoder } from "./entries.ts";
import { EntryRecord } from "./entry_record.ts";
import { findHistory, type StreamState } from "./history.ts";
import type { SourceOptions } from "./options.ts";
import {
  idBefore,
  isBefore,
  NO_ID,
  numberOf,
  POSITION,
  type Position,
  timeOf,
} from "./position.ts";
import { type Page, readPage } from "./read_page.ts";

/** The server waits so long for a new entry. */
const WAIT_MS = 1_000;
/** Redis cannot limit the bytes of a read, so the count of entries starts low and follows their size. */
const MIN_COUNT = 4;
const MAX_COUNT = 2_000;
/** The engine keeps the distances between the numbers of a push as doubles. */
const MAX_DISTANCE = BigInt(Number.MAX_SAFE_INTEGER);

/** Reads a stream, until it fails or is stopped. */
export class StreamReader {
  readonly #link: ServerLink<Client>;
  readonly #lag: StreamLag;
  readonly #decoder: EntryDecoder;
  #count = MIN_COUNT;
  #lastNumber: bigint;

  constructor(
    private readonly options: SourceOptions,
    private readonly context: SourceContext,
    private readonly read: PartitionRead,
  ) {
    this.#link = linkTo(options, context);
    this.#lag = new StreamLag(options.stream, read, context);
    this.#decoder = new EntryDecoder(options.field);
    this.#lastNumber = read.from?.sequence ?? 0n;
  }

  async run(): Promise<void> {
    const { options: { stream, field }, context, read } = this;
    try {
      const position = findPosition(POSITION, stream, read, context) ?? await this.#start();
      const checksum = position.field === field ? position.checksum : undefined;
      await this.#follow({ ...position, field, checksum });
    } finally {
      await this.#link.close();
    }
  }

  async #start(): Promise<Position> {
    const { stream, since } = this.options;
    const { state } = await this.#readPage(NO_ID, 1);
    const start = since === "latest" ? state.lastId : idBefore(since ? Date.parse(since) : 0);
    const passedCount = since === "latest" ? state.addedCount : undefined;
    return this.#mark({ version: 1, stream, start, after: start, passedCount, floor: "0" });
  }

  async #follow(from: Position): Promise<void> {
    let position = from;
    let endId: string | undefined;
    for (;;) {
      const { state, entries } = await this.#readPage(position.after, this.#count);
      const known = entries[0]?.[0] === position.after ? entries[0] : undefined;
      const unread = known === undefined ? entries : entries.slice(1);
      const isAtEnd = entries.length < this.#count;
      const history = findHistory(position, {
        state,
        checksum: known && crc32(this.#decoder.decode(known).payload),
        restCount: isAtEnd ? unread.length : undefined,
      });
      if (history.kind !== "continued") {
        position = await this.#restart(position, history.kind, state);
        continue;
      }
      const { lostCount, passedCount } = history;
      if (lostCount !== 0) await this.#reportLoss(position, lostCount);
      if (passedCount !== position.passedCount) position = this.#mark({ ...position, passedCount });
      const records = this.#toRecords(unread, position);
      position = records.at(-1)?.toPosition() ?? position;
      await this.#push(records, position, state);
      const isDrained = isAtEnd && records.length === unread.length;
      if (endsWithInput(this.context.mode)) {
        if (isDrained || !isBefore(position.after, endId ??= state.lastId)) return;
      } else if (isDrained) await this.#waitForEntry(position);
    }
  }

  /** Returns records for as many entries as one push can have. */
  #toRecords(entries: readonly Entry[], from: Position): EntryRecord[] {
    const records: EntryRecord[] = [];
    let before = from;
    let bytes = 0;
    if (BigInt(from.floor) > this.#lastNumber) this.#lastNumber = BigInt(from.floor);
    for (const entry of entries) {
      let number = numberOf(entry[0]);
      if (number <= this.#lastNumber) {
        number = this.#lastNumber + 1n;
        before = { ...before, floor: `${number}` };
      }
      if (number - (records[0]?.sequence ?? number) > MAX_DISTANCE) break;
      const content = this.#decoder.decode(entry);
      records.push(new EntryRecord(entry[0], number, content, before, records.length));
      this.#lastNumber = number;
      bytes += content.payload.length;
      content.metadata?.forEach((value) => bytes += value.length);
      if (bytes > 2 * STEP_LIMITS.pushBytes) break;
    }
    // A counted number would name another entry after a restart, if earlier ones are deleted by then.
    if (before !== from) this.read.progress?.rebase();
    const fitting = Math.floor(STEP_LIMITS.pushBytes * records.length / (bytes + 1));
    this.#count = Math.max(MIN_COUNT, Math.min(MAX_COUNT, fitting, 8 * records.length));
    return records;
  }

  async #push(
    records: EntryRecord[],
    { passedCount }: Position,
    state: StreamState,
  ): Promise<void> {
    const countUnread = ({ addedCount }: StreamState): number | undefined =>
      passedCount === undefined ? undefined : Math.max(0, addedCount - passedCount);
    this.#lag.update(records, countUnread(state));
    if (records.length === 0) return;
    const measure = async () => countUnread((await this.#readPage(NO_ID, 1)).state);
    await this.#lag.follow(this.read.push(records), measure);
  }

  async #restart(
    position: Position,
    cause: "set_back" | "replaced",
    { firstId, lastId }: StreamState,
  ): Promise<Position> {
    const { stream, after } = position;
    const { status, clock } = this.context;
    const event = cause === "set_back" ? "has lost its newest entries" : "was deleted or replaced";
    await status.report({
      kind: "vanished",
      key: `${stream} ${cause} ${after} ${this.#lastNumber}`,
      text: `the stream ${stream} ${event}; any unread entries after ${after} are gone`,
    });
    // A sink can have records that were never committed. Only ids from the clock cannot repeat their numbers.
    const timeMs = timeOf(after) === undefined ? clock.wall() : 0;
    const floor = baseNumber("bytes", timeMs, { sequence: this.#lastNumber }, this.read.progress);
    const next = { ...position, floor: `${floor}`, checksum: undefined };
    if (cause === "set_back") {
      const start = isBefore(lastId, after) ? lastId : after;
      return this.#mark({ ...next, start, after: start, passedCount: undefined });
    }
    const isAllNew = firstId === undefined || isBefore(after, firstId);
    reportReadAgain(status, stream, { input: stream, reason: `it ${event}`, isAllNew });
    return this.#mark({ ...next, start: NO_ID, after: NO_ID, passedCount: 0 });
  }

  async #reportLoss(position: Position, count: number | undefined): Promise<void> {
    const { stream, after, passedCount } = position;
    const loss = count === undefined
      ? `entries of the stream ${stream} after ${after} may have been`
      : `${count} entries of the stream ${stream} were`;
    await this.context.status.report({
      kind: "vanished",
      key: `${stream} ${after} ${passedCount}`,
      text: `${loss} deleted before they were read; let the stream keep more entries`,
    });
  }

  async #readPage(from: string, count: number): Promise<Page> {
    const { stream } = this.options;
    const range = { stream, from, count };
    const page = await this.#link.call(this.read.signal, (client) => readPage(client, range));
    const text = page.state.exists
      ? undefined
      : `Redis has no stream ${stream}; add an entry to it, or correct stream`;
    this.context.status.report({ kind: "warning", code: "input_empty", key: "missing", text });
    return page;
  }

  async #waitForEntry({ stream, after }: Position): Promise<void> {
    const command = ["XREAD", "COUNT", "1", "BLOCK", `${WAIT_MS}`, "STREAMS", stream, after];
    await this.#link.call(this.read.signal, (client) => client.sendCommand(command));
  }

  #mark(position: Position): Position {
    this.read.progress?.mark(encodePosition(position));
    return position;
  }
}
