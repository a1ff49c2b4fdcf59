/** The box: namespaces in which Docker, Kubernetes and systemd run without changing the machine. */
import { basename, join } from "@std/path";
import { ROOT } from "../../../scripts/program.ts";
import { run } from "../../support/commands.ts";
import { type Cgroup, createCgroup, planCgroups, removeCgroup } from "./cgroups.ts";
import { BOX_ADDRESS, BOX_VARIABLE, CLIENT_ADDRESSES, TOOLS } from "./layout.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

const PATH: readonly string[] = [
  join(TOOLS.debian, "usr/bin"),
  join(TOOLS.debian, "usr/sbin"),
  join(TOOLS.kubernetes, "bin"),
  "/usr/sbin",
  "/usr/bin",
];

/** Runs `body` with the folder of a new box, and removes the box. A signal ends all processes in it. */
export async function withBox<T>(body: (dir: string) => Promise<T>): Promise<T> {
  await using cleanup = new AsyncDisposableStack();
  const dir = await Deno.makeTempDir({ prefix: "conveyor-box-" });
  cleanup.defer(() => Deno.remove(dir, { recursive: true }));
  const cgroups = planCgroups(basename(dir));
  for (const cgroup of cgroups) {
    cleanup.defer(() => removeCgroup(cgroup));
    createCgroup(cgroup);
  }
  const env = await environmentCommand(dir);
  const unshare = spawnInit(dir, cgroups, env);
  // The kernel ends all processes of a namespace with the first one.
  const end = async (): Promise<void> => {
    await unshare.stdin.close().catch(() => {});
    await unshare.status;
  };
  cleanup.defer(end);
  for (const signal of SIGNALS) Deno.addSignalListener(signal, end);
  const { done } = await unshare.stdout.getReader().read();
  if (done) throw new Error("cannot set up the box");
  await Deno.writeTextFile(join(dir, "enter"), enterScript(unshare.pid, cgroups, env), {
    mode: 0o700,
  });
  return await body(dir);
}

/** Runs a command with the output of this process. Returns whether it has succeeded. */
export async function runInBox(dir: string, args: string[]): Promise<boolean> {
  const child = new Deno.Command(join(dir, "enter"), { args, cwd: ROOT, stdin: "null" }).spawn();
  return (await child.status).success;
}

/** The environment is a new one, since `DOCKER_HOST` or `KUBECONFIG` would lead out of the box. */
async function environmentCommand(dir: string): Promise<string> {
  const variables = {
    [BOX_VARIABLE]: dir,
    PATH: PATH.join(":"),
    HOME: "/var/lib/home",
    TMPDIR: "/var/lib/tmp",
    TEST_TOOLS: join(TOOLS.debian, "..", ".."),
    DENO_DIR: JSON.parse(await run(Deno.execPath(), "info", "--json")).denoDir,
    DENO_NO_UPDATE_CHECK: "1",
    NO_COLOR: "1",
  };
  return `env -i ${Object.entries(variables).map((pair) => `'${pair.join("=")}'`).join(" ")}`;
}

function joinCommands(paths: readonly string[]): string {
  return paths.map((path) => `echo 0 > '${path}/cgroup.procs'`).join("\n");
}

function spawnInit(dir: string, cgroups: readonly Cgroup[], env: string): Deno.ChildProcess {
  // The cgroup namespace comes last, since its roots are the groups of the process that creates it.
  const script = `${joinCommands(cgroups.map(({ path }) => path))}
exec unshare --cgroup ${env} sh "$@"`;
  const namespaces = ["--net", "--mount", "--pid", "--uts", "--ipc", "--fork", "--mount-proc"];
  const init = [
    join(ROOT, "tests/platform/box/init.sh"),
    dir,
    [BOX_ADDRESS, ...CLIENT_ADDRESSES].join(" "),
    ...cgroups.map(({ mount, controllers }) => `${mount}:${controllers}`),
  ];
  const args = [...namespaces, "sh", "-ec", script, "sh", ...init];
  return new Deno.Command("unshare", { args, stdin: "piped", stdout: "piped" }).spawn();
}

function enterScript(unsharePid: number, cgroups: readonly Cgroup[], env: string): string {
  const paths = cgroups.map(({ path, controllers }) => controllers ? path : join(path, "init"));
  return `#!/bin/sh -e
init=$(pgrep --parent ${unsharePid})
${joinCommands(paths)}
exec nsenter --target "$init" --net --mount --pid --uts --ipc --cgroup --wdns="$PWD" ${env} "$@"
`;
}
