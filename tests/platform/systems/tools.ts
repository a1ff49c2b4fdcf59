/** What runs the programs of other systems on Linux. */
import npmPackage from "../../../package.json" with { type: "json" };
import { toolPath } from "../../support/needs/tool_path.ts";
import { fromDebian, type Tool } from "../install.ts";

/**
 * Debian 13 with Wine 10, in the subfolder `root`. The Wine 8 of Debian 12 cannot load Deno. The
 * mounts of debootstrap stay in a namespace, so that a removal of the folder cannot reach them.
 */
export const WINE: Tool = {
  folder: toolPath("platform", "wine"),
  script: `${fromDebian("debootstrap")}
export DEBOOTSTRAP_DIR="$PWD/usr/share/debootstrap" DEBIAN_FRONTEND=noninteractive
unshare --mount usr/sbin/debootstrap --variant=minbase --force-check-gpg trixie root
cp /etc/hosts root/etc
chroot root apt-get install -y --no-install-recommends wine wine64
chroot root apt-get clean`,
};

export const WINDOWS_DENO: Tool = {
  folder: toolPath("platform", "windows-deno"),
  script: `npm pack --loglevel=error @deno/win32-x64@${npmPackage.peerDependencies.deno}
tar -xzf ./*.tgz --strip-components=1
rm ./*.tgz`,
};

/** The emulator, and the libraries of arm64. */
export const QEMU: Tool = {
  folder: toolPath("platform", "qemu"),
  script: fromDebian(
    "qemu-user-static libc6-arm64-cross libgcc-s1-arm64-cross gcc-12-cross-base",
  ),
};
