/** Counts the open descriptors in the folder in which the kernel lists them. */
import { loadCLibrary, toCString } from "./c_library.ts";

/** Only Linux also lists `.` and `..` there. */
const [FOLDER, OTHER_ENTRIES] = Deno.build.os === "linux" ? ["/proc/self/fd", 2] : ["/dev/fd", 0];

let countEntries: (() => number) | undefined;

/**
 * Call it before permissions are revoked. The folder stays open, so that a count also works when
 * no descriptor is free.
 */
export function openDescriptorList(): void {
  const libc = loadCLibrary({
    opendir: { parameters: ["buffer"], result: "pointer" },
    rewinddir: { parameters: ["pointer"], result: "void" },
    readdir: { parameters: ["pointer"], result: "pointer" },
  });
  const folder = libc?.opendir(toCString(FOLDER));
  if (!libc || !folder) return;
  countEntries = (): number => {
    libc.rewinddir(folder);
    let count = 0;
    while (libc.readdir(folder) !== null) count++;
    return count;
  };
}

/** Undefined if the system has no such list, or it is not open. */
export function countOpenDescriptors(): number | undefined {
  return countEntries === undefined ? undefined : countEntries() - OTHER_ENTRIES;
}
