import { dirname, resolve } from "../../base/paths/mod.ts";
import type { Millis, Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { type FileState, isSameState, readState } from "../../formats/files/open_file.ts";
import { FILE_LIMITS } from "./limits.ts";

const [FIRST_POLL_MS, POLL_MS] = [50, 1_000];

type Waiter = { readonly seen: FileState | undefined; readonly wake: () => void };

/**
 * Waits for changes of the files of one source, at a cost that does not grow with their number. Files
 * are polled, since network file systems send no events. Events only shorten the wait among many files.
 */
export class FileWatcher {
  /** By absolute path; the one that was polled longest ago first. */
  readonly #waiters = new Map<string, Waiter>();
  readonly #folders = new Map<string, Deno.FsWatcher | undefined>();
  #cancelTimer: (() => void) | undefined;

  constructor(private readonly timers: Timers) {}

  /** Resolves when the state of the file is no longer `seen`, or after `maxMs`. */
  async waitForChange(
    path: string,
    seen: FileState | undefined,
    maxMs: Millis,
    signal: AbortSignal,
  ): Promise<void> {
    const deadline = new AbortController();
    const cancel = maxMs === Infinity
      ? undefined
      : this.timers.after(maxMs, () => deadline.abort());
    const abort = () => deadline.abort();
    signal.addEventListener("abort", abort);
    try {
      signal.throwIfAborted();
      await this.#wait(resolve(path), seen, deadline.signal);
    } catch (error) {
      if (signal.aborted || !deadline.signal.aborted) throw error;
    } finally {
      cancel?.();
      signal.removeEventListener("abort", abort);
    }
  }

  async #wait(path: string, seen: FileState | undefined, signal: AbortSignal): Promise<void> {
    // A file that has just grown is likely to grow again.
    for (let pauseMs = FIRST_POLL_MS; pauseMs < POLL_MS; pauseMs *= 2) {
      await sleep(this.timers, pauseMs, signal);
      if (!isSameState(seen, await readState(path))) return;
      if (this.#isCrowded) break;
    }
    const { promise, resolve: wake, reject } = Promise.withResolvers<void>();
    signal.throwIfAborted();
    signal.addEventListener("abort", () => reject(signal.reason));
    this.#waiters.set(path, { seen, wake });
    this.#cancelTimer ??= this.timers.after(POLL_MS, () => void this.#poll());
    try {
      await promise;
    } finally {
      this.#waiters.delete(path);
      if (this.#waiters.size === 0) this.#stop();
    }
  }

  get #isCrowded(): boolean {
    return this.#waiters.size > FILE_LIMITS.pollsPerSecond;
  }

  async #poll(): Promise<void> {
    const cancelTimer = this.#cancelTimer;
    for (
      const [path, waiter] of [...this.#waiters.entries().take(FILE_LIMITS.pollsPerSecond)]
    ) {
      if (this.#waiters.get(path) !== waiter) continue;
      this.#waiters.delete(path);
      this.#waiters.set(path, waiter);
      if (this.#isCrowded) this.#watch(dirname(path));
      // The reader reports why the file cannot be looked at.
      const state = await readState(path).catch(() => null);
      if (state === null || !isSameState(waiter.seen, state)) waiter.wake();
    }
    if (this.#cancelTimer !== cancelTimer) return;
    this.#unwatchUnused();
    this.#cancelTimer = this.timers.after(POLL_MS, () => void this.#poll());
  }

  #watch(folder: string): void {
    if (this.#folders.has(folder)) return;
    this.#folders.set(folder, undefined);
    // Where the system has no watches left, polling still works.
    this.#readEvents(folder).catch(() => {});
  }

  #unwatchUnused(): void {
    if (this.#folders.size <= 1) return;
    const used = new Set(this.#waiters.keys().map((path) => dirname(path)));
    for (const [folder, events] of this.#folders) {
      if (used.has(folder)) continue;
      events?.close();
      this.#folders.delete(folder);
    }
  }

  async #readEvents(folder: string): Promise<void> {
    const events = Deno.watchFs(folder, { recursive: false });
    this.#folders.set(folder, events);
    for await (const { kind, paths } of events) {
      if (kind !== "access") { for (const path of paths) this.#waiters.get(path)?.wake(); }
    }
  }

  #stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    for (const events of this.#folders.values()) events?.close();
    this.#folders.clear();
  }
}
