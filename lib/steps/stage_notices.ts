import type { Clock, Millis } from "../base/mod.ts";
import type {
  CacheUse,
  LogDistance,
  Notice,
  NoticeKey,
  PartitionLag,
  SourceContext,
  StepStatus,
} from "./step.ts";

export type Wait = { readonly reason: string; readonly since: Millis };

export type InputProgress = { readonly readBytes: number; readonly totalBytes: number | undefined };

/** Stores a notice of vanished input. Resolves with false if the cluster cannot store notices yet. */
export type StoreNotice = (key: string, message: string) => Promise<boolean>;

export type NoticeListener = {
  /** Called for each new warning. */
  readonly onWarning?: (text: string) => void;
  /** Called for every notice. */
  readonly onNotice?: ((notice: Notice) => void) | undefined;
  readonly store?: StoreNotice;
};

type Warning = { readonly text: string; readonly isProvisional: boolean };

type CountNotice = Notice & { readonly kind: "count" };

const NOTICES_SINCE = 5;

/** Whether reports of vanished input last, and positions may have the fields that serve them. */
export function keepsNotices({ featureVersion }: Pick<SourceContext, "featureVersion">): boolean {
  return (featureVersion?.() ?? Infinity) >= NOTICES_SINCE;
}

/** Warnings of one stage that are shown; the others are counted. */
const SHOWN_WARNINGS = 10;
/** A warning with a count names a column, so more of them are shown. */
const SHOWN_COUNTS = 200;
const KEPT_COUNTS = 1_000;

/** What the built-in step of one stage has reported on this node. */
export class StageNotices implements StepStatus {
  readonly #waits = new Map<NoticeKey, Wait>();
  readonly #warnings = new Map<NoticeKey, Warning>();
  readonly #skipped = new Map<
    NoticeKey,
    { readonly count: number; readonly reason: string | undefined }
  >();
  readonly #counts = new Map<string, CountNotice>();
  readonly #finished = new Set<number>();
  readonly #progress = new Map<number, InputProgress>();
  readonly #lags = new Map<number, PartitionLag>();
  /** The writes of a sink whose outcome is unknown. */
  unansweredCount = 0;
  retainedBytes: number | undefined;
  logLag: LogDistance | undefined;
  cacheUse: CacheUse | undefined;
  /** All partitions of a source, also those that other nodes read. */
  partitions: readonly number[] = [];

  constructor(private readonly clock: Clock, private readonly listener: NoticeListener = {}) {}

  report(notice: Notice): Promise<void> | void {
    this.listener.onNotice?.(notice);
    switch (notice.kind) {
      case "wait":
        return this.#setWait(notice.key, notice.text);
      case "warning":
        return this.#setWarning(notice.key, notice.text, notice.isProvisional);
      case "skipped":
        return this.#setSkipped(notice.key, notice.count, notice.text);
      case "count":
        return this.#addCount(notice);
      case "vanished":
        return this.#store(notice.key, notice.text);
      case "unanswered":
        return void this.unansweredCount++;
      case "note":
      case "error":
        return;
    }
  }

  #setWait(key: NoticeKey, reason: string | undefined): void {
    if (reason === undefined) return void this.#waits.delete(key);
    this.#waits.set(key, { reason, since: this.#waits.get(key)?.since ?? this.clock.wall() });
  }

  #setWarning(key: NoticeKey, text: string | undefined, isProvisional: boolean = false): void {
    if (text === undefined) return void this.#warnings.delete(key);
    if (!this.#warnings.has(key)) this.listener.onWarning?.(text);
    this.#warnings.set(key, { text, isProvisional });
  }

  #setSkipped(key: NoticeKey, count: number, reason: string | undefined): void {
    if (count === 0) return void this.#skipped.delete(key);
    const isNew = count !== this.#skipped.get(key)?.count;
    if (reason !== undefined && isNew) this.listener.onWarning?.(reason);
    this.#skipped.set(key, { count, reason });
  }

  #addCount(notice: CountNotice): void {
    const before = this.#counts.get(notice.key);
    // Records can have any number of fields.
    if (notice.count === 0 || (before === undefined && this.#counts.size >= KEPT_COUNTS)) return;
    if (before === undefined) this.listener.onWarning?.(formatTotal(notice));
    const kept = notice.isLatest ? notice : before ?? notice;
    this.#counts.set(notice.key, { ...kept, count: notice.count + (before?.count ?? 0) });
  }

  async #store(key: string, text: string): Promise<void> {
    if (!await this.listener.store?.(key, text)) this.#setWarning(`vanished ${key}`, text);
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

  countCacheUse({ hits, misses }: CacheUse): void {
    const before = this.cacheUse ?? { hits: 0, misses: 0 };
    this.cacheUse = { hits: before.hits + hits, misses: before.misses + misses };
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

  /** The warnings whose counts can still rise. */
  get totals(): string[] {
    return [...new Set(this.#counts.values().map(formatTotal))];
  }

  /** The warnings that a later record can disprove. */
  get provisional(): string[] {
    return [...this.#warnings.values().filter((it) => it.isProvisional).map(({ text }) => text)];
  }

  /** All warnings: the reasons why records were skipped, the plain ones, and `totals`. */
  get warnings(): string[] {
    const reasons = this.#skipped.values().flatMap(({ reason }) =>
      reason === undefined ? [] : [reason]
    );
    const plain = [...new Set([...reasons, ...this.#warnings.values().map(({ text }) => text)])];
    const { totals } = this;
    const shown = [...plain.slice(0, SHOWN_WARNINGS), ...totals.slice(0, SHOWN_COUNTS)];
    const hiddenCount = plain.length + totals.length - shown.length;
    return hiddenCount === 0 ? shown : [...shown, `and ${hiddenCount} more warnings`];
  }
}

function formatTotal({ count, unit, text }: CountNotice): string {
  return `${count} ${count === 1 ? `${unit} was` : `${unit}s were`} ${text}`;
}
