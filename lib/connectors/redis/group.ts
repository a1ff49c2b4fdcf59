import { Buffer } from "node:buffer";
import { crc32 } from "node:zlib";
import { RESP_TYPES } from "@redis/client";
import { messageOf, type Millis } from "../../base/mod.ts";
import { consumeQueue } from "../../steps/queues/consume_queue.ts";
import type { Queue, QueueDepth, QueueMessage } from "../../steps/queues/queue.ts";
import type { PartitionRead, SourceContext } from "../../steps/step.ts";
import { type Argument, type Client, linkTo } from "./client.ts";
import { EntryDecoder, toTextIfValid } from "./entries.ts";
import { type GroupState, readGroupState, toDepth } from "./group_state.ts";
import { CLAIM_AFTER_MS, type SourceOptions } from "./options.ts";
import { idBefore, NO_ID, timeOf } from "./position.ts";
import { ReadCount } from "./read_count.ts";
import { addToReadCount, countTrimmed, isCountConfirmed, mayHaveMissed } from "./trimmed.ts";

type GroupOptions = SourceOptions & { readonly group: string };

/** A pending entry that was deleted has no fields. */
type RawEntry = readonly [id: Buffer, fields: readonly Buffer[] | null];
type ReadReply = readonly (readonly [stream: Buffer, entries: readonly RawEntry[]])[] | null;
type ClaimReply = readonly [
  cursor: Buffer,
  entries: readonly RawEntry[],
  deleted: readonly Buffer[],
];

/** An entry cannot be read a second time for its bytes, as a page can. */
const AS_BYTES = { typeMapping: { [RESP_TYPES.BLOB_STRING]: Buffer } };
const CLAIM_INTERVAL_MS: Millis = 1_000;
const IDS_PER_COMMAND = 2_000;

export function consume(
  options: GroupOptions,
  context: SourceContext,
  read: PartitionRead,
): Promise<void> {
  const readCount = context.keep("read count", () => new ReadCount());
  const open = async (client: Client): Promise<Group> => {
    const isNew = await createIfMissing(client, options, context);
    return new Group(client, options, context, readCount, isNew);
  };
  return consumeQueue(linkTo(options, context), open, read, context);
}

/** Returns whether the group is new. A user that may not create it can still use an existing one. */
async function createIfMissing(
  client: Client,
  { stream, group, since }: GroupOptions,
  { status }: SourceContext,
): Promise<boolean> {
  const state = await readGroupState(client, stream, group);
  if ("deliveredId" in state) return false;
  const text = !state.exists
    ? `Redis had no stream ${stream}, so it is created; correct stream if you expect entries`
    : undefined;
  status.report({ kind: "warning", code: "input_empty", isEvent: true, key: "missing", text });
  const start = since === "latest" ? "$" : idBefore(since ? Date.parse(since) : 0);
  const create = ["XGROUP", "CREATE", stream, group, start, "MKSTREAM"];
  // Without this count, the server cannot tell what is trimmed before the first read.
  if (since === "latest") create.push("ENTRIESREAD", `${state.addedCount}`);
  if (since === undefined) create.push("ENTRIESREAD", `${state.addedCount - state.length}`);
  await client.sendCommand(create).catch((error: unknown) => {
    if (!messageOf(error).startsWith("BUSYGROUP")) throw error;
  });
  return true;
}

function idsOf(entries: readonly RawEntry[]): string[] {
  return entries.map(([id]) => id.toString());
}

/** A consumer group. The receipt of an entry is its id. */
class Group implements Queue<string> {
  readonly name: string;
  readonly ackWaitMs: Millis;
  readonly #consumer: string;
  readonly #decoder: EntryDecoder;
  readonly #field: Buffer | undefined;
  /** Where the entries continue that this consumer had before. Jobs can run side by side, so they leave those alone. */
  #ownCursor: string | undefined;
  #claimCursor = NO_ID;
  #claimedAt: Millis = -Infinity;
  #lastState: GroupState | undefined;
  #isCountConfirmed = false;
  /** Trimmed entries that are reported, and that the server still counts as unread. */
  #reportedCount = 0;

  constructor(
    private readonly client: Client,
    private readonly options: GroupOptions,
    private readonly context: SourceContext,
    private readonly readCount: ReadCount,
    readonly isNew: boolean,
  ) {
    this.name = `the group ${options.group} of the stream ${options.stream}`;
    this.ackWaitMs = options.claimAfter ?? CLAIM_AFTER_MS;
    this.#consumer = options.consumer ?? `conveyor-${context.pipelineId}`;
    this.#decoder = new EntryDecoder(options.field);
    this.#field = options.field === undefined ? undefined : Buffer.from(options.field);
    this.#ownCursor = context.mode.job === undefined ? NO_ID : undefined;
  }

  async fetch(room: number, waitMs: Millis): Promise<QueueMessage<string>[]> {
    if (room === 0) return [];
    const { clock } = this.context;
    while (this.#ownCursor !== undefined) {
      const entries = await this.#read(room, this.#ownCursor);
      this.#ownCursor = entries.at(-1)?.[0].toString();
      this.readCount.notePending(idsOf(entries));
      const deleted = entries.flatMap(([id, fields]) => fields === null ? id : []);
      await this.#reportDeleted(deleted);
      await this.#sendEach(deleted.map(String), (ids) => ["XACK", ...this.#keys, ...ids]);
      if (deleted.length < entries.length) return this.#toMessages(entries, true);
    }
    while (
      this.#claimCursor !== NO_ID || clock.monotonic() - this.#claimedAt >= CLAIM_INTERVAL_MS
    ) {
      const entries = await this.#claim(room);
      if (entries.length > 0) return this.#toMessages(entries, true);
    }
    // A read that waits would hide what is trimmed meanwhile.
    const [reported, entries] = await Promise.all([this.#readState(), this.#read(room, ">")]);
    const state = await this.#restoreCount(reported, entries);
    await this.#reportTrimmed(state, entries.length);
    if (entries.length === 0) {
      const wait = ["XREAD", "COUNT", "1", "BLOCK", `${waitMs}`, "STREAMS", this.options.stream];
      await this.client.sendCommand([...wait, state.highestId]);
    }
    return this.#toMessages(entries, false);
  }

  async acknowledge(receipts: readonly string[]): Promise<void> {
    const { stream, delete: deletes } = this.options;
    await Promise.all([
      this.#sendEach(receipts, (ids) => ["XACK", ...this.#keys, ...ids]),
      this.#sendEach(deletes ? receipts : [], (ids) => ["XDEL", stream, ...ids]),
    ]);
  }

  extend(receipts: readonly string[]): Promise<void> {
    return this.#setIdle(receipts, 0);
  }

  async measure(): Promise<QueueDepth> {
    return toDepth(await this.#readState());
  }

  /** Redis cannot take an entry back. One that looks idle is claimed at once. */
  close(unacknowledged: readonly string[]): Promise<void> {
    return this.#setIdle(unacknowledged, this.ackWaitMs);
  }

  get #keys(): readonly string[] {
    return [this.options.stream, this.options.group];
  }

  async #read(count: number, after: string): Promise<readonly RawEntry[]> {
    const { stream, group } = this.options;
    const range = ["COUNT", `${count}`, "STREAMS", stream, after];
    const command = ["XREADGROUP", "GROUP", group, this.#consumer, ...range];
    return (await this.client.sendCommand<ReadReply>(command, AS_BYTES))?.[0]?.[1] ?? [];
  }

  async #claim(count: number): Promise<readonly RawEntry[]> {
    const range = [`${this.ackWaitMs}`, this.#claimCursor, "COUNT", `${count}`];
    const command = ["XAUTOCLAIM", ...this.#keys, this.#consumer, ...range];
    const [cursor, entries, deleted] = await this.client.sendCommand<ClaimReply>(command, AS_BYTES);
    this.#claimCursor = cursor.toString();
    this.#claimedAt = this.context.clock.monotonic();
    await this.#reportDeleted(deleted);
    return entries;
  }

  async #readState(): Promise<GroupState> {
    const state = await readGroupState(this.client, this.options.stream, this.options.group);
    if ("deliveredId" in state) return state;
    throw new Error(`${this.name} was deleted`);
  }

  #setIdle(receipts: readonly string[], idleMs: Millis): Promise<void> {
    const claim = ["XCLAIM", ...this.#keys, this.#consumer, "0"];
    return this.#sendEach(receipts, (ids) => [...claim, ...ids, "IDLE", `${idleMs}`, "JUSTID"]);
  }

  async #sendEach(all: readonly string[], toCommand: (ids: string[]) => string[]): Promise<void> {
    const replies: Promise<unknown>[] = [];
    for (let at = 0; at < all.length; at += IDS_PER_COMMAND) {
      replies.push(this.client.sendCommand(toCommand(all.slice(at, at + IDS_PER_COMMAND))));
    }
    await Promise.all(replies);
  }

  /** A stream that is created again can have the same ids, so an id of a message also depends on its content. */
  #toMessages(entries: readonly RawEntry[], isRedelivered: boolean): QueueMessage<string>[] {
    return entries.flatMap(([rawId, fields]) => {
      if (fields === null) return [];
      const id = rawId.toString();
      const { payload, metadata, error } = this.#decoder.decode([id, this.#toArguments(fields)]);
      const checksum = metadata === undefined
        ? crc32(payload)
        : fields.reduce((sum, it) => crc32(it, sum), 0);
      return {
        content: { payload, metadata, error, eventTimeMs: timeOf(id) },
        id: `${id}/${checksum.toString(36)}`,
        isRedelivered,
        receipt: id,
      };
    });
  }

  /** The value of `field` is the payload, and so stays bytes. */
  #toArguments(fields: readonly Buffer[]): Argument[] {
    const isOnlyField = fields.length === 2 && this.#field?.equals(fields[0] as Buffer);
    return isOnlyField
      ? [this.options.field as string, fields[1] as Buffer]
      : fields.map(toTextIfValid);
  }

  async #reportDeleted(ids: readonly Buffer[]): Promise<void> {
    if (ids.length === 0) return;
    await this.context.status.report({
      kind: "vanished",
      key: `${this.#keys.join(" ")} pending ${ids[0]}`,
      text: `${ids.length} entries of the stream ${this.options.stream} were deleted while their ` +
        "consumer had not acknowledged them; let the stream keep more entries",
    });
  }

  /** Returns the state with a count that a restart of the server has not reset. */
  async #restoreCount(reported: GroupState, fetched: readonly RawEntry[]): Promise<GroupState> {
    const state = this.readCount.correct(reported);
    this.readCount.noteRead(state, idsOf(fetched));
    const { readCount = 0 } = state;
    const missingCount = readCount - (reported.readCount ?? readCount);
    if (missingCount > 0 && this.#lastState === undefined) {
      const expected = readCount + fetched.length;
      await addToReadCount(this.client, this.options, { expected, missingCount });
    }
    return state;
  }

  async #reportTrimmed(state: GroupState, fetchedCount: number): Promise<void> {
    const { client, options, options: { stream, group } } = this;
    const goneCount = state.addedCount - state.length;
    if (this.#lastState === undefined && !this.isNew && mayHaveMissed(state)) {
      this.#reportDoubt(goneCount, "it has no count before its first read");
    }
    const trimmedCount = countTrimmed(state, this.#lastState);
    this.#lastState = state;
    this.#isCountConfirmed ||= isCountConfirmed(state);
    if (trimmedCount === 0 || trimmedCount === this.#reportedCount) return;
    // Only where read entries are deleted does a healthy stream start right behind its group.
    if (!this.#isCountConfirmed && state.deletedId !== NO_ID) {
      this.#reportDoubt(trimmedCount, "a restart of Redis can have reset its count");
    } else {
      await this.context.status.report({
        kind: "vanished",
        key: `${stream} ${group} ${goneCount}`,
        text: `${trimmedCount} entries of the stream ${stream} were deleted before the group ` +
          `${group} read them; let the stream keep more entries`,
      });
    }
    const raise = { expected: goneCount + fetchedCount, missingCount: trimmedCount };
    const isMarked = await addToReadCount(client, options, raise);
    this.#reportedCount = isMarked ? 0 : trimmedCount;
  }

  #reportDoubt(count: number, cause: string): void {
    this.context.status.report({
      kind: "warning",
      code: "input_missed",
      isEvent: true,
      key: "uncounted",
      text: `${this.name} may have missed ${count} entries that are gone; ${cause}`,
      remedy: "if the stream is trimmed, compare the target with what was added",
    });
  }
}
