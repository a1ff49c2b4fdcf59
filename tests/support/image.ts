// Builds the container image with buildah and runs it with crun.

import { join } from "@std/path";
import { runDeno } from "./nodes.ts";
import { run } from "./commands.ts";

/** Storage driver and isolation that work without kernel support. */
const BUILDAH = { STORAGE_DRIVER: "vfs", BUILDAH_ISOLATION: "chroot" } as const;

export type ImageConfig = {
  readonly User: string;
  readonly Env: readonly string[];
  readonly Entrypoint: readonly string[];
  readonly WorkingDir: string;
  readonly Volumes: Readonly<Record<string, unknown>>;
  readonly Labels: Readonly<Record<string, string>>;
  readonly Healthcheck?: { readonly Test: readonly string[] };
};

export type Image = {
  readonly root: string;
  readonly config: ImageConfig;
  readonly architecture: string;
};

function buildah(...args: string[]): Promise<string> {
  return run("env", ...Object.entries(BUILDAH).map((pair) => pair.join("=")), "buildah", ...args);
}

/** Builds an image of the binary in dist/ and mounts it while `body` runs. `flags` are those of `task image`. */
export async function withImage(
  body: (image: Image) => Promise<void>,
  flags: readonly string[] = [],
): Promise<void> {
  const tag = `localhost/conveyor-etl-router:test-${Deno.pid}`;
  const built = await runDeno(
    [
      ...["run", "--quiet", "--allow-read", "--allow-write", "--allow-env", "--allow-run"],
      "scripts/image.ts",
      ...["--builder=buildah", `--tag=${tag}`, ...flags],
    ],
    { env: BUILDAH },
  );
  if (built.code !== 0) throw new Error(`cannot build the image: ${built.stdout}${built.stderr}`);
  const container = (await buildah("from", "--pull-never", tag)).trim();
  try {
    const root = (await buildah("mount", container)).trim();
    const { Docker } = JSON.parse(await buildah("inspect", "--type", "image", tag));
    await body({ root, config: Docker.config, architecture: Docker.architecture });
  } finally {
    await buildah("rm", container);
    await buildah("rmi", tag);
  }
}

/**
 * Writes a bundle for crun into `folder`: the image with a read-only root, no capabilities, the
 * host's network, and `data` as its volume.
 */
export async function writeBundle(
  folder: string,
  { root, config }: Image,
  data: string,
  args: readonly string[],
): Promise<void> {
  await run("crun", "spec", `--bundle=${folder}`);
  const path = join(folder, "config.json");
  const spec = JSON.parse(await Deno.readTextFile(path));
  const [uid, gid] = config.User.split(":").map(Number);
  spec.process = {
    ...spec.process,
    terminal: false,
    user: { uid, gid },
    args: [...config.Entrypoint, ...args],
    env: config.Env,
    cwd: config.WorkingDir,
    noNewPrivileges: true,
    capabilities: { bounding: [], effective: [], permitted: [], inheritable: [], ambient: [] },
  };
  spec.root = { path: root, readonly: true };
  spec.mounts = [
    { destination: "/proc", type: "proc", source: "proc" },
    { destination: "/dev", type: "tmpfs", source: "tmpfs", options: ["nosuid", "mode=755"] },
    { destination: "/data", type: "bind", source: data, options: ["bind", "rw"] },
  ];
  spec.linux.namespaces = ["pid", "ipc", "uts", "mount"].map((type) => ({ type }));
  delete spec.linux.resources;
  await Deno.writeTextFile(path, JSON.stringify(spec));
}

/**
 * Returns the command that runs a bundle. crun refuses cgroup version 1 even with a disabled cgroup
 * manager, so the command hides all cgroups.
 */
export function crun(folder: string, id: string): string[] {
  const script = 'mount -t tmpfs cgroup /sys/fs/cgroup && exec "$@"';
  return [
    ...["unshare", "--mount", "sh", "-c", script, "--"],
    ...["crun", "--cgroup-manager=disabled", "run", `--bundle=${folder}`, id],
  ];
}
