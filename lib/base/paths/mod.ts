/**
 * Local paths on the system that the program runs on. No other code of `lib/` parses one.
 *
 * In:    paths as users type them and as the system returns them.
 * Out:   paths with `/`, which the system opens as they are; `rules/` has their functions.
 * Owns:  the choice of the system, and the calls of Deno that return a path.
 * Never: opens, lists or changes a file.
 */
import { type PathRules, pathRules, type System } from "./rules/mod.ts";

export { looseKey, type PathRules, SLASH_PATHS } from "./rules/mod.ts";

const { os } = Deno.build;
const SYSTEM: System = os === "windows" || os === "darwin" ? os : "linux";

/** For code that takes the rules as an argument, so that tests can give it those of another system. */
export const LOCAL_PATHS: PathRules = pathRules(SYSTEM, () => Deno.cwd());

export const {
  basename,
  dirname,
  extname,
  isBelow,
  isOnShare,
  isSamePath,
  join,
  listSeparator,
  matchKey,
  nameKey,
  refuseName,
  refusePath,
  relative,
  resolve,
  rootOf,
  toFileUrl,
  toNative,
  toSlashes,
} = LOCAL_PATHS;

/** The absolute path of an existing file, without symbolic links. */
export async function readRealPath(path: string): Promise<string> {
  return toSlashes(await Deno.realPath(path));
}

/** The target of a symbolic link, as it is stored. */
export async function readLink(path: string): Promise<string> {
  return toSlashes(await Deno.readLink(path));
}
