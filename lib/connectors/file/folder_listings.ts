import { join } from "../../base/paths/mod.ts";
import { type Clock, messageOf, type Millis } from "../../base/mod.ts";
import {
  type FileInfo,
  type FileState,
  isMissing,
  isSameState,
} from "../../formats/files/open_file.ts";
import { PermanentError } from "../../steps/step.ts";
import { FILE_LIMITS } from "./limits.ts";
import { QuickStat } from "./quick_stat.ts";

/** A folder that has changed within this time may change again without a new time. */
export const FOLDER_SETTLE_MS: Millis = 2_000;
/** The same, on a file system whose times have fractions of a second. */
const FINE_SETTLE_MS: Millis = 100;
/** A folder that has changed within this time is checked at each call. */
const BUSY_MS: Millis = 60_000;
/** Checks within which each of many folders has its turn. */
const MAX_TURNS = 30;

const DENIED = "permission denied";

type Listing = {
  readonly state: FileInfo | undefined;
  readonly entries: readonly Deno.DirEntry[];
  readonly isSettled: boolean;
  /** Why the folder cannot be listed. */
  readonly failure?: string;
};

/** Whether each later change of the folder shows in its state. */
export function isFolderSettled({ modifiedMs, changedMs }: FileState, wallMs: Millis): boolean {
  const isFine = modifiedMs % 1_000 !== 0 && modifiedMs >= changedMs;
  return wallMs - changedMs > FOLDER_SETTLE_MS || (isFine && wallMs - modifiedMs > FINE_SETTLE_MS);
}

/** The folders of a pattern. Each is listed again only when it has changed. */
export class FolderListings {
  readonly #stat = new QuickStat();
  #current = new Map<string, Listing>();
  /** The unchanged listings of the previous walk. */
  #earlier = new Map<string, Listing>();
  #turn = 0;
  /** The folder that `mayList` has just checked. A check costs more than a listing. */
  #allowed: string | undefined;

  /** `checkFolder` throws PermanentError if a folder must not be listed. */
  constructor(
    private readonly clock: Clock,
    private readonly checkFolder: (path: string) => Promise<unknown>,
  ) {}

  /** The last change of the folders. Undefined if none of them exists. */
  get changedMs(): Millis | undefined {
    const latest = this.#current.values()
      .reduce((ms, { state }) => Math.max(ms, state?.changedMs ?? ms), -Infinity);
    return latest === -Infinity ? undefined : latest;
  }

  get paths(): string[] {
    return [...this.#current].flatMap(([folder, { entries }]) =>
      entries.map(({ name }) => join(folder, name))
    );
  }

  /** Why folders cannot be listed, by their path. */
  get failures(): ReadonlyMap<string, string> {
    return new Map(
      this.#current.entries().flatMap(([path, { failure }]) => failure ? [[path, failure]] : []),
    );
  }

  /** Forgets the folders that have changed, and returns whether there was one. Many quiet folders take turns. */
  async dropChanged(): Promise<boolean> {
    const { size } = this.#current;
    const turns = Math.min(MAX_TURNS, Math.ceil(size / FILE_LIMITS.foldersPerListing));
    const busySinceMs = this.clock.wall() - BUSY_MS;
    const turn = this.#turn++ % turns;
    let busyCount = 0;
    let index = 0;
    for (const [path, listing] of this.#current) {
      const { state, isSettled } = listing;
      const isBusy = (state?.changedMs ?? 0) > busySinceMs &&
        busyCount++ < FILE_LIMITS.foldersPerListing;
      const isDue = index === 0 || index % turns === turn || isBusy;
      index++;
      if (!isSettled || (isDue && await this.#hasChanged(path, listing))) {
        this.#current.delete(path);
      }
    }
    return this.#current.size < size;
  }

  /** Only the folders that `walk` lists are kept. */
  async keepListed(walk: () => Promise<void>): Promise<void> {
    this.#allowed = undefined;
    this.#earlier = this.#current;
    this.#current = new Map();
    await walk();
    this.#earlier = new Map();
  }

  /** A wildcard skips the folders that must not be listed, such as the data directory. A failed check is no such refusal. */
  async mayList(folder: string): Promise<boolean> {
    if (this.#earlier.has(folder)) return true;
    try {
      await this.checkFolder(folder);
      this.#allowed = folder;
      return true;
    } catch (error) {
      this.#allowed = undefined;
      return !(error instanceof PermanentError) || await isDenied(folder);
    }
  }

  async list(folder: string): Promise<readonly Deno.DirEntry[]> {
    const known = this.#current.get(folder) ?? this.#earlier.get(folder);
    const listing = known ?? await this.#read(folder);
    this.#current.set(folder, listing);
    return listing.entries;
  }

  async #hasChanged(folder: string, { state, failure }: Listing): Promise<boolean> {
    try {
      // The cause of a failure can be above the folder, or in its file system.
      if (failure !== undefined) return (await this.#read(folder)).failure !== failure;
      return !isSameState(state, await this.#stat.read(folder, state));
    } catch {
      return true;
    }
  }

  async #read(folder: string): Promise<Listing> {
    try {
      if (folder !== this.#allowed) await this.checkFolder(folder);
    } catch (error) {
      const failure = await isDenied(folder) ? DENIED : messageOf(error);
      if (failure !== DENIED && error instanceof PermanentError) throw error;
      return { state: undefined, isSettled: true, entries: [], failure };
    }
    const wallMs = this.clock.wall();
    let state: FileInfo | undefined;
    let entries: readonly Deno.DirEntry[] = [];
    try {
      state = await this.#stat.read(folder, undefined);
      // A folder without the permission x shows its names, but refuses to look up any, even a missing one.
      await this.#stat.read(join(folder, ".conveyor-probe"), state);
      entries = await this.#stat.list(folder, state);
    } catch (error) {
      const failure = error instanceof Deno.errors.PermissionDenied ? DENIED : messageOf(error);
      if (!isMissing(error)) return { state, isSettled: true, entries, failure };
    }
    return { state, isSettled: wallMs - (state?.changedMs ?? 0) > FOLDER_SETTLE_MS, entries };
  }
}

/** Whether a folder on the way to the path, or to the target of its link, may not be entered. */
export function isDenied(path: string): Promise<boolean> {
  return Deno.stat(path).then(
    () => false,
    (error) => error instanceof Deno.errors.PermissionDenied,
  );
}
