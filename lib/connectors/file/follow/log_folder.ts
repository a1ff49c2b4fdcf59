import { dirname, join, relative, resolve } from "../../../base/paths/mod.ts";
import { forEachAtOnce } from "../../../base/concurrency.ts";
import { descriptorLimit } from "../../../base/descriptors/mod.ts";
import type { Millis } from "../../../base/mod.ts";
import { isWrittenBy } from "../../../formats/files/line_file.ts";
import { type FileInfo, isSameState } from "../../../formats/files/open_file.ts";
import { FileError } from "../../../formats/file_text.ts";
import { FileChangedError } from "../../../formats/text_stream.ts";
import { PermanentError, type StepContext } from "../../../steps/step.ts";
import { isFolderSettled } from "../folder_listings.ts";
import { FILE_LIMITS } from "../limits.ts";
import {
  type Handle,
  handleOf,
  type Head,
  isFollowed,
  isUnchanged,
  LOG_LIMITS,
  type LogState,
  type Observation,
  type Sighting,
} from "./core/mod.ts";
import type { FolderNames } from "./folder_names.ts";
import { HeldFile, type Holdings } from "./held_file.ts";
import { type Entry, findWanted, listingFingerprint, listLog } from "./log_listing.ts";

export type LogFolderOptions = {
  readonly name: string;
  readonly holdings: Holdings;
  readonly folders: FolderNames;
  /** Whether the pattern of the source matches a path. */
  readonly matches: (path: string) => boolean;
  readonly context: StepContext;
};

/** The part of an observation that the files give. */
export type Seen = Omit<Observation, "delayMs">;

/** A change within this time of the last one may leave the times of a file as they are. */
const SETTLE_MS: Millis = 20;

/** Holds the files of one log, and observes them. A rename or truncation during an observation throws FileChangedError. */
export class LogFolder {
  readonly #held = new Map<Handle, HeldFile>();
  /** The heads that an interrupted search has read. Without them, each retry would take longer than the last. */
  readonly #heads = new Map<Handle, { readonly info: FileInfo; readonly head: Head }>();
  /** The path without links, as of its last file. */
  #path: string | undefined;
  #atPath: FileInfo | undefined;
  #folder: FileInfo | undefined;
  /** The folder at the last search, if it was settled. */
  #searchedFolder: FileInfo | undefined;
  /** Whether the file at the path was so new that it has to be compared once more. */
  #isUnsettled = false;

  constructor(private readonly options: LogFolderOptions) {}

  get(handle: Handle | undefined): HeldFile | undefined {
    return handle === undefined ? undefined : this.#held.get(handle);
  }

  /** The poll. Without `checksAll`, it skips rotated files that have long been quiet. */
  async hasChanged(checksAll: boolean): Promise<boolean> {
    const { name, holdings: { stat }, context: { clock } } = this.options;
    const atPath = await stat.read(name, this.#atPath);
    if (this.#isUnsettled || !isSameState(this.#atPath, atPath)) return true;
    for (const held of this.#held.values()) {
      if (atPath !== undefined && held.isSame(atPath)) continue;
      if (!checksAll && clock.wall() - held.info.changedMs > LOG_LIMITS.lateMs) continue;
      const info = await held.readInfo();
      if (!isSameState(held.info, info) || info?.isDeleted !== held.info.isDeleted) return true;
    }
    return atPath === undefined && !isSameState(this.#folder, await this.#readFolder());
  }

  /** Opens a new file at the path. */
  async observe(state: LogState, needsHead = false): Promise<Seen> {
    const { name, holdings: { stat }, context: { clock } } = this.options;
    const startedAt = clock.monotonic();
    const current = await this.#holdAtPath();
    const wallMs = clock.wall();
    // The path comes first: a writer ends its lines in the old file before it starts the new one.
    const atPath = current && await this.#sight(current, state, needsHead || this.#isUnsettled);
    const sightings: Sighting[] = [];
    for (const held of [...this.#held.values()]) {
      // A search compares copies with the newest file, and with those that have left the folder.
      const isCompared = held.path === undefined ||
        held.info.inode === state.files.at(-1)?.info.inode;
      const sighting = held === current
        ? atPath
        : await this.#sight(held, state, needsHead && isCompared && !held.info.isDeleted);
      if (sighting !== undefined) sightings.push(sighting);
    }
    const folder = await this.#readFolder();
    const after = await stat.read(name, atPath?.info);
    if (after?.inode !== atPath?.info.inode) throw new FileChangedError();
    const isNew = !isSameState(this.#atPath, atPath?.info) || needsHead;
    this.#isUnsettled = isNew && Math.abs(wallMs - (atPath?.info.modifiedMs ?? 0)) < SETTLE_MS;
    this.#atPath = atPath?.info;
    const hasFolderChanged = !isSameState(this.#searchedFolder, folder);
    return { path: await this.#findPath(), sightings, atPath, startedAt, wallMs, hasFolderChanged };
  }

  /** Also opens the files of the folder that the log can have had. `isRotated`: the path can be a rotated name. */
  async search(state: LogState, isRotated: boolean): Promise<Seen> {
    const { clock } = this.options.context;
    const current = await this.#holdAtPath();
    const wallMs = clock.wall();
    const folder = await this.#readFolder();
    const entries = await this.#list(state, current, isRotated);
    for (const held of this.#held.values()) {
      if (held !== current) held.path = entries.find(({ info }) => held.isSame(info))?.path;
    }
    const wanted = findWanted(state, entries, current?.info);
    await forEachAtOnce(wanted, FILE_LIMITS.filesAtOnce, (it) => this.#holdEntry(it, state));
    const seen = await this.observe(state, true);
    const again = await this.#list(state, current, isRotated);
    const isSame = seen.atPath?.handle === current?.handle &&
      listingFingerprint(entries) === listingFingerprint(again);
    if (!isSame || await this.#holdAtPath() !== current) throw new FileChangedError();
    this.#searchedFolder = folder && isFolderSettled(folder, wallMs) ? folder : undefined;
    const listed = entries.filter(({ info }) => this.#findHeld(info) === undefined)
      .map(({ path, info }) => ({
        path,
        info,
        handle: undefined,
        head: undefined,
        wasAtPath: false,
      }));
    const sightings = [...seen.sightings, ...listed].map((it): Sighting => {
      if (it === seen.atPath) return seen.atPath;
      return { ...it, isMatched: !!it.path && this.#isMatched(seen.path, it.path) };
    });
    return { ...seen, sightings };
  }

  /** Closes the files that the follower has not taken, or has finished. */
  async retain({ files }: LogState): Promise<void> {
    this.#heads.clear();
    for (const held of [...this.#held.values()]) {
      const file = files.find((it) => handleOf(it) === held.handle);
      held.wasAtPath = false;
      if (file === undefined) await this.#drop(held);
      else if (this.#isScarce && held.path !== undefined && !held.info.isDeleted) {
        await held.release();
      }
    }
  }

  /** Whether a read has left a file to find or close, or has taken a scarce descriptor. */
  needsLook({ files }: LogState): boolean {
    return this.#held.values().some(({ handle, isOpen }) => {
      const file = files.find((it) => handleOf(it) === handle);
      return file === undefined || (isOpen && this.#isScarce);
    }) || files.some(({ phase }) => phase.kind === "missing");
  }

  async close(): Promise<void> {
    for (const held of [...this.#held.values()]) await this.#drop(held);
  }

  get #isScarce(): boolean {
    return this.options.holdings.openCount > descriptorLimit() * FILE_LIMITS.descriptorShare;
  }

  async #holdAtPath(): Promise<HeldFile | undefined> {
    const { name, holdings, context } = this.options;
    const info = await holdings.stat.read(name, this.#atPath);
    if (info === undefined) return undefined;
    const known = this.#findHeld(info);
    if (known !== undefined && known.path === this.#path) return known;
    const path = this.#path = await context.files.resolve(name);
    if (isWrittenBy(path, context.pipelineId)) {
      throw new FileError("is written by a sink of the same pipeline; move one of them");
    }
    const held = known ?? await this.#hold(path);
    held.path = path;
    held.wasAtPath ||= known === undefined;
    return held;
  }

  async #holdEntry({ path, info }: Entry, state: LogState): Promise<void> {
    if (this.#findHeld(info) !== undefined) return;
    try {
      const held = await this.#hold(await this.options.context.files.resolve(path));
      if (!held.isSame(info)) throw new FileChangedError();
      await this.#sight(held, state, true);
    } catch (error) {
      // The follower reports a rotated file that it needs and may not open.
      const refusals = [FileError, PermanentError, Deno.errors.PermissionDenied];
      if (!refusals.some((kind) => error instanceof kind)) throw error;
    }
  }

  async #hold(path: string): Promise<HeldFile> {
    const held = await HeldFile.open(path, this.options.holdings);
    if (held === undefined || this.#findHeld(held.info) !== undefined) {
      await held?.close();
      throw new FileChangedError();
    }
    this.#held.set(held.handle, held);
    return held;
  }

  #findHeld(info: FileInfo): HeldFile | undefined {
    return this.#held.values().find((it) => it.isSame(info));
  }

  #drop(held: HeldFile): Promise<void> {
    this.#held.delete(held.handle);
    return held.close();
  }

  async #sight(held: HeldFile, state: LogState, needsHead: boolean): Promise<Sighting | undefined> {
    const info = await held.readInfo();
    if (info === undefined) return void await this.#drop(held);
    const { handle, path, wasAtPath } = held;
    const known = state.files.find((it) => handleOf(it) === handle)?.info;
    const isKnown = !needsHead && known !== undefined && isUnchanged(known, info);
    const head = isKnown ? undefined : await this.#readHead(held, info);
    if (head && ((await held.readInfo())?.size ?? 0) < info.size) throw new FileChangedError();
    held.info = info;
    return { handle, path, info, head, wasAtPath, isMatched: false };
  }

  async #readHead(held: HeldFile, info: FileInfo): Promise<Head> {
    const earlier = this.#heads.get(held.handle);
    if (earlier !== undefined && isUnchanged(earlier.info, info)) return earlier.head;
    const head = await held.readHead(info.size);
    // The log itself can be truncated and written again without a new time.
    if (held.path !== this.#path) this.#heads.set(held.handle, { info, head });
    return head;
  }

  async #list(
    state: LogState,
    current: HeldFile | undefined,
    isRotated: boolean,
  ): Promise<Entry[]> {
    const { folders, holdings: { stat } } = this.options;
    const log = await this.#findPath();
    const folder = await this.#readFolder();
    const names = folder === undefined ? [] : await folders.list(dirname(log), folder);
    const newest = state.files.at(-1)?.info;
    const isUntouched = !!newest && !!current && isUnchanged(newest, current.info);
    return await listLog(names, {
      log,
      state,
      hasMoved: state.files.some((it) => isFollowed(it) && it.info.inode !== current?.info.inode),
      hasRotated: state.shape !== undefined || !isUntouched,
      isRotated,
      isMatched: (path) => this.#isMatched(log, path),
      readInfo: (path) => stat.read(path, dirname(path) === dirname(log) ? folder : undefined),
    });
  }

  /** `log` and `path` have no links, whereas the pattern can have some. */
  #isMatched(log: string, path: string): boolean {
    const { name, matches } = this.options;
    return matches(join(dirname(name), relative(dirname(log), path)));
  }

  async #findPath(): Promise<string> {
    const { name, context } = this.options;
    return this.#path ??= await context.files.resolve(name).catch(() => resolve(name));
  }

  async #readFolder(): Promise<FileInfo | undefined> {
    const folder = dirname(await this.#findPath());
    return this.#folder = await this.options.holdings.stat.read(folder, this.#folder);
  }
}
