/** The number of files that this process may have open. */

/** The lowest usual hard limit. Deno raises the soft limit to the hard one. */
let limit = 4_096;

/** Call before permissions are revoked, since Deno guards /proc. */
export function readDescriptorLimit(): void {
  if (Deno.permissions.querySync({ name: "ffi" }).state !== "granted") return;
  try {
    const found = /^Max open files +(\d+)/m.exec(Deno.readTextFileSync("/proc/self/limits"));
    limit = Number(found?.[1] ?? limit);
  } catch {
    // Only Linux has that file.
  }
}

export function descriptorLimit(): number {
  return limit;
}
