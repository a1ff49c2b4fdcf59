/** What each suite needs of the machine. */
import { ROOT } from "../../../scripts/program.ts";
import { succeeds } from "../../support/commands.ts";
import { LAST_RELEASE } from "./layout.ts";

export const SUITES = ["docker", "compose", "systemd", "logs", "kubernetes"] as const;
export type Suite = typeof SUITES[number];

/** `check` is a shell command that succeeds if the machine has it. */
type Need = { readonly name: string; readonly check: string };

function program(name: string): Need {
  return { name: `the program ${name}`, check: `command -v ${name}` };
}

function inNewNetwork(name: string, command: string): Need {
  return { name, check: `unshare --net ${command}` };
}

/** The checks of a stage make sense only if those before it have passed. */
const STAGES: readonly (readonly Need[])[] = [
  [
    { name: "Debian 12", check: "grep -q '^12' /etc/debian_version" },
    { name: "root privileges", check: 'test "$(id -u)" = 0' },
  ],
  ["unshare", "nsenter", "pgrep", "sysctl", "ip", "iptables", "git", "openssl", "curl"].map(
    program,
  ),
  [
    inNewNetwork("namespaces", "--mount --pid --uts --ipc --cgroup --fork --mount-proc true"),
    inNewNetwork("bridges", "ip link add name one type bridge"),
    inNewNetwork("veth devices", "ip link add name one type veth peer name two"),
    inNewNetwork("NAT", "iptables -t nat -A POSTROUTING -j MASQUERADE"),
    { name: "overlayfs", check: "grep -qw overlay /proc/filesystems" },
    {
      name: "writable memory cgroups",
      check: "cd /sys/fs/cgroup && test -w memory || " +
        "{ test -w . && grep -qw memory cgroup.subtree_control; }",
    },
    {
      name: `the commit ${LAST_RELEASE} of the last release`,
      check: `git -C '${ROOT}' cat-file -e ${LAST_RELEASE}`,
    },
  ],
];

const OF_KUBERNETES: readonly Need[] = [
  program("micromamba"),
  program("gcc"),
  inNewNetwork("the iptables module recent", "iptables -A INPUT -m recent --set"),
];

const OF_SUITE: Readonly<Record<Suite, readonly Need[]>> = {
  docker: [],
  compose: [program("micromamba")],
  systemd: [program("/lib/systemd/systemd")],
  logs: OF_KUBERNETES,
  kubernetes: OF_KUBERNETES,
};

export async function findLacks(suite: Suite): Promise<string[]> {
  for (const needs of [...STAGES, OF_SUITE[suite]]) {
    const lacks: string[] = [];
    for (const { name, check } of needs) if (!await succeeds("sh", "-c", check)) lacks.push(name);
    if (lacks.length > 0) return lacks;
  }
  return [];
}
