/**
 * The rules of local paths on Linux, macOS and Windows.
 *
 * In:    a system, its working directory, and paths in any spelling that the system accepts.
 * Out:   paths with `/`, such as `C:/jobs/a.csv` and `//server/share/a.csv`; keys for equal names.
 * Owns:  drives, shares, backslashes, letter case, Unicode forms, and the names that Windows reserves.
 * Never: looks at a file system, which can differ from the usual one of its system.
 */
export { looseKey } from "./name_keys.ts";
export { type PathRules, pathRules, SLASH_PATHS } from "./path_rules.ts";
export type { System } from "./systems.ts";
