import { RetentionPolicy, type StreamInfo } from "@nats-io/jetstream";
import { sleep } from "../../base/wait.ts";
import { reportReadAgain } from "../../steps/read_again.ts";
import type { ServerLink } from "../../steps/servers/server_link.ts";
import { encodePosition, findPosition, StreamLag } from "../../steps/servers/stream_progress.ts";
import {
  endsWithInput,
  type PartitionRead,
  PermanentError,
  type SourceContext,
} from "../../steps/step.ts";
import { type Client, CODES, hasCode, linkTo } from "./client.ts";
import { MessageRecord } from "./message_record.ts";
import type { SourceOptions } from "./options.ts";
import { countTrimmed, POSITION, type Position } from "./position.ts";
import type { Pulled } from "./pull.ts";
import { Puller } from "./puller.ts";
import { isSameStream } from "./same_stream.ts";
import { Stall } from "./stall.ts";
import { coversSubject } from "./subjects.ts";

const ASK_AGAIN_MS = 3_000;
/** A source is never so many sequence numbers ahead of its committed offset. */
const BASE_STEP = 10_000_000_000;

/** Reads a stream, until it fails or is stopped. */
export class StreamReader {
  readonly #link: ServerLink<Client>;
  readonly #lag: StreamLag;
  readonly #stall: Stall;
  /** A job ends at this sequence number. */
  #end = Infinity;
  #hasEnded = false;

  constructor(
    private readonly options: SourceOptions,
    private readonly context: SourceContext,
    private readonly read: PartitionRead,
  ) {
    this.#link = linkTo(options, context);
    this.#lag = new StreamLag(options.stream, read, context);
    this.#stall = new Stall(options.stream, context.status);
  }

  async run(): Promise<void> {
    const { options, context, read } = this;
    let position = findPosition(POSITION, options.stream, read, context);
    try {
      for (;;) {
        const info = await this.#describe();
        if (endsWithInput(context.mode)) this.#end = Math.min(this.#end, info.state.last_seq);
        position = position ? await this.#resume(position, info) : await this.#start(info);
        const next = position.after + 1;
        const puller = await this.#ask((client) => Puller.open(client, options, next, info));
        position = await this.#follow(puller, position, info).finally(() => puller.close());
        if (this.#hasEnded) break;
        const reason = puller.failure ?? "the connection or the stream is replaced";
        await sleep(context.timers, this.#stall.onFailure(reason), read.signal);
      }
    } finally {
      this.#stall.end();
      await this.#link.close();
    }
  }

  /** Pushes what the consumer gives. Returns the position at which another consumer continues. */
  async #follow(puller: Puller, from: Position, first: StreamInfo): Promise<Position> {
    const { context, read } = this;
    let position = from;
    for (let before = first; !puller.isBroken && !this.#hasEnded;) {
      if (puller.client.connection.isClosed()) break;
      const isAtEnd = position.after >= this.#end;
      const pulled = isAtEnd
        ? []
        : await this.#link.call(read.signal, () => puller.pull(context.timers));
      const info = await this.#describe();
      if (info.created !== position.created) break;
      if (pulled.length > 0 || !puller.isBroken) this.#stall.end();
      position = await this.#passTrimmed(position, pulled, info);
      this.#reportGap(position, pulled, info);
      const records = this.#toRecords(pulled, position);
      this.#lag.update(records, puller.pendingCount);
      if (records.length > 0) {
        await this.#lag.follow(read.push(records), () => puller.countPending());
      }
      const last = pulled.at(-1);
      if (last !== undefined) position = { ...position, after: last.sequence, timeNs: last.timeNs };
      const isDrained = puller.pendingCount === 0 && !puller.isBroken;
      if (isDrained && before.state.last_seq > Math.max(position.after, position.checked)) {
        this.#reportGap(position, [{ sequence: before.state.last_seq + 1 }], info);
        position = this.#mark({ ...position, checked: before.state.last_seq });
      }
      this.#hasEnded = position.after >= this.#end ||
        (this.#end < Infinity && isDrained && last === undefined);
      before = info;
    }
    return position;
  }

  /** A `since` in the future also leaves out messages that arrive after the start. */
  #toRecords(pulled: readonly Pulled[], position: Position): MessageRecord[] {
    const records = pulled.map((it) => new MessageRecord(it, position));
    const { since = "latest" } = this.options;
    if (since === "latest" || this.read.from?.sequence) return records;
    const sinceMs = Date.parse(since);
    return records.filter(({ eventTimeMs }) => eventTimeMs >= sinceMs);
  }

  async #start(info: StreamInfo): Promise<Position> {
    const { stream, since } = this.options;
    const { created, state } = info;
    let start = Math.max(0, state.first_seq - 1);
    if (since === "latest") start = state.last_seq;
    else if (since !== undefined) start = await this.#findLastBefore(since, info);
    return this.#mark({ version: 1, stream, created, base: 0, start, after: start, checked: 0 });
  }

  /** Checks that the position belongs to the stream as it is now. */
  async #resume(position: Position, info: StreamInfo): Promise<Position> {
    const { stream, after, timeNs } = position;
    const { created, state } = info;
    const foundNs = timeNs === undefined ? undefined : await this.#findTimeOf(after);
    const isSame = foundNs === undefined ? isSameStream(position, info) : foundNs === timeNs;
    if (isSame) return { ...position, created };
    const isSetBack = created === position.created && timeNs !== undefined;
    const event = isSetBack ? "has lost its newest messages" : "was deleted and created again";
    const { status } = this.context;
    await status.report({
      kind: "vanished",
      key: `${stream} ${position.created} ${position.base}`,
      text: `the stream ${stream} ${event}; any unread messages after number ${after} are gone`,
    });
    // A stream that is restored from a backup keeps the times of its messages.
    const isAllNew = state.messages === 0 ||
      (timeNs !== undefined &&
        Temporal.Instant.from(state.first_ts).epochNanoseconds > BigInt(timeNs));
    if (!isSetBack) {
      reportReadAgain(status, stream, { input: stream, reason: `it ${event}`, isAllNew });
    }
    const start = isSetBack
      ? await this.#findLastBefore(new Temporal.Instant(BigInt(timeNs) + 1n).toString(), info)
      : 0;
    const { progress } = this.read;
    // A sink can have records that were never committed. The gap keeps new numbers above theirs.
    const base = (Math.ceil((position.base + after) / BASE_STEP) + 1) * BASE_STEP;
    progress?.rebase();
    return this.#mark({ version: 1, stream, created, base, start, after: start, checked: 0 });
  }

  async #passTrimmed(
    position: Position,
    pulled: readonly Pulled[],
    { config: { subjects }, state: { first_seq: first } }: StreamInfo,
  ): Promise<Position> {
    const { stream, created, base, after, checked } = position;
    // The committed offset can be ahead of the position.
    const committed = Number(this.read.progress?.committed().offset ?? 0n) - base;
    const count = countTrimmed(Math.max(after, checked, committed), pulled, first);
    if (count === 0) return position;
    const { subject } = this.options;
    const { status, mode } = this.context;
    const isCertain = subject === undefined || subjects?.every((it) => coversSubject(subject, it));
    const doubt = isCertain ? "" : `, and may have had the subject ${subject}`;
    const text =
      `${count} messages of the stream ${stream} were deleted before they were read${doubt}; ` +
      "raise the stream's limits";
    // The server forgets the subjects of deleted messages. A job in doubt still finishes, and exits with 4.
    await status.report(
      isCertain || !endsWithInput(mode)
        ? { kind: "vanished", key: `${stream} ${created} before ${first}`, text }
        : { kind: "warning", code: "input_missed", isEvent: true, key: "trimmed", text },
    );
    return this.#mark({ ...position, checked: first - 1 });
  }

  /** A limit per subject deletes messages on purpose, so this is no notice. With `subject`, every stream has gaps. */
  #reportGap(
    { stream, after, checked }: Position,
    pulled: readonly Pick<Pulled, "sequence">[],
    { state }: StreamInfo,
  ): void {
    if (this.options.subject !== undefined || !state.num_deleted) return;
    const known = Math.max(after, checked, state.first_seq - 1);
    const later = pulled.filter(({ sequence }) => sequence > known);
    if ((later.at(-1)?.sequence ?? known) - known === later.length) return;
    const text = `messages within the stream ${stream} were deleted before they were read, ` +
      `as by a limit per subject; the last gap is after number ${known}`;
    this.context.status.report({
      kind: "warning",
      code: "input_missed",
      isEvent: true,
      key: "gap",
      text,
    });
  }

  /** Returns the sequence number after which the messages have this time or a later one. */
  #findLastBefore(time: string, info: StreamInfo): Promise<number> {
    return this.#ask(async (client) => {
      const puller = await Puller.open(client, { stream: this.options.stream }, time, info);
      const [first] = await puller.pull(this.context.timers, 1).finally(() => puller.close());
      if (first !== undefined) return first.sequence - 1;
      if (puller.isBroken) throw new Error(`cannot pull from the stream: ${puller.failure}`);
      return info.state.last_seq;
    });
  }

  /** Returns nanoseconds, or undefined if the stream does not have the message. */
  #findTimeOf(seq: number): Promise<string | undefined> {
    return this.#ask(async ({ manager }) => {
      const found = await manager.streams.getMessage(this.options.stream, { seq }).catch(
        (error) => {
          if (!hasCode(error, CODES.noMessage)) throw error;
        },
      );
      return found ? String(Temporal.Instant.from(found.timestamp).epochNanoseconds) : undefined;
    });
  }

  async #describe(): Promise<StreamInfo> {
    const { stream } = this.options;
    const info = await this.#ask(async ({ manager }) => {
      const info = await manager.streams.info(stream);
      // A replica can be behind, which would look like a loss.
      if (info.cluster?.name && !info.cluster.leader) throw new Error(`${stream} has no leader`);
      return info;
    });
    const { retention } = info.config;
    if (retention === RetentionPolicy.Limits) return info;
    throw new PermanentError(
      `the stream ${stream} has the retention ${retention}, which deletes what is read; ` +
        "set consumer to read it as a queue",
    );
  }

  #mark(position: Position): Position {
    this.read.progress?.mark(encodePosition(position));
    return position;
  }

  /** A cluster drops a request in an election, or gives a consumer to a dead server. So this asks until one answer comes. */
  #ask<T>(request: (client: Client) => Promise<T>): Promise<T> {
    return this.#link.call(this.read.signal, (client, signal) => {
      const { promise, resolve, reject } = Promise.withResolvers<T>();
      let cancel = (): void => {};
      const ask = (): void => {
        request(client).then(resolve, reject);
        cancel = this.context.timers.after(ASK_AGAIN_MS, ask);
      };
      signal.addEventListener("abort", () => reject(signal.reason));
      ask();
      return promise.finally(() => cancel());
    });
  }
}
