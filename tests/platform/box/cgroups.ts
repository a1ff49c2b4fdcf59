/** The cgroups of a box. They are the roots of its cgroup namespace, so they contain all that it creates. */
import { existsSync } from "node:fs";
import { join } from "@std/path";
import { retry } from "../../support/until.ts";

const ROOT = "/sys/fs/cgroup";

/** By default, a whole group gets the CPU time of one process. The box has about eight busy ones. */
const CPU_WEIGHTS = { "cpu.shares": 8 * 1024, "cpu.weight": 8 * 100 } as const;

export type Cgroup = {
  readonly path: string;
  /** The mount point of its hierarchy. */
  readonly mount: string;
  /** Such as `cpu,cpuacct` or `name=systemd`; empty for version 2. */
  readonly controllers: string;
};

/** Returns one group per hierarchy. */
export function planCgroups(name: string): Cgroup[] {
  // In version 2, a group with processes, such as the caller's, cannot give controllers to a child.
  if (existsSync(join(ROOT, "cgroup.controllers"))) {
    return [{ path: join(ROOT, name), mount: ROOT, controllers: "" }];
  }
  return Deno.readTextFileSync("/proc/self/cgroup").trim().split("\n").flatMap((line) => {
    const [, controllers = "", own = ""] = line.split(":");
    const mount = join(ROOT, controllers.replace("name=", "") || "unified");
    // Below the caller's group, the caller's limits apply to the box too.
    return existsSync(mount) ? [{ path: join(mount, own, name), mount, controllers }] : [];
  });
}

export function createCgroup({ path, controllers }: Cgroup): void {
  Deno.mkdirSync(path);
  for (const [file, weight] of Object.entries(CPU_WEIGHTS)) {
    if (existsSync(join(path, file))) Deno.writeTextFileSync(join(path, file), `${weight}`);
  }
  if (controllers !== "cpuset") return;
  // A new cpuset is empty, and accepts no process.
  for (const file of ["cpuset.cpus", "cpuset.mems"]) {
    Deno.writeTextFileSync(join(path, file), Deno.readTextFileSync(join(path, "..", file)));
  }
}

/** Waits until the kernel has released the ended processes of the group. */
export async function removeCgroup({ path }: Cgroup): Promise<void> {
  if (existsSync(path)) await retry(`${path} is removed`, () => removeTree(path));
}

async function removeTree(path: string): Promise<void> {
  for (const { name, isDirectory } of await Array.fromAsync(Deno.readDir(path))) {
    if (isDirectory) await removeTree(join(path, name));
  }
  await Deno.remove(path);
}
