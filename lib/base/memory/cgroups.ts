/** Finds the files with the memory limits of a process on Linux. */

export type LimitFile = { readonly version: 1 | 2; readonly path: string };

const ROOT = "/sys/fs/cgroup";

/**
 * Returns the places where the group of the process, or a parent, can have a limit. Not all exist.
 * The arguments are the contents of /proc/self/cgroup and /proc/self/mountinfo.
 */
export function findLimitFiles(groups: string, mountInfo: string): LimitFile[] {
  const ofVersion1 = /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)$/m.exec(groups)?.[1];
  const group = ofVersion1 ?? /^0::(.*)$/m.exec(groups)?.[1];
  if (group === undefined) return [];
  const version = ofVersion1 === undefined ? 2 : 1;
  const folder = version === 1 ? `${ROOT}/memory` : ROOT;
  // Above memory.high, the kernel all but stops a process.
  const names = version === 1 ? ["memory.limit_in_bytes"] : ["memory.max", "memory.high"];
  // A container without a cgroup namespace sees the path of the host, but has only its own group mounted.
  const mount = mountInfo.split("\n").map((line) => line.split(" ")).findLast((it) =>
    it[4] === folder
  );
  const parts = partsOf(group).slice(partsOf(mount?.[3] ?? "/").length);
  return Array.from({ length: parts.length + 1 }, (_, depth) => [folder, ...parts.slice(0, depth)])
    .flatMap((place) => names.map((name) => ({ version, path: [...place, name].join("/") })));
}

function partsOf(path: string): string[] {
  return path.split("/").filter((part) => part !== "");
}
