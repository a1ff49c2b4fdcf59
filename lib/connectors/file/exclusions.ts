/** The option `exclude` of the source. */
import { basename, resolve } from "../../base/paths/mod.ts";
import { Minimatch } from "minimatch";
import { PATTERN_OPTIONS } from "../../formats/files/would_read.ts";

/** An exclusion without a slash is for the name of a file. Others are for its path, or that of a folder above it. */
export function excluding(patterns: readonly string[] = []): (path: string) => boolean {
  const options = { ...PATTERN_OPTIONS, dot: true };
  const tests = patterns.flatMap((text) => {
    const isPath = text.includes("/");
    const whole = isPath && !text.startsWith("**") ? resolve(text) : text.replace(/\/$/, "");
    return (isPath ? [whole, `${whole}/**`] : [whole]).map((it) => {
      const pattern = new Minimatch(it, options);
      return (path: string): boolean => {
        const subject = isPath ? resolve(path) : basename(path);
        return subject === it || pattern.match(subject);
      };
    });
  });
  return (path) => tests.some((test) => test(path));
}

/** Returns a test for the folders below which every file is excluded. */
export function excludingFolders(patterns: readonly string[] = []): (folder: string) => boolean {
  const ofPaths = patterns.filter((text) => text.includes("/"));
  return excluding(ofPaths.flatMap((text) => [text, text.replace(/(\/\*\*)?\/\*\*?$/, "/")]));
}
