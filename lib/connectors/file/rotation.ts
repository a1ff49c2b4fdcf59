/** Finds the files that were at a path before log rotation renamed, copied or compressed them. */
import { basename, dirname, extname, join } from "@std/path";
import type { Millis } from "../../base/mod.ts";
import { type FileState, isMissing, readState } from "../../steps/files/open_file.ts";
import { compressionOfName, withoutCompression } from "../../steps/formats/compression.ts";

/** A file in the same folder. */
export type Sibling = FileState & { readonly path: string };

/** In larger folders, only files with a similar name are looked at. */
const SMALL_FOLDER = 200;

/** The oldest first. `isOther` tells the files that are read on their own. */
export async function findSiblings(
  path: string,
  isOther: (path: string) => boolean,
): Promise<Sibling[]> {
  const names: string[] = [];
  try {
    for await (const { name, isFile } of Deno.readDir(dirname(path))) if (isFile) names.push(name);
  } catch (error) {
    if (!isMissing(error)) throw error;
  }
  const stem = basename(path, extname(path));
  const siblings: Sibling[] = [];
  for (
    const name of names.length > SMALL_FOLDER ? names.filter((it) => it.includes(stem)) : names
  ) {
    const sibling = join(dirname(path), name);
    const state = sibling === path || isOther(sibling) ? undefined : await readState(sibling);
    if (state !== undefined) siblings.push({ ...state, path: sibling });
  }
  return siblings.sort(compareAge);
}

/** Siblings that can be a file that was last seen at `path`: itself, or a copy made since. */
export function findCandidates(
  path: string,
  siblings: readonly Sibling[],
  { inode, modifiedMs }: Pick<FileState, "inode" | "modifiedMs">,
): Sibling[] {
  const isCopy = (sibling: Sibling) =>
    sibling.inode !== inode && shapeOf(path, sibling.path) !== undefined &&
    toSeconds(sibling.modifiedMs) >= toSeconds(modifiedMs);
  const same = siblings.filter((it) => it.inode === inode);
  const copies = siblings.filter(isCopy);
  // Compressing a file frees its inode, which any new file can get.
  const isDoubtful = same.some((it) => shapeOf(path, it.path) === undefined);
  const packed = isDoubtful ? copies.filter((it) => compressionOfName(it.path)) : [];
  return [...new Set([...packed, ...same, ...copies])];
}

/**
 * The file that was at `path` after `previous`: files can be rotated several times while records wait.
 * Its name has the same shape as that of `previous`. If that is gone, only a suffix behind the whole
 * name counts, since `worker-2.log` is as likely the log of another program.
 */
export function findNext(
  path: string,
  all: readonly Sibling[],
  previous: Sibling | Pick<FileState, "modifiedMs">,
): Sibling | undefined {
  // While a file is being compressed, both forms exist.
  const paths = new Set(all.map((it) => it.path));
  const siblings = all.filter((it) =>
    !compressionOfName(it.path) || !paths.has(withoutCompression(it.path))
  );
  if (!("path" in previous)) {
    return siblings.find((it) =>
      shapeOf(path, it.path)?.startsWith(basename(path)) && it.modifiedMs > previous.modifiedMs
    );
  }
  const shape = shapeOf(path, previous.path);
  return siblings.find((it) =>
    shape !== undefined && shapeOf(path, it.path) === shape && compareAge(it, previous) > 0
  );
}

/** For example `orders.jsonl.#`, `orders.jsonl-#` or `orders-#.jsonl`; undefined for other names. */
function shapeOf(path: string, candidate: string): string | undefined {
  const extension = extname(path);
  const stem = basename(path, extension);
  const name = withoutCompression(basename(candidate));
  if (!name.startsWith(stem)) return undefined;
  const rest = name.slice(stem.length);
  const [before, after] = rest.startsWith(extension) ? [extension, ""] : ["", extension];
  if (!rest.endsWith(after)) return undefined;
  const suffix = rest.slice(before.length, rest.length - after.length);
  if (/^[.\-_]\d[\dTZ.\-_:]*$/.test(suffix)) return `${stem}${before}${suffix[0]}#${after}`;
  return /^(\.(old|bak|prev))?$/.test(suffix) ? name : undefined;
}

function compareAge(a: Sibling, b: Sibling): number {
  return a.modifiedMs - b.modifiedMs || indexOf(b) - indexOf(a) ||
    Number(a.path > b.path) - Number(a.path < b.path);
}

/** `a.log.2` is older than `a.log.1`. */
function indexOf({ path }: Sibling): number {
  return Number(/\.(\d{1,3})$/.exec(withoutCompression(path))?.[1] ?? 0);
}

/** Some programs keep only the seconds of a time. */
function toSeconds(ms: Millis): number {
  return Math.floor(ms / 1_000);
}
