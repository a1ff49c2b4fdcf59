import { basename, dirname, join } from "../../../base/paths/mod.ts";
import type { Semaphore } from "../../../base/concurrency.ts";
import type { Clock, Millis } from "../../../base/mod.ts";
import type { FileInfo } from "../../../formats/files/open_file.ts";
import { FileError } from "../../../formats/file_text.ts";
import type { ReadableFile, RecordReader } from "../../../formats/input.ts";
import { FileChangedError } from "../../../formats/text_stream.ts";
import { wasRemoved } from "../gone_files.ts";
import { reachesMark } from "../resume_reader.ts";
import {
  type Comparison,
  comparisonKey,
  findParentNames,
  isFollowed,
  isUnchanged,
  LOG_LIMITS,
  type Parent,
  type Search,
} from "./core/mod.ts";
import type { FollowedLog } from "./followed_log.ts";
import type { LogFolder, Seen } from "./log_folder.ts";
import type { KnownLog, LogSet } from "./log_set.ts";
import type { PollSchedule } from "./poll_schedule.ts";

export type LogWatcherOptions = {
  readonly log: FollowedLog;
  readonly folder: LogFolder;
  readonly known: KnownLog;
  readonly logs: LogSet;
  readonly polls: PollSchedule;
  /** Limits the logs that are observed at the same time. */
  readonly slots: Semaphore;
  /** The same for paths with rotated names. A rotation changes all of them, and they must not delay their log. */
  readonly rotatedSlots: Semaphore;
  readonly clock: Clock;
  readonly open: (file: ReadableFile) => Promise<RecordReader>;
  /** Called while the file at `path` exists, before any of it is read. */
  readonly onFound: ((path: string) => Promise<void>) | undefined;
  /** See `Search`. Both count for the first search only. */
  readonly existing: FileInfo | undefined;
  readonly isOfOtherPath: boolean;
};

/** `again`: the files changed during the look. `later`: another program or log has to act first. */
export type LookResult = "done" | "again" | "later";

/** A parent that has not started within this time runs on another node. */
const PARENT_WAIT_MS: Millis = 30_000;

/** Gives the follower the observations that it needs. */
export class LogWatcher {
  /** When the path was last known to have no new file. */
  #seenAt: Millis | undefined;
  /** Since when a parent has no run. */
  #waitingSince: Millis | undefined;

  constructor(private readonly options: LogWatcherOptions) {}

  async poll(checksAll: boolean): Promise<boolean> {
    const startedAt = this.options.clock.monotonic();
    const hasChanged = await this.options.folder.hasChanged(checksAll);
    if (!hasChanged) this.#seenAt = startedAt;
    return hasChanged;
  }

  async look(mustSearch: boolean): Promise<LookResult> {
    const { log, folder } = this.options;
    const isFull = log.state.files.filter(isFollowed).length >= LOG_LIMITS.heldFiles;
    if (isFull && log.state.files.every(({ phase }) => phase.kind !== "missing")) return "later";
    try {
      const parents = this.#findParents();
      const slots = parents.length > 0 ? this.options.rotatedSlots : this.options.slots;
      const searchesAtOnce = parents.length === 0 && (mustSearch || log.state.atPath === "unknown");
      const first = searchesAtOnce ? undefined : await slots.run(() => this.#observe(mustSearch));
      if (first?.isExplained !== true) {
        if (first?.isNew && !await this.#askParents(parents)) return "later";
        const result = await slots.run(() => this.#search(parents, first?.info));
        if (result !== "done") return result;
      }
    } catch (error) {
      if (error instanceof FileChangedError) return "again";
      throw error;
    }
    this.#seenAt = log.state.observedAt;
    await folder.retain(log.state);
    return "done";
  }

  /** `isNew`: the follower does not know the file at the path. */
  async #observe(
    mustSearch: boolean,
  ): Promise<{ isExplained: boolean; isNew: boolean; info: FileInfo | undefined }> {
    const { log, folder } = this.options;
    const seen = await folder.observe(log.state);
    const { info, wasAtPath = false } = seen.atPath ?? {};
    const observation = { ...seen, delayMs: 0 };
    const isExplained = !mustSearch && log.step({ kind: "observed", observation }) === undefined;
    const isKnown = log.state.files.some((it) => info !== undefined && isUnchanged(it.info, info));
    return { isExplained, isNew: wasAtPath && !isKnown, info };
  }

  /** `asked` is the file that was at the path before the parents searched. */
  async #search(parents: readonly KnownLog[], asked: FileInfo | undefined): Promise<LookResult> {
    const { log, folder, logs, known, onFound } = this.options;
    const seen = await folder.search(log.state, parents.length > 0);
    const now = seen.atPath?.info;
    const isAsked = now?.inode === asked?.inode && Boolean(now?.size) === Boolean(asked?.size);
    if (parents.length > 0 && !isAsked) return "later";
    await onFound?.(seen.path);
    const facts = await this.#addFacts(seen);
    const compared = new Map<string, boolean>();
    for (;;) {
      const others = logs.findOthers(known, seen.sightings);
      const search: Search = { ...facts, compared, others, parents: parents.flatMap(toParent) };
      const need = log.step({ kind: "searched", search });
      if (need?.kind !== "compare") return need === undefined ? "done" : "later";
      compared.set(comparisonKey(need.comparison), await this.#compare(need.comparison));
    }
  }

  async #addFacts(seen: Seen): Promise<Omit<Search, "compared" | "others" | "parents">> {
    const { log: { state, settings }, clock, polls, existing, isOfOtherPath } = this.options;
    const changedMs = state.files.at(-1)?.info.changedMs ?? 0;
    const isFirst = state.files.every(({ phase }) => phase.kind !== "open");
    return {
      ...seen,
      delayMs: clock.monotonic() - (this.#seenAt ?? Infinity) - polls.intervalMs,
      isRemoved: seen.atPath === undefined && await wasRemoved(changedMs, settings.name, 0),
      existing: state.atPath === "unknown" ? existing : undefined,
      isOfOtherPath: isFirst && isOfOtherPath,
    };
  }

  async #compare({ handle, cursor }: Comparison): Promise<boolean> {
    const { folder, open } = this.options;
    const held = folder.get(handle);
    try {
      return held !== undefined && await reachesMark(await open(held), cursor.mark);
    } catch (error) {
      // A file that cannot be read is not the one that was.
      if (error instanceof FileError) return false;
      throw error;
    }
  }

  /** A log can keep its rotated files in a subfolder. */
  #findParents(): KnownLog[] {
    const { log: { settings }, logs } = this.options;
    if (!settings.isMatch) return [];
    return findParentNames(settings.name).flatMap((name) =>
      logs.findListed(name) ?? logs.findListed(join(dirname(name), "..", basename(name))) ?? []
    );
  }

  /** A log gets the first claim to its rotated files, so that their lines keep their order. */
  async #askParents(parents: readonly KnownLog[]): Promise<boolean> {
    const now = this.options.clock.monotonic();
    const haveStarted = parents.every((it) => it.requestSearch !== undefined);
    this.#waitingSince = haveStarted ? undefined : this.#waitingSince ?? now;
    if (now - (this.#waitingSince ?? -Infinity) < PARENT_WAIT_MS) return false;
    await Promise.all(parents.map((it) => it.requestSearch?.()));
    return true;
  }
}

function toParent({ name, log }: KnownLog): Parent[] {
  const { shape, backups = [], forgotten } = log?.state ?? {};
  return name === undefined ? [] : [{ name, shape, backups, forgotten }];
}
