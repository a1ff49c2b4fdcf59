/** Wildcards in local paths. */
import { escape, Minimatch } from "minimatch";
import { LOCAL_PATHS, type PathRules } from "../../base/paths/mod.ts";

/** Patterns have slashes on every system, so the library needs no rules of Windows. */
export const PATTERN_OPTIONS = {
  nonegate: true,
  nocomment: true,
  windowsPathsNoEscape: true,
  platform: "linux",
} as const;

/** The pattern for a name such as `report[1].csv`. */
export function escapePattern(path: string): string {
  return escape(path, { ...PATTERN_OPTIONS, magicalBraces: true });
}

/** The working directory is no pattern, whatever its name has. */
export function resolvePattern(pattern: string, { resolve }: PathRules = LOCAL_PATHS): string {
  return resolve(escapePattern(resolve(".")), pattern);
}

/** Returns a test that compares as the system's own wildcards do. `dot`: whether they match hidden names. */
export function matching(
  pattern: string,
  { dot = false }: { readonly dot?: boolean } = {},
  { matchKey }: PathRules = LOCAL_PATHS,
): (path: string) => boolean {
  const compiled = new Minimatch(matchKey(pattern), { ...PATTERN_OPTIONS, dot });
  return (path) => {
    const key = matchKey(path);
    // A name such as `export [1].csv` also matches itself.
    return key === compiled.pattern || compiled.match(key);
  };
}

/** Whether the source with `pattern` would read the file `path`, if both are on the same machine. */
export function wouldRead(pattern: string, path: string, paths: PathRules = LOCAL_PATHS): boolean {
  return paths.isSamePath(pattern, path) ||
    matching(resolvePattern(pattern, paths), {}, paths)(paths.resolve(path));
}
