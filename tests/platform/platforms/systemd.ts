/** Machines with systemd: containers with a nearly empty root and the `/usr` of this machine. */
import { sh, untilSh } from "../support/shell.ts";

const IMAGE = "localhost/machine:1";
const NETWORK = "machines";

/** These units would change the kernel, the devices or the clock, which the box shares with the machine. */
const MASKED_UNITS: readonly string[] = [
  "systemd-sysctl.service",
  "systemd-udevd.service",
  "systemd-udev-trigger.service",
  "systemd-modules-load.service",
  "modprobe@.service",
  "systemd-binfmt.service",
  "proc-sys-fs-binfmt_misc.automount",
  "systemd-timesyncd.service",
  "systemd-random-seed.service",
  "systemd-journald-audit.socket",
  "systemd-pstore.service",
  "systemd-firstboot.service",
  "sys-kernel-config.mount",
  "sys-kernel-debug.mount",
  "sys-kernel-tracing.mount",
  "getty.target",
  "timers.target",
];

/** Creates the image and the network 10.0.0.0/24. */
export async function prepareMachines(): Promise<void> {
  const script = `chmod 755 .
    mkdir -p usr etc/systemd/system var/lib root
    mkdir -m 1777 tmp var/tmp
    ln -s usr/bin usr/sbin usr/lib usr/lib64 .
    touch etc/machine-id
    for unit in ${MASKED_UNITS.join(" ")}; do ln -s /dev/null etc/systemd/system/$unit; done
    tar -c . | docker import - ${IMAGE}
    docker network create --subnet 10.0.0.0/24 --gateway 10.0.0.254 ${NETWORK}`;
  await sh(script, { cwd: await Deno.makeTempDir() });
}

export class Machine {
  private constructor(readonly address: string) {}

  static async boot(address: string): Promise<Machine> {
    // Credentials of units need shared mounts, which systemd does not set up in a container.
    const init = "umount -R /sys/fs/cgroup; mount -t cgroup2 cgroup2 /sys/fs/cgroup; " +
      "mount --make-rshared /; exec /lib/systemd/systemd";
    // With `ProtectProc`, systemd needs SYS_PTRACE to set up the user namespace of a unit.
    await sh(`docker run --detach --name ${address} --network ${NETWORK} --ip ${address} \
      --cgroupns private --cap-add SYS_ADMIN --cap-add SYS_PTRACE --security-opt seccomp=unconfined \
      --env container=docker \
      --volume /usr:/usr:ro --tmpfs /usr/local/bin:exec,mode=755 --tmpfs /run ${IMAGE} sh -ec '${init}'`);
    await untilSh(`docker exec ${address} systemctl is-active multi-user.target`);
    return new Machine(address);
  }

  /** Ends all its processes at once, and deletes its disk. */
  async destroy(): Promise<void> {
    await sh(`docker rm --force ${this.address}`);
  }

  run(script: string): Promise<string> {
    return sh(`docker exec -i ${this.address} bash -e`, { input: script });
  }

  /** Copies a file of the box to the machine. */
  async install(from: string, to: string, mode: string): Promise<void> {
    await sh(`docker exec -i ${this.address} install -D -m ${mode} /dev/stdin ${to} < ${from}`);
  }

  async write(path: string, input: string): Promise<void> {
    await sh(`docker exec -i ${this.address} install -D -m 644 /dev/stdin ${path}`, { input });
  }
}
