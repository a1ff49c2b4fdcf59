/** The option `exclude` of the source. */
import { LOCAL_PATHS, type PathRules } from "../../base/paths/mod.ts";
import { matching, resolvePattern } from "../../formats/files/path_patterns.ts";

type Test = (path: string) => boolean;

/** An exclusion without a slash is for the name of a file. Others are for its path, or that of a folder above it. */
export function excluding(patterns: readonly string[] = [], paths: PathRules = LOCAL_PATHS): Test {
  const { basename, isSamePath, resolve, toSlashes } = paths;
  const compile = (pattern: string): Test => matching(pattern, { dot: true }, paths);
  const tests = patterns.map(toSlashes).map((text): Test => {
    if (!text.includes("/")) {
      const matches = compile(text);
      return (path) => matches(basename(path));
    }
    const whole = text.startsWith("**") ? text.replace(/\/$/, "") : resolvePattern(text, paths);
    const matchers = [whole, `${whole}/**`].map(compile);
    return (path) => isSamePath(path, text) || matchers.some((matches) => matches(resolve(path)));
  });
  return (path) => tests.some((test) => test(path));
}

/** Returns a test for the folders below which every file is excluded. */
export function excludingFolders(
  patterns: readonly string[] = [],
  paths: PathRules = LOCAL_PATHS,
): Test {
  const ofPaths = patterns.map(paths.toSlashes).filter((text) => text.includes("/"));
  const ofFolders = ofPaths.map((text) => text.replace(/(\/\*\*)?\/\*\*?$/, "/"));
  return excluding([...ofPaths, ...ofFolders], paths);
}
