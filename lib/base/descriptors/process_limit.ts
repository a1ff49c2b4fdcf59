/** The number of files that this process may have open. */
import { loadCLibrary, toCString } from "./c_library.ts";
import { raiseSoftLimit } from "./soft_limit.ts";

const IS_MACOS = Deno.build.os === "darwin";

/** Each system has one number for x86-64 and arm64. */
const RLIMIT_NOFILE = IS_MACOS ? 8 : 7;

/** The lowest usual hard limit. */
const ASSUMED_LIMIT = 4_096;

let knownLimit: number | undefined;

/**
 * Raises the soft limit, which is 256 on a Mac and often 1,024 on Linux. `deno run` does that too,
 * but a compiled program does not. Call it before permissions are revoked.
 */
export function raiseDescriptorLimit(): void {
  const libc = loadCLibrary({
    getrlimit: { parameters: ["i32", "buffer"], result: "i32" },
    setrlimit: { parameters: ["i32", "buffer"], result: "i32" },
  });
  const limits = new BigUint64Array(2);
  if (libc?.getrlimit(RLIMIT_NOFILE, limits) !== 0) return;
  const [soft = 0n, hard = 0n] = limits;
  knownLimit = raiseSoftLimit({
    soft: Number(soft),
    hard: Number(hard),
    perProcess: IS_MACOS ? readMaxFilesPerProcess() : undefined,
    trySetSoft: (limit) =>
      libc.setrlimit(RLIMIT_NOFILE, BigUint64Array.of(BigInt(limit), hard)) === 0,
  });
}

/** Undefined on Windows, and in a process without the permission for native libraries. */
export function knownDescriptorLimit(): number | undefined {
  return knownLimit;
}

/** The limit with which a step plans: a cautious one if it is not known, and none on Windows. */
export function descriptorLimit(): number {
  return knownLimit ?? (Deno.build.os === "windows" ? Infinity : ASSUMED_LIMIT);
}

function readMaxFilesPerProcess(): number | undefined {
  const libc = loadCLibrary({
    sysctlbyname: { parameters: ["buffer", "buffer", "buffer", "pointer", "usize"], result: "i32" },
  });
  const value = new Int32Array(1);
  const size = BigUint64Array.of(BigInt(value.byteLength));
  const result = libc?.sysctlbyname(toCString("kern.maxfilesperproc"), value, size, null, 0n);
  return result === 0 ? value[0] : undefined;
}
