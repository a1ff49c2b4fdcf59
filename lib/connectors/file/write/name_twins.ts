/** Finds twins: names that differ, but lead to one file or folder, such as `Berlin` and `BERLIN` on Windows and macOS. */
import { BoundedMap } from "../../../base/mod.ts";
import { basename, dirname, join, looseKey } from "../../../base/paths/mod.ts";
import { FILE_LIMITS } from "../limits.ts";
import { DISK_PROBE, type NameProbe } from "./name_probe.ts";

/** The names of one sink. Its own count from their first use, since a file can be written long after that. */
export class NameTwins {
  /** By loose key: the paths that the sink uses. */
  readonly #claimed = new BoundedMap<string, readonly string[]>(FILE_LIMITS.claimedNames);
  /** By two paths: whether they are twins. */
  readonly #answers = new BoundedMap<string, Promise<boolean>>(FILE_LIMITS.claimedNames);
  /** By folder: names that it has had in exactly this spelling. */
  readonly #listed = new BoundedMap<string, ReadonlySet<string>>(FILE_LIMITS.listedFolders);

  constructor(private readonly probe: NameProbe = DISK_PROBE) {}

  /** Returns the twin of the last name in `path`, which came first. Without one, the path is the sink's from now on. */
  async claim(path: string): Promise<string | undefined> {
    const key = looseKey(path);
    const claimed = this.#claimed.get(key) ?? [];
    const index = claimed.indexOf(path);
    // The claim precedes every wait, so that only one of two concurrent writes succeeds.
    if (index < 0) this.#claimed.set(key, [...claimed, path]);
    const earlier = index < 0 ? claimed : claimed.slice(0, index);
    const twin = await this.#findOnDisk(path) ?? await this.#findAmong(path, earlier);
    if (twin !== undefined) {
      this.#claimed.set(key, this.#claimed.get(key)?.filter((it) => it !== path) ?? []);
    }
    return twin;
  }

  async #findAmong(path: string, earlier: readonly string[]): Promise<string | undefined> {
    // The disk decides between two claims, also if the other one is not refused yet.
    if (this.#listed.get(dirname(path))?.has(basename(path))) return undefined;
    for (const other of earlier) {
      const pair = `${path}\0${other}`;
      const answer = this.#answers.get(pair) ?? areTwins(path, other, this.probe);
      this.#answers.set(pair, answer);
      if (await answer) return other;
    }
    return undefined;
  }

  async #findOnDisk(path: string): Promise<string | undefined> {
    const folder = dirname(path);
    const name = basename(path);
    if (this.#listed.get(folder)?.has(name) || !await this.probe.exists(path)) return undefined;
    const listed = new Set(await this.probe.list(folder));
    this.#listed.set(folder, listed);
    if (listed.has(name)) return undefined;
    const key = looseKey(name);
    const twin = listed.values().find((it) => looseKey(it) === key);
    if (twin === undefined) return undefined;
    const isOtherForm = twin.normalize() === name.normalize();
    if (!isOtherForm || await this.probe.findStoredName(folder, name) !== twin) {
      return join(folder, twin);
    }
    listed.add(name);
    return undefined;
  }
}

/** Whether two paths that are spelled alike lead to one file, which need not exist yet. */
export async function areTwins(
  a: string,
  b: string,
  probe: NameProbe = DISK_PROBE,
): Promise<boolean> {
  if (a === b) return true;
  const isSameName = basename(a) === basename(b) ||
    await probe.takesAsEqual(dirname(a), basename(a), basename(b));
  if (!isSameName || dirname(a) === a) return isSameName;
  return await areTwins(dirname(a), dirname(b), probe);
}
