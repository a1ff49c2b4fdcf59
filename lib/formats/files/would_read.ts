import { resolve } from "../../base/paths/mod.ts";
import { Minimatch } from "minimatch";

export const PATTERN_OPTIONS = {
  nonegate: true,
  nocomment: true,
  windowsPathsNoEscape: true,
} as const;

/** Whether the source with `pattern` would read the file `path`, if both are on the same machine. */
export function wouldRead(pattern: string, path: string): boolean {
  return resolve(pattern) === resolve(path) ||
    new Minimatch(resolve(pattern), PATTERN_OPTIONS).match(resolve(path));
}
