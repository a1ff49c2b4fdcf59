import { Buffer } from "node:buffer";
import { Semaphore } from "../../base/concurrency.ts";
import { STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { describeOversize, type Shape, type SourceBatch } from "../../model/record/mod.ts";
import type { SourceRecord } from "../../steps/step.ts";
import { ChangeMetadata } from "./metadata.ts";
import type { LoggedTable, LogPosition, PositionFormat, Run } from "./ports.ts";
import type { RowFormat } from "./row_format.ts";

export type Change = {
  readonly payload: string;
  readonly key: string;
  readonly metadata: ReadonlyMap<string, string>;
  readonly shape: Shape | undefined;
  readonly eventTimeMs?: number;
  /** The position does not pass it before a later change of the same event. */
  readonly isWithinEvent?: boolean;
};

const COMMIT_POLL_MS = 20;
const [SHORT_CHARS, SHARED_BYTES] = [256, 65_536];

/** Encodes short strings into shared buffers, for a third of the time of `Buffer.from`. */
class Texts {
  #bytes = new Uint8Array(0);
  #at = 0;

  encode(text: string): Uint8Array {
    const { length } = text;
    if (length > SHORT_CHARS) return Buffer.from(text);
    if (this.#at + length > this.#bytes.length) {
      [this.#bytes, this.#at] = [new Uint8Array(SHARED_BYTES), 0];
    }
    const bytes = this.#bytes;
    const from = this.#at;
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i);
      if (unit > 0x7f) return Buffer.from(text);
      bytes[from + i] = unit;
    }
    this.#at += length;
    return new Uint8Array(bytes.buffer, from, length);
  }
}

/** Only the last position of a push is stored, so it is encoded on demand. */
class ChangeRecord implements SourceRecord {
  readonly payload: Uint8Array;
  readonly key: Uint8Array;
  readonly metadata: ReadonlyMap<string, string>;
  readonly shape: Shape | undefined;
  readonly isWithinEvent: boolean;
  isWithinTransaction = false;
  declare readonly eventTimeMs?: number;

  constructor(
    readonly sequence: bigint,
    change: Change,
    public after: LogPosition,
    texts: Texts,
    private readonly encode: (position: LogPosition) => Uint8Array,
  ) {
    this.payload = texts.encode(change.payload);
    this.key = texts.encode(change.key);
    this.metadata = change.metadata;
    this.shape = change.shape;
    this.isWithinEvent = change.isWithinEvent ?? false;
    if (change.eventTimeMs !== undefined) this.eventTimeMs = change.eventTimeMs;
  }

  get position(): Uint8Array {
    return this.encode(this.after);
  }
}

/** A transaction whose records are held back. They are the last ones of the batcher. */
type Open<P> = { readonly before: P; count: number; bytes: number };

/** Numbers the records of a run, pushes them, and stores the positions between them. Calls can overlap. */
export class ChangeBatcher<P extends LogPosition = LogPosition> {
  #records: ChangeRecord[] = [];
  #open: Open<P> | undefined;
  readonly #texts = new Texts();
  readonly #order = new Semaphore(1);
  /** The last one that the node has got. */
  #stored: P | undefined;
  /** A position names its run, a dot, and how often `commit` was called before it. */
  readonly #runId: string;
  #commitCount = 0;
  readonly #encode = (position: LogPosition): Uint8Array => this.format.encode(position as P);

  /** `position` is behind all that was added. Records get numbers above `sequence`. */
  constructor(
    private readonly run: Run,
    private readonly format: PositionFormat<P>,
    public position: P,
    public sequence: bigint,
  ) {
    this.#runId = position.run;
  }

  /** That of `position`, for the metadata. */
  get lsn(): string {
    return this.format.formatLsn(this.position.lsn);
  }

  /** Records that `flush` would push. */
  get size(): number {
    return this.#records.length - (this.#open?.count ?? 0);
  }

  /** Whether the node has `position`. */
  get isStored(): boolean {
    return this.#stored === this.position;
  }

  /** Whether records wait for the end of their transaction. */
  get isHolding(): boolean {
    return this.#open !== undefined && this.#open.count > 0;
  }

  /** Holds the next records back until `endTransaction`. One that is open continues, as after a new connection. */
  beginTransaction(): void {
    if (!this.isHolding) this.#open = { before: this.position, count: 0, bytes: 0 };
  }

  endTransaction(): void {
    const records = this.#records;
    for (let i = this.size; i < records.length - 1; i++) records[i]!.isWithinTransaction = true;
    this.#open = undefined;
  }

  /** Call after `position` was set. */
  add(change: Change): void {
    const record = new ChangeRecord(
      ++this.sequence,
      change,
      this.position,
      this.#texts,
      this.#encode,
    );
    this.#records.push(record);
    if (this.#open !== undefined) this.#hold(this.#open, record);
    if (record.payload.length <= STEP_LIMITS.sourceRecordBytes || !describeOversize(record)) return;
    const [{ status, pipelineId }, table] = [this.run.context, change.metadata.get("table")];
    status.report({
      kind: "warning",
      code: "target_differs",
      isEvent: true,
      key: `large ${table}`,
      text:
        `a row of table ${table} exceeds ${STEP_LIMITS.sourceRecordBytes} bytes, and is a dead letter; ` +
        `shorten it or leave its column out, ` +
        `then run \`verify ${pipelineId} --repair\``,
    });
  }

  #hold(open: Open<P>, { payload }: ChangeRecord): void {
    const { transactionRecords, transactionBytes } = STEP_LIMITS;
    open.count++;
    open.bytes += payload.length;
    if (open.count <= transactionRecords && open.bytes <= transactionBytes) return;
    this.#open = undefined;
    this.run.context.status.report({
      kind: "warning",
      code: "transaction_split",
      key: "large transaction",
      text: `a transaction after ${this.lsn} has more than ${transactionRecords} changes or ` +
        `${transactionBytes} bytes, so readers of the sink could see it in parts`,
    });
  }

  /** Emits a synthetic truncate. */
  addTruncate(table: LoggedTable, { shape }: RowFormat): void {
    const metadata = new ChangeMetadata("truncate", table, { lsn: this.lsn });
    this.add({ payload: "{}", key: "", metadata, shape });
  }

  /** Adds a table to the position. */
  markRead(oid: number, mark: string, copy: P["copy"]): void {
    const { tables, marks = [] } = this.position;
    const added = { tables: [...tables, oid], marks: new Map([...marks, [oid, mark]]) };
    this.position = { ...this.position, ...added, copy, isRereading: undefined };
  }

  flush(): Promise<void> {
    return this.#order.run(() => this.#push());
  }

  /**
   * Pushes a batch after what was added, and moves to `position`. Nothing else may add records meanwhile. Those of
   * the batch get the numbers after `base`.
   */
  async pushBatch(
    position: P,
    toBatch: (base: bigint, encode: (position: LogPosition) => Uint8Array) => SourceBatch,
  ): Promise<void> {
    await this.#order.run(async () => {
      await this.#push();
      const batch = toBatch(this.sequence, this.#encode);
      this.sequence += BigInt(batch.length);
      this.#stored = this.position = position;
      await this.run.push(batch);
    });
  }

  /** Has `position` committed after the records before it, unless some are held back. */
  mark(): Promise<void> {
    return this.#order.run(() => this.#mark());
  }

  async #mark(): Promise<void> {
    const { position, isHolding } = this;
    await this.#push();
    if (isHolding || this.#stored === position) return;
    this.#stored = position;
    this.run.progress?.mark(this.#encode(position));
  }

  /** Resolves when `position` or a later one is committed. It cuts a transaction that is held back. */
  async commit(): Promise<void> {
    const { progress, context, signal } = this.run;
    const count = ++this.#commitCount;
    this.position = { ...this.position, run: `${this.#runId}.${count}` };
    await this.#order.run(() => {
      this.#open = undefined;
      return this.#mark();
    });
    while (progress !== undefined && Number(this.committed?.run.split(".")[1] ?? 0) < count) {
      progress.flush?.();
      await sleep(context.timers, COMMIT_POLL_MS, signal);
    }
  }

  /** Up to which the log can be released; 0 for nothing. */
  get committedLsn(): bigint {
    return this.committed?.lsn ?? 0n;
  }

  /**
   * The position of an earlier run does not count: this run may have started before it, and then replaces
   * it with a lower one.
   */
  get committed(): P | undefined {
    const bytes = this.run.progress?.committed().position;
    const committed = bytes && this.format.decode(bytes);
    return committed?.run.split(".")[0] === this.#runId ? committed : undefined;
  }

  async #push(): Promise<void> {
    const { size, isHolding } = this;
    if (size === 0) return;
    const records = this.#records;
    this.#records = records.splice(size);
    this.#stored = records[size - 1]!.after = isHolding ? this.#open!.before : this.position;
    while (records.length > 0) await this.run.push(records.splice(0, countForPush(records)));
  }
}

/** After a push that ends within an event, a restart would read and count its first changes again. */
function countForPush(records: readonly ChangeRecord[]): number {
  const { pushRecords } = STEP_LIMITS;
  if (records.length <= pushRecords) return records.length;
  const isEnd = (it: ChangeRecord) => !it.isWithinEvent && !it.isWithinTransaction;
  let count = records.slice(0, pushRecords).findLastIndex(isEnd) + 1 || pushRecords;
  while (records[count - 1]?.isWithinTransaction) count++;
  return count;
}
