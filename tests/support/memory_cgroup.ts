/** Runs processes in a Linux control group with a memory limit, with cgroup version 1 or 2. */
import { join } from "@std/path";

const ROOT = "/sys/fs/cgroup";

/** Parent directory and limit file, for version 2 and version 1. */
const VERSIONS = [
  { root: ROOT, limit: "memory.max" },
  { root: join(ROOT, "memory"), limit: "memory.limit_in_bytes" },
] as const;

export class MemoryCgroup {
  private constructor(readonly path: string) {}

  /** Throws if this machine has no usable cgroups. */
  static async make(bytes: number): Promise<MemoryCgroup> {
    const reasons: string[] = [];
    for (const { root, limit } of VERSIONS) {
      const path = join(root, `conveyor-${crypto.randomUUID()}`);
      const error = await shell(MAKE, path, limit, String(bytes));
      if (error === undefined) return new MemoryCgroup(path);
      reasons.push(error);
    }
    throw new Error(reasons.join("; "));
  }

  /** Prefix of a command that is to run in the group. */
  get under(): readonly string[] {
    const procs = join(this.path, "cgroup.procs");
    return ["sh", "-c", `echo $$ > ${procs} && exec "$@"`, "sh"];
  }

  /** Call this after all processes of the group have ended. */
  async remove(): Promise<void> {
    await shell('rmdir "$1"', this.path);
  }
}

/**
 * Creates group `$1` and writes its limit. The limit file exists only if the parent group delegates
 * the memory controller. A shell does it because Deno allows `/sys` only with all permissions.
 */
const MAKE = `mkdir "$1" || exit
[ -e "$1/$2" ] && echo "$3" > "$1/$2" && exit
rmdir "$1"
echo "$1 has no $2, or it cannot be written" >&2
exit 1`;

/** Runs a script. Returns its stderr if it fails. */
async function shell(script: string, ...args: readonly string[]): Promise<string | undefined> {
  const command = new Deno.Command("sh", { args: ["-c", script, "sh", ...args], stdout: "null" });
  const { success, stderr } = await command.output();
  return success ? undefined : new TextDecoder().decode(stderr).trim();
}

/** Mounts the files of a version 2 group and its parent, then runs the command that follows. */
const SHOW_GROUP = `set -e
mount -t tmpfs cgroup ${ROOT}
mkdir -p ${ROOT}/above/own
echo "$1" > ${ROOT}/above/own/memory.max
echo max > ${ROOT}/above/memory.max
echo 0::/above/own > ${ROOT}/self
mount --bind ${ROOT}/self /proc/$$/cgroup
shift
exec "$@"`;

/**
 * Prefix of a command that sees the files of a version 2 group with this `memory.max`. Nothing is
 * limited, so this also works on machines with version 1. Requires permission to mount.
 */
export function underCgroup2(max: string): readonly string[] {
  return ["unshare", "--mount", "sh", "-c", SHOW_GROUP, "sh", max];
}
