import {
  fingerprintOf,
  isFollowed,
  type LogFile,
  type LogState,
  type OtherFile,
  type Sighting,
} from "./core/mod.ts";
import type { StoredLog } from "./log_position.ts";

/** Resolves when the follower has searched its folder again, or has ended. */
export type RequestSearch = () => Promise<void>;

export type KnownLog = {
  readonly partition: number;
  name: string | undefined;
  /** Undefined until a log without a position has started. */
  log: StoredLog | undefined;
  /** Whether its position has files that can still give records. It then stays a partition without a match. */
  isUnfinished: boolean;
  /** Undefined until its run starts. */
  requestSearch?: RequestSearch | undefined;
  /** The keys under which the index lists this log. */
  keys: readonly string[];
};

/** The logs of one source, running or only stored. They ask it whether another one knows a file. */
export class LogSet {
  readonly #logs = new Map<number, KnownLog>();
  /** By the inodes and first lines of their files, and by their ids. */
  readonly #index = new Map<string, Set<KnownLog>>();
  #paths: ReadonlyMap<number, string> = new Map();
  #partitions: ReadonlyMap<string, number> = new Map();
  /** Whether a log has finished since `paths` was set. */
  hasFinished = false;

  /** The partitions of the source. */
  get paths(): ReadonlyMap<number, string> {
    return this.#paths;
  }

  set paths(paths: ReadonlyMap<number, string>) {
    for (const partition of this.#paths.keys().filter((it) => !paths.has(it))) {
      const files = this.#logs.get(partition)?.log?.state.files ?? [];
      if (files.every(({ info, isInFolder }) => info.isDeleted && !isInFolder)) {
        this.forget(partition);
      }
    }
    this.#paths = paths;
    this.#partitions = new Map(paths.entries().map(([partition, name]) => [name, partition]));
    this.hasFinished = false;
  }

  get all(): Iterable<KnownLog> {
    return this.#logs.values();
  }

  get(partition: number): KnownLog {
    const known = this.#logs.get(partition) ??
      { partition, name: undefined, log: undefined, isUnfinished: false, keys: [] };
    this.#logs.set(partition, known);
    return known;
  }

  findListed(name: string): KnownLog | undefined {
    const partition = this.#partitions.get(name);
    return partition === undefined ? undefined : this.get(partition);
  }

  update(known: KnownLog, log: StoredLog): void {
    const before = known.log;
    known.log = log;
    const { files } = log.state;
    const isSame = before?.identity === log.identity &&
      before?.state.files.length === files.length &&
      before.state.files.every((it, i) => hasSameKeys(it, files[i] as LogFile));
    if (isSame || this.#logs.get(known.partition) !== known) return;
    const keys = files.flatMap((it) => keysOf(it.info.inode, it.fingerprint?.start.checksum));
    this.#setKeys(known, log.identity === undefined ? keys : [...keys, log.identity.id]);
  }

  onStored(known: KnownLog, { files, openLines }: LogState): void {
    const isUnfinished = files.some(isFollowed) || openLines.length > 0;
    this.hasFinished ||= known.isUnfinished && !isUnfinished;
    known.isUnfinished = isUnfinished;
  }

  forget(partition: number): void {
    this.#setKeys(this.get(partition), []);
    this.#logs.delete(partition);
  }

  /** The files of other logs that one of `sightings` can be. */
  findOthers(own: KnownLog, sightings: readonly Sighting[]): OtherFile[] {
    const keys = new Set(
      sightings.flatMap(({ info, head }) =>
        keysOf(info.inode, head && fingerprintOf(head.bytes).start.checksum)
      ),
    );
    const logs = new Set(keys.values().flatMap((key) => this.#index.get(key) ?? []));
    const id = own.log?.identity?.id;
    return [...logs].flatMap(({ partition, name: logName = "", log }) => {
      const isListed = this.#paths.has(partition);
      const isOwn = partition === own.partition || (!isListed && log?.identity?.id === id);
      return isOwn ? [] : log?.state.files.map((file) => ({ file, logName, isListed })) ?? [];
    });
  }

  /** The last position of the same path in a partition that an edit of the source has ended. */
  findMoved(id: string): StoredLog | undefined {
    const logs = [...this.#index.get(id) ?? []].filter((it) => !this.#paths.has(it.partition));
    const movesOf = ({ log }: KnownLog): number => log?.identity?.moves ?? 0;
    return logs.sort((a, b) => movesOf(b) - movesOf(a))[0]?.log;
  }

  #setKeys(known: KnownLog, keys: readonly string[]): void {
    for (const key of known.keys) {
      const logs = this.#index.get(key);
      if (logs?.delete(known) && logs.size === 0) this.#index.delete(key);
    }
    known.keys = keys;
    for (const key of keys) {
      this.#index.set(key, (this.#index.get(key) ?? new Set<KnownLog>()).add(known));
    }
  }
}

/** An empty file has the checksum 0. */
function keysOf(inode: number, startChecksum: number | undefined): string[] {
  return startChecksum ? [`inode ${inode}`, `start ${startChecksum}`] : [`inode ${inode}`];
}

function hasSameKeys(a: LogFile, b: LogFile): boolean {
  return a.info.inode === b.info.inode &&
    a.fingerprint?.start.checksum === b.fingerprint?.start.checksum;
}
