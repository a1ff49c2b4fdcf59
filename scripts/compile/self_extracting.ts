/** One executable file without `deno compile`: a shell script, the official Deno from npm, and the bundle. */
import { createHash } from "node:crypto";
import { join } from "@std/path";
import npmPackage from "../../package.json" with { type: "json" };
import { filesBelow } from "../files.ts";
import { RUN_FLAGS } from "../package/deno_flags.ts";
import { ASSETS, BUNDLE } from "./bundle.ts";
import { runTool } from "./run_tool.ts";

/** Deno's npm packages for the platforms that have a POSIX shell. */
const DENO_PACKAGES: Readonly<Record<string, string>> = {
  "x86_64-unknown-linux-gnu": "@deno/linux-x64-glibc",
  "aarch64-unknown-linux-gnu": "@deno/linux-arm64-glibc",
  "x86_64-apple-darwin": "@deno/darwin-x64",
  "aarch64-apple-darwin": "@deno/darwin-arm64",
};

/** The script is padded to this length, since it contains the offsets of the archives. */
const SCRIPT_BYTES = 65_536;

/** Where the program is unpacked, beside Deno. RUN_FLAGS has the reason for this name. */
export const UNPACKED_PACKAGE = `node_modules/${npmPackage.name}`;

export function canSelfExtract(target: string): boolean {
  return target in DENO_PACKAGES;
}

/** Whether `path` was written by `writeSelfExtracting`, not by `deno compile`. */
export async function isSelfExtracting(path: string): Promise<boolean> {
  using file = await Deno.open(path);
  const start = new Uint8Array(2);
  await file.read(start);
  return new TextDecoder().decode(start) === "#!";
}

/** Writes the file from the bundle in the repository at `root`. */
export async function writeSelfExtracting(
  root: string,
  target: string,
  output: string,
): Promise<void> {
  const files = listPackageFiles(root);
  const scratch = await Deno.makeTempDir();
  try {
    const spec = `${DENO_PACKAGES[target]}@${npmPackage.peerDependencies.deno}`;
    const tarball = await runTool(scratch, "npm", ["pack", "--loglevel=error", spec]);
    await runTool(root, "tar", ["-czf", join(scratch, "program.tgz"), ...files]);
    const deno = await Deno.readFile(join(scratch, tarball));
    const program = await Deno.readFile(join(scratch, "program.tgz"));
    const script = await fillScript({
      ID: createHash("sha256").update(deno).update(program).digest("hex").slice(0, 16),
      FILES: files.join(" "),
      PACKAGE: UNPACKED_PACKAGE,
      FLAGS: RUN_FLAGS.join(" "),
      DENO_START: SCRIPT_BYTES + 1,
      DENO_BYTES: deno.length,
      PROGRAM_START: SCRIPT_BYTES + deno.length + 1,
    });
    await Deno.writeFile(output, new Blob([script, deno, program]).stream(), { mode: 0o755 });
  } finally {
    await Deno.remove(scratch, { recursive: true });
  }
}

/** Writes what the first start of the file would unpack. That works for a file of any platform. */
export async function unpackSelfExtracting(path: string, folder: string): Promise<void> {
  const bytes = await Deno.readFile(path);
  const script = new TextDecoder().decode(bytes.subarray(0, SCRIPT_BYTES));
  const programStart = SCRIPT_BYTES + Number(/\| head -c (\d+) /.exec(script)?.[1]);
  await Deno.mkdir(join(folder, UNPACKED_PACKAGE), { recursive: true });
  const archive = join(folder, "archive.tgz");
  await Deno.writeFile(archive, bytes.subarray(SCRIPT_BYTES, programStart));
  await runTool(folder, "tar", ["-xzof", archive, "--strip-components=1", "package/deno"]);
  await Deno.chmod(join(folder, "deno"), 0o755);
  await Deno.writeFile(archive, bytes.subarray(programStart));
  await runTool(folder, "tar", ["-xzof", archive, "-C", UNPACKED_PACKAGE]);
  await Deno.remove(archive);
}

/** The bundle, and the files that it reads. */
export function listPackageFiles(root: string): string[] {
  return ["package.json", BUNDLE, ...ASSETS].flatMap((path) => listFiles(root, path));
}

function listFiles(root: string, path: string): string[] {
  if (Deno.statSync(join(root, path)).isFile) return [path];
  return filesBelow(join(root, path)).map((file) => `${path}/${file}`)
    .filter((file) => !file.startsWith("proto/gen/"));
}

async function fillScript(values: Readonly<Record<string, string | number>>): Promise<string> {
  const template = await Deno.readTextFile(new URL("self_extracting.sh", import.meta.url));
  const script = template.replaceAll(/@([A-Z_]+)@/g, (_, name) => String(values[name]));
  if (script.length > SCRIPT_BYTES) {
    throw new Error(`the script is ${script.length} bytes; raise SCRIPT_BYTES`);
  }
  return script.padEnd(SCRIPT_BYTES, "\n");
}
