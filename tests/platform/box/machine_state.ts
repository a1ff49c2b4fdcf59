/** The settings of the machine that Docker, the kubelet or systemd would change without the box. */
import { run } from "../../support/commands.ts";

/** Each line that a command prints is one setting. */
const READERS: Readonly<Record<string, string>> = {
  sysctl: "sysctl --all",
  module: "grep -r . /sys/module/nf_conntrack/parameters",
  mount: "cut -d ' ' -f 2-4 /proc/mounts",
  device: "ls /sys/class/net",
  route: "ip route",
  firewall: "iptables -S; iptables -t nat -S",
  cgroup: "find /sys/fs/cgroup -maxdepth 2 -type d | grep -E 'docker|kube|conveyor-box|\\.slice$'",
  folder: "ls -d /etc/* /opt/* /run/* /usr/libexec/* /var/l??/* | " +
    "grep -E 'docker|container|kube|cni|pods|conveyor'",
  file: "cksum /etc/hosts /etc/resolv.conf /etc/machine-id",
};

/** The kernel changes these values by itself. */
const COUNTERS =
  /^sysctl: (fs\.(\w+-(nr|state)|quota\.)|kernel\.(ns_last_pid|pty\.nr|random\.)|\S+_conntrack_count)/;

export async function readMachineState(): Promise<ReadonlySet<string>> {
  const lines: string[] = [];
  for (const [kind, command] of Object.entries(READERS)) {
    const output = await run("sh", "-c", `${command} || true`);
    lines.push(...output.split("\n").filter(Boolean).map((line) => `${kind}: ${line}`));
  }
  return new Set(lines.filter((line) => !COUNTERS.test(line)));
}

export function findChanges(before: ReadonlySet<string>, after: ReadonlySet<string>): string[] {
  return [
    ...Array.from(before.difference(after), (line) => `- ${line}`),
    ...Array.from(after.difference(before), (line) => `+ ${line}`),
  ];
}
