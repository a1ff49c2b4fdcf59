import type { Clock, Millis } from "../base/mod.ts";
import { changeIn, changeWarning } from "./changed_values.ts";
import type { LogDistance, NoticeKey, PartitionLag, StepContext, StepStatus } from "./step.ts";

export type Wait = { readonly reason: string; readonly since: Millis };

export type InputProgress = { readonly readBytes: number; readonly totalBytes: number | undefined };

/** Resolves with false if the cluster cannot store notices yet. */
export type StoreNotice = (key: string, message: string) => Promise<boolean>;

const NOTICES_SINCE = 5;

/** Whether reports of vanished input last, and positions may have the fields that serve them. */
export function keepsNotices({ featureVersion }: Pick<StepContext, "featureVersion">): boolean {
  return (featureVersion?.() ?? Infinity) >= NOTICES_SINCE;
}

/** Warnings of one stage that are shown; the others are counted. */
const SHOWN_WARNINGS = 10;
/** Each names a column, so more of them are shown. */
const SHOWN_CHANGES = 200;
const COUNTED_CHANGES = 1_000;

/** What the built-in step of one stage has reported on this node. */
export class StageNotices implements StepStatus {
  readonly #waits = new Map<NoticeKey, Wait>();
  readonly #warnings = new Map<NoticeKey, string>();
  readonly #skipped = new Map<
    NoticeKey,
    { readonly count: number; readonly reason: string | undefined }
  >();
  readonly #changed = new Map<string, { readonly count: number; readonly change: string }>();
  readonly #finished = new Set<number>();
  readonly #progress = new Map<number, InputProgress>();
  readonly #lags = new Map<number, PartitionLag>();
  retainedBytes: number | undefined;
  logLag: LogDistance | undefined;
  /** All partitions of a source, also those that other nodes read. */
  partitions: readonly number[] = [];

  /** `onWarning` is called for each new warning. */
  constructor(
    private readonly clock: Clock,
    private readonly onWarning: (message: string) => void = () => {},
    private readonly storeNotice: StoreNotice = () => Promise.resolve(false),
  ) {}

  setWait(key: NoticeKey, reason: string | undefined): void {
    if (reason === undefined) return void this.#waits.delete(key);
    this.#waits.set(key, { reason, since: this.#waits.get(key)?.since ?? this.clock.wall() });
  }

  setWarning(key: NoticeKey, message: string | undefined): void {
    if (message === undefined) return void this.#warnings.delete(key);
    if (!this.#warnings.has(key)) this.onWarning(message);
    this.#warnings.set(key, message);
  }

  addChanged(key: string, added: number, described: string): void {
    const { count = 0, change = described } = this.#changed.get(key) ?? {};
    // Records can have any number of fields.
    if (count === 0 && this.#changed.size >= COUNTED_CHANGES) return;
    this.#changed.set(key, { count: count + added, change });
    this.setWarning(`changed ${key}`, changeWarning(count + added, change));
  }

  setSkipped(key: NoticeKey, count: number, reason: string | undefined): void {
    if (count === 0) return void this.#skipped.delete(key);
    if (reason !== undefined && count !== this.#skipped.get(key)?.count) this.onWarning(reason);
    this.#skipped.set(key, { count, reason });
  }

  async reportVanished(key: string, message: string): Promise<void> {
    if (!await this.storeNotice(key, message)) this.setWarning(`vanished ${key}`, message);
  }

  setFinished(partition: number, isFinished: boolean): void {
    if (isFinished) this.#finished.add(partition);
    else this.#finished.delete(partition);
  }

  setProgress(partition: number, readBytes: number, totalBytes: number | undefined): void {
    this.#progress.set(partition, { readBytes, totalBytes });
  }

  /** Of all partitions. */
  get progress(): InputProgress {
    let [readBytes, totalBytes] = [0, this.#progress.size === 0 ? NaN : 0];
    for (const one of this.#progress.values()) {
      readBytes += one.readBytes;
      totalBytes += one.totalBytes ?? NaN;
    }
    return { readBytes, totalBytes: Number.isNaN(totalBytes) ? undefined : totalBytes };
  }

  setLag(partition: number, lag: Omit<PartitionLag, "partition"> | undefined): void {
    if (lag === undefined) this.#lags.delete(partition);
    else this.#lags.set(partition, { partition, ...lag });
  }

  setRetainedBytes(bytes: number | undefined): void {
    this.retainedBytes = bytes;
  }

  setLogLag(lag: LogDistance | undefined): void {
    this.logLag = lag;
  }

  get lags(): PartitionLag[] {
    return [...this.#lags.values()];
  }

  /** Whether this node has read every partition of the source to its end. */
  get isFinished(): boolean {
    const { partitions } = this;
    return partitions.length > 0 && partitions.every((number) => this.#finished.has(number));
  }

  /** The oldest one. */
  get wait(): Wait | undefined {
    const [oldest] = this.#waits.values();
    return oldest;
  }

  get skippedCount(): number {
    return this.#skipped.values().reduce((sum, { count }) => sum + count, 0);
  }

  /** With the reasons why records were skipped. */
  get warnings(): string[] {
    const reasons = this.#skipped.values().flatMap(({ reason }) =>
      reason === undefined ? [] : [reason]
    );
    const all = [...new Set([...reasons, ...this.#warnings.values()])];
    const counts = all.filter(changeIn);
    const others = all.filter((it) => !counts.includes(it));
    const shown = [...others.slice(0, SHOWN_WARNINGS), ...counts.slice(0, SHOWN_CHANGES)];
    const hiddenCount = all.length - shown.length;
    return hiddenCount === 0 ? shown : [...shown, `and ${hiddenCount} more warnings`];
  }
}
