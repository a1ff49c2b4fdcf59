import { type Clock, type FailureKind, type Millis, PROBLEM_CODES } from "../base/mod.ts";
import type { CacheUse, LogDistance, Notice, NoticeKey, PartitionLag, StepStatus } from "./step.ts";
import {
  listWarnings,
  NO_PROBLEMS,
  type StageProblem,
  StageProblems,
  type StageWarning,
} from "./stage_problems.ts";

export type Wait = {
  readonly reason: string;
  readonly failureKind?: FailureKind | undefined;
  readonly since: Millis;
};

export type InputProgress = { readonly readBytes: number; readonly totalBytes: number | undefined };

/** Stores a notice of vanished input. */
export type StoreNotice = (key: string, message: string) => Promise<void>;

export type NoticeListener = {
  /** Called for each new warning. */
  readonly onWarning?: (text: string) => void;
  /** Called for every notice. */
  readonly onNotice?: ((notice: Notice) => void) | undefined;
  /** Called for each report of a warning whose effect is `loss`. */
  readonly onLoss?: () => void;
  readonly store?: StoreNotice;
};

type CountNotice = Notice & { readonly kind: "count" };

/** What the built-in step of one stage has reported on this node. */
export class StageNotices implements StepStatus {
  readonly #waits = new Map<NoticeKey, Wait>();
  readonly #skipped = new Map<NoticeKey, number>();
  readonly #counts = new Map<string, CountNotice>();
  readonly #finished = new Set<number>();
  readonly #progress = new Map<number, InputProgress>();
  readonly #lags = new Map<number, PartitionLag>();
  /** Created for the first warning. */
  #problems: StageProblems | undefined;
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
        return this.#setWait(notice);
      case "warning":
        return this.#setWarning(notice);
      case "skipped":
        return this.#setSkipped(notice);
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

  #setWait({ key, text: reason, failureKind }: Notice & { readonly kind: "wait" }): void {
    if (reason === undefined) return void this.#waits.delete(key);
    const since = this.#waits.get(key)?.since ?? this.clock.wall();
    this.#waits.set(key, { reason, since, ...failureKind && { failureKind } });
  }

  #setWarning(notice: Notice & { readonly kind: "warning" }): void {
    const key = typeof notice.key === "number" ? `partition ${notice.key}` : notice.key;
    if (notice.text === undefined) this.#problems?.delete(key);
    else this.#setProblem(key, { ...notice, text: notice.text });
  }

  #setSkipped(notice: Notice & { readonly kind: "skipped" }): void {
    const { count, text } = notice;
    const key = `skipped count ${String(notice.key)}`;
    const isSame = count === this.#skipped.get(notice.key);
    if (count === 0) this.#skipped.delete(notice.key);
    else this.#skipped.set(notice.key, count);
    if (count === 0 || text === undefined) return this.#problems?.delete(key);
    if (isSame) return;
    // The log gets every new count.
    if (this.#problems?.has(key)) this.listener.onWarning?.(text);
    this.#setProblem(key, { ...notice, text, isEvent: true });
  }

  #addCount(notice: CountNotice): void {
    if (notice.count === 0) return;
    const before = this.#counts.get(notice.key);
    const kept = notice.isLatest ? notice : before ?? notice;
    const total = { ...kept, count: notice.count + (before?.count ?? 0) };
    const warning = { ...total, text: formatTotal(total), isEvent: true, isTotal: true };
    if (this.#setProblem(`count ${notice.key}`, warning)) this.#counts.set(notice.key, total);
  }

  async #store(key: string, text: string): Promise<void> {
    if (this.listener.store !== undefined) return await this.listener.store(key, text);
    this.#setProblem(`vanished ${key}`, { code: "input_vanished", text, isEvent: true });
  }

  #setProblem(key: string | symbol, warning: StageWarning): boolean {
    this.#problems ??= new StageProblems(this.clock, this.listener.onWarning);
    const isKept = this.#problems.set(key, warning);
    if (PROBLEM_CODES[warning.code].effect === "loss") this.listener.onLoss?.();
    return isKept;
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
    return this.#skipped.values().reduce((sum, count) => sum + count, 0);
  }

  /** The problems lack their pipeline and stage. */
  get problems(): readonly StageProblem[] {
    return this.#problems?.list() ?? NO_PROBLEMS;
  }

  get warnings(): string[] {
    return [...listWarnings(this.problems)];
  }
}

function formatTotal({ count, unit, text }: CountNotice): string {
  return `${count} ${count === 1 ? `${unit} was` : `${unit}s were`} ${text}`;
}
