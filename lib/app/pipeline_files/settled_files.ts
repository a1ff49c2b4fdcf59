import type { Clock, Millis } from "../../base/mod.ts";
import type { ManifestFile } from "../../model/manifest/mod.ts";
import { findFiles, type FoundFile, readFile } from "./read_files.ts";

/** A manifest that is being written can be valid, and still lack its last steps. */
const SETTLE_MS: Millis = 1_000;
/** For which a file that keeps changing delays the others. */
const LONGEST_WAIT_MS: Millis = 5_000;

/** A file as it was when it had stopped changing, or why it could not be read then. */
export type SettledFile =
  & Pick<FoundFile, "path" | "stamp">
  & ({ readonly file: ManifestFile } | { readonly error: string });

/** The manifests of a directory. One that is changing counts with its previous content. */
export class SettledFiles {
  #settled = new Map<string, SettledFile>();
  /** By path and stamp: when a change was first seen, on the monotonic clock. */
  #seenAt = new Map<string, Millis>();
  #changingSince: Millis | undefined;

  constructor(private readonly dir: string, private readonly clock: Clock) {}

  get isSettling(): boolean {
    return this.#seenAt.size > 0;
  }

  /** Undefined at first while a file is changing, since the others can refer to it. */
  async read(): Promise<readonly SettledFile[] | undefined> {
    const { clock } = this;
    const [settled, seenAt] = [new Map<string, SettledFile>(), new Map<string, Millis>()];
    const fresh: SettledFile[] = [];
    for (const { path, stamp, modifiedAt } of await findFiles(this.dir)) {
      const known = this.#settled.get(path);
      if (known !== undefined) settled.set(path, known);
      if (known?.stamp === stamp) continue;
      const since = this.#seenAt.get(`${path} ${stamp}`) ?? clock.monotonic();
      // The time of a file can be that of another machine, so it only shortens the start.
      const isAtRest = clock.wall() - modifiedAt >= SETTLE_MS && this.#settled.size === 0 ||
        clock.monotonic() - since >= SETTLE_MS;
      if (!isAtRest) seenAt.set(`${path} ${stamp}`, since);
      else fresh.push({ path, stamp, ...await readOrExplain(path) });
    }
    const stamps = fresh.length === 0 ? [] : await findFiles(this.dir);
    for (const file of fresh) {
      const isUnchanged = stamps.some(({ path, stamp }) =>
        path === file.path && stamp === file.stamp
      );
      if (isUnchanged) settled.set(file.path, file);
    }
    [this.#settled, this.#seenAt] = [settled, seenAt];
    if (seenAt.size === 0) this.#changingSince = undefined;
    else if (clock.monotonic() - (this.#changingSince ??= clock.monotonic()) < LONGEST_WAIT_MS) {
      return;
    }
    return [...settled.values()].sort((a, b) => a.path < b.path ? -1 : 1);
  }
}

function readOrExplain(path: string): Promise<{ file: ManifestFile } | { error: string }> {
  return readFile(path).then((file) => ({ file }), (error) => ({ error: `${error}` }));
}
