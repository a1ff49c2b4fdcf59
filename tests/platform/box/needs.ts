/** What each suite needs of the machine. */
import { ROOT } from "../../../scripts/program.ts";
import { DEBIAN_12, type Need, program, ROOT_USER, type Stages } from "../needs.ts";
import { LAST_RELEASE } from "./layout.ts";

export const SUITES = ["docker", "compose", "systemd", "logs", "kubernetes"] as const;
export type Suite = typeof SUITES[number];

function inNewNetwork(name: string, command: string): Need {
  return { name, check: `unshare --net ${command}` };
}

const STAGES: Stages = [
  [DEBIAN_12, ROOT_USER],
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

export function needsOf(suite: Suite): Stages {
  return [...STAGES, OF_SUITE[suite]];
}
