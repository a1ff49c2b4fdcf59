/** A binary for an image, with its shared libraries. */
import { existsSync } from "node:fs";
import { basename, join } from "@std/path";
import { NOTICES_FILE } from "../../lib/base/mod.ts";
import { BUNDLE } from "../compile/bundle.ts";
import { runTool } from "../compile/run_tool.ts";
import { ROOT } from "../program.ts";
import { UsageError } from "../usage_error.ts";

export type ImageProgram = {
  readonly binary: string;
  readonly build: { readonly version: string; readonly commit: string };
  readonly notices: string;
  /** Paths of the copyright files of the libraries. */
  readonly copyrights: { readonly glibc: string; readonly libgcc: string };
  /** Maps the path of each library in the image to its source. */
  findLibraries(executable: string): Promise<ReadonlyMap<string, string>>;
};

export const ARM64 = "aarch64-unknown-linux-gnu";

/** `ldd` cannot list the libraries of a binary for another processor. */
const ARM64_LIBRARIES = [
  "ld-linux-aarch64.so.1",
  "libc.so.6",
  "libdl.so.2",
  "libgcc_s.so.1",
  "libm.so.6",
  "libpthread.so.0",
  "librt.so.1",
] as const;

/** Paths of the libraries in the output of `ldd`, including the loader. */
export function librariesOf(ldd: string): string[] {
  const lines = ldd.split("\n").map((line) => line.trim()).filter((line) => line !== "");
  const missing = lines.filter((line) => line.endsWith("=> not found"));
  if (missing.length > 0) throw new Error(`missing libraries: ${missing.join("; ")}`);
  return lines.flatMap((line) => /(\/\S+) \(0x[0-9a-f]+\)$/.exec(line)?.[1] ?? []);
}

/**
 * Finds the libraries as the loader does in the image, which has no `ld.so.cache` and no
 * `LD_LIBRARY_PATH`. `ldd` follows both, for example to the libgcc of a compiler in `/opt`.
 */
async function findSystemLibraries(executable: string): Promise<string[]> {
  const loader = librariesOf(await runTool(".", "ldd", [executable]))
    .find((path) => basename(path).startsWith("ld-"));
  if (loader === undefined) throw new Error(`${executable}: ldd lists no loader`);
  const list = [loader, "--inhibit-cache", "--list", executable];
  return librariesOf(await runTool(".", "env", ["-u", "LD_LIBRARY_PATH", ...list]));
}

export async function readNativeProgram(binary: string): Promise<ImageProgram> {
  return {
    binary,
    build: JSON.parse(await runTool(ROOT, binary, ["version", "-o", "json"])),
    notices: `${await runTool(ROOT, binary, ["licenses"])}\n`,
    copyrights: {
      glibc: "/usr/share/doc/libc6/copyright",
      libgcc: "/usr/share/doc/libgcc-s1/copyright",
    },
    async findLibraries(executable: string): Promise<Map<string, string>> {
      const paths = await findSystemLibraries(executable);
      // The binary contains the absolute path of the loader, so paths must not change.
      return new Map(paths.map((path) => [path, path]));
    },
  };
}

/** Throws UsageError unless `sysroot` has the cross packages. */
export function findArm64Libraries(sysroot: string): Map<string, string> {
  const folder = join(sysroot, "usr", "aarch64-linux-gnu", "lib");
  const missing = ARM64_LIBRARIES.find((name) => !existsSync(join(folder, name)));
  if (missing !== undefined) {
    throw new UsageError(
      `--arm64: ${join(folder, missing)} does not exist; ` +
        "install the packages libc6-arm64-cross and libgcc-s1-arm64-cross",
    );
  }
  return new Map(ARM64_LIBRARIES.map((name) => [`/lib/${name}`, join(folder, name)]));
}

/** The binary cannot run here, so its version and notices are those of the bundle that it was built from. */
export async function readArm64Program(binary: string, sysroot: string): Promise<ImageProgram> {
  const libraries = findArm64Libraries(sysroot);
  const documents = join(sysroot, "usr", "share", "doc");
  return {
    binary,
    build: JSON.parse(await Deno.readTextFile(join(ROOT, BUNDLE, "build.json"))),
    notices: await Deno.readTextFile(join(ROOT, NOTICES_FILE)),
    copyrights: {
      glibc: join(documents, "libc6-arm64-cross", "copyright"),
      libgcc: join(documents, "libgcc-s1-arm64-cross", "copyright"),
    },
    findLibraries: () => Promise.resolve(libraries),
  };
}
