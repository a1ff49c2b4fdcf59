/** The binary and the image for arm64, on an emulated processor. */
import assert from "node:assert/strict";
import { join } from "@std/path";
import { outputName } from "../../../scripts/compile/arguments.ts";
import { BUNDLE } from "../../../scripts/compile/bundle.ts";
import {
  isSelfExtracting,
  UNPACKED_PACKAGE,
  unpackSelfExtracting,
} from "../../../scripts/compile/self_extracting.ts";
import { ARM64 } from "../../../scripts/image/programs.ts";
import { RUN_FLAGS } from "../../../scripts/package/deno_flags.ts";
import { ROOT } from "../../../scripts/program.ts";
import { run } from "../../support/commands.ts";
import { type Image, withImage } from "../../support/image.ts";
import { DEBIAN_12, program, ROOT_USER } from "../needs.ts";
import { portableArguments, runVisibly, type System, X86_LINUX } from "./system.ts";
import { QEMU } from "./tools.ts";

const BINARY = join(ROOT, "dist", outputName(ARM64));
const EMULATOR = join(QEMU.folder, "usr/bin/qemu-aarch64-static");
/** The default processor of QEMU is far slower. */
const PROCESSOR = ["-cpu", "cortex-a72"];

/** Mounts /proc in the folder `$1`, as a container runtime does, and runs the other arguments. */
const WITH_PROC = 'mkdir -p "$1/proc" && mount --rbind /proc "$1/proc" && shift && exec "$@"';

/** The script of a self-extracting file would start Deno without the emulator. */
async function findCommand(dir: string): Promise<string[]> {
  if (!await isSelfExtracting(BINARY)) return [BINARY];
  await unpackSelfExtracting(BINARY, dir);
  return [join(dir, "deno"), "run", ...RUN_FLAGS, join(dir, UNPACKED_PACKAGE, BUNDLE, "main.js")];
}

/** The emulator does not read the line `#!` of a script, as the kernel would. */
async function findEntrypoint({ root, config }: Image): Promise<string[]> {
  const path = join(root, ...config.Entrypoint);
  if (!await isSelfExtracting(path)) return [...config.Entrypoint];
  const [firstLine = ""] = (await Deno.readTextFile(path)).split("\n");
  return [...firstLine.slice("#!".length).split(" "), ...config.Entrypoint];
}

async function testImage(image: Image): Promise<void> {
  const { root, config, architecture } = image;
  assert.equal(architecture, "arm64");
  for (const name of ["glibc", "libgcc"]) {
    assert.match(await Deno.readTextFile(join(root, "licenses", name, "copyright")), /GNU/);
  }
  await Deno.copyFile(EMULATOR, join(root, "qemu"));
  const command = [
    ...["--mount", "sh", "-c", WITH_PROC, "sh", root],
    ...["env", "-i", ...config.Env],
    ...["/usr/sbin/chroot", `--userspec=${config.User}`, root],
    ...["/qemu", ...PROCESSOR, ...await findEntrypoint(image)],
  ];
  const notices = await Deno.readTextFile(join(root, "licenses", "THIRD_PARTY_NOTICES.txt"));
  assert.equal(await run("unshare", ...command, "licenses"), notices);
  await Deno.writeTextFile(join(root, "data", "orders.csv"), "id\n1\n");
  await run("unshare", ...command, "copy", "/data/orders.csv", "/data/shop.db");
  await run("unshare", ...command, "copy", "/data/shop.db", "/data/out.jsonl", "--table=orders");
  assert.equal(await Deno.readTextFile(join(root, "data", "out.jsonl")), '{"id":1}\n');
}

export const ARM64_BINARY: System = {
  needs: [[DEBIAN_12, X86_LINUX]],
  tools: [QEMU],
  compileFlags: [`--target=${ARM64}`],
  async run(dir, only) {
    const libraries = join(QEMU.folder, "usr/aarch64-linux-gnu");
    const command = [EMULATOR, ...PROCESSOR, "-L", libraries, ...await findCommand(dir)];
    return await runVisibly([Deno.execPath(), ...portableArguments(only), ...command]);
  },
};

export const ARM64_IMAGE: System = {
  needs: [[DEBIAN_12, X86_LINUX, ROOT_USER, program("buildah"), program("unshare")]],
  tools: [QEMU],
  compileFlags: [`--target=${ARM64}`],
  async run() {
    await withImage(testImage, ["--arm64", `--sysroot=${QEMU.folder}`]);
    console.log("ok: the image for arm64 has its licenses, and copies with only its own libraries");
    return true;
  },
};
