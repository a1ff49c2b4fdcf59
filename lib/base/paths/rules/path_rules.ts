/** A path is a volume, which only Windows has, and then a POSIX path. */
import * as posix from "@std/path/posix";
import { type Dialect, DIALECTS, type System } from "./systems.ts";

/** Every function accepts any spelling of the system, and returns slashes. */
export type PathRules = Omit<Dialect, "volumeOf"> & {
  /** Joins the parts, and removes `.`, `..` and doubled slashes. */
  readonly join: (...parts: string[]) => string;
  /** The absolute path. Each part is relative to those before it, the first to the working directory. */
  readonly resolve: (...parts: string[]) => string;
  /** Absolute if the two are on different volumes. */
  readonly relative: (from: string, to: string) => string;
  /** The folder of a root is that root. */
  readonly dirname: (path: string) => string;
  readonly basename: (path: string, suffix?: string) => string;
  /** With its dot, or "". */
  readonly extname: (path: string) => string;
  /** `/`, `C:/` or `//server/share/`; "" for a relative path. */
  readonly rootOf: (path: string) => string;
  /** Whether the path names a share. Only its real path shows that for a mapped drive. */
  readonly isOnShare: (path: string) => boolean;
  /** Whether `path` is `folder` or lies below it. Only Windows ignores letter case here. */
  readonly isBelow: (path: string, folder: string) => boolean;
  /** Whether two paths name one file on the usual file system of the system. It follows no link. */
  readonly isSamePath: (a: string, b: string) => boolean;
  /** Why the system would not store a file under exactly this path. The text follows the path. */
  readonly refusePath: (path: string) => string | undefined;
  readonly toFileUrl: (path: string) => string;
};

type Split = { readonly volume: string; readonly rest: string };

/** `workingDirectory` is called only for a path that needs it. */
export function pathRules(system: System, workingDirectory: () => string): PathRules {
  const { volumeOf, ...dialect } = DIALECTS[system];
  const { toSlashes, nameKey, refuseName } = dialect;
  // macOS can have a file system that distinguishes letter case, and its real paths have the stored spelling.
  const partKey = system === "windows" ? nameKey : String;

  function split(text: string): Split {
    const path = toSlashes(text);
    const volume = volumeOf(path);
    const rest = path.slice(volume.length);
    return { volume, rest: rest === "" && volume.startsWith("/") ? "/" : rest };
  }

  function follow(from: Split, { volume, rest }: Split): Split {
    const isElsewhere = volume !== "" && partKey(volume) !== partKey(from.volume);
    if (isElsewhere) return { volume, rest: posix.resolve("/", rest) };
    return { volume: volume || from.volume, rest: posix.resolve(from.rest, rest) };
  }

  function toAbsolute(...parts: string[]): Split {
    const steps = parts.map(split);
    const isComplete = ({ volume, rest }: Split): boolean =>
      rest.startsWith("/") && (volume !== "" || system !== "windows");
    if (!steps.some(isComplete)) steps.unshift(split(workingDirectory()));
    return steps.reduce(follow, { volume: "", rest: "/" });
  }

  function resolve(...parts: string[]): string {
    const { volume, rest } = toAbsolute(...parts);
    return volume + rest;
  }

  /** The volume, and then the names. */
  function namesOf(path: string): string[] {
    const { volume, rest } = toAbsolute(path);
    return [volume, ...rest.split("/").filter((name) => name !== "")];
  }

  function countShared(a: readonly string[], b: readonly string[]): number {
    const first = a.findIndex((name, i) => i >= b.length || partKey(name) !== partKey(b[i] ?? ""));
    return first < 0 ? a.length : first;
  }

  return {
    ...dialect,
    resolve,
    join(...parts) {
      const [first = "", ...others] = parts.filter((part) => part !== "");
      const { volume, rest } = split(first);
      return volume + posix.join(rest, ...others.map(toSlashes));
    },
    relative(from, to) {
      const start = namesOf(from);
      const end = namesOf(to);
      const shared = countShared(start, end);
      if (shared === 0) return resolve(to);
      return [...start.slice(shared).fill(".."), ...end.slice(shared)].join("/");
    },
    dirname(path) {
      const { volume, rest } = split(path);
      return volume + posix.dirname(rest);
    },
    basename: (path, suffix) => posix.basename(split(path).rest, suffix),
    extname: (path) => posix.extname(split(path).rest),
    rootOf(path) {
      const { volume, rest } = split(path);
      return rest.startsWith("/") ? `${volume}/` : "";
    },
    isOnShare: (path) => toAbsolute(path).volume.startsWith("/"),
    isBelow(path, folder) {
      const names = namesOf(folder);
      return countShared(names, namesOf(path)) === names.length;
    },
    isSamePath: (a, b) => nameKey(resolve(a)) === nameKey(resolve(b)),
    refusePath(path) {
      for (const name of split(path).rest.split("/")) {
        const reason = name === "." || name === ".." ? undefined : refuseName(name);
        if (reason !== undefined) return `has the name ${JSON.stringify(name)}, which ${reason}`;
      }
      return undefined;
    },
    toFileUrl(path) {
      const { volume, rest } = toAbsolute(path);
      // SQLite accepts no host in a URL, so a share is part of the path.
      const start = volume === "" || volume.startsWith("/") ? volume : `/${volume}`;
      return `file://${start}${posix.toFileUrl(rest).pathname}`;
    },
  };
}

/** For names with slashes that are not local paths, such as those in an archive or in a link. */
export const SLASH_PATHS: PathRules = pathRules("linux", () => "/");
