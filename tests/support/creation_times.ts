// Wine gives the time of a file's last change as that of its creation, which Windows does not. There,
// tests see files without that time, as on some file systems of Linux.

type Stat = (...args: never[]) => Deno.FileInfo | Promise<Deno.FileInfo>;

const HOUR_MS = 3_600_000;

export function hasCreationTimes(): boolean {
  const path = Deno.makeTempFileSync();
  try {
    const later = new Date(Date.now() + HOUR_MS);
    Deno.utimeSync(path, later, later);
    const { birthtime, mtime } = Deno.statSync(path);
    return birthtime !== null && birthtime.getTime() !== mtime?.getTime();
  } finally {
    Deno.removeSync(path);
  }
}

function hide(info: Deno.FileInfo): Deno.FileInfo {
  return { ...info, birthtime: null };
}

function hideIn(owner: Record<"stat" | "statSync", Stat>): void {
  for (const name of ["stat", "statSync"] as const) {
    const stat = owner[name];
    owner[name] = function (...args) {
      const info = stat.apply(this, args);
      return info instanceof Promise ? info.then(hide) : hide(info);
    };
  }
}

let isChecked = false;

/** Applies to the whole process. It changes nothing on a system with true times. */
export function hideFalseCreationTimes(): void {
  if (isChecked) return;
  isChecked = true;
  if (hasCreationTimes()) return;
  hideIn(Deno);
  hideIn(Deno.FsFile.prototype);
}
