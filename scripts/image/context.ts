/** The build context of the image: the program, its shared libraries and their licenses. */
import { existsSync } from "node:fs";
import { dirname, join } from "@std/path";
import manifest from "../../deno.json" with { type: "json" };
import { BUNDLE } from "../compile/bundle.ts";
import { runTool } from "../compile/run_tool.ts";
import { isSelfExtracting, UNPACKED_PACKAGE } from "../compile/self_extracting.ts";
import { filesBelow } from "../files.ts";
import { ROOT } from "../program.ts";

/** Path of the binary in the image. */
const PROGRAM = "conveyor-etl-router";

/** The folder in the image's `PATH`. */
const COMMANDS = "usr/local/bin";

/** Path of the contents of a self-extracting file in the image. */
const UNPACKED = "opt/conveyor-etl-router";

/**
 * The image has no shell, so Deno runs the command. The kernel passes one argument: quiet, with
 * all permissions. main.ts opens the files of its cgroups, and then gives up what it does not need.
 */
const COMMAND = `#!/${UNPACKED}/deno -qA
Deno.env.set("ROUTER_STARTED_AS", "/${PROGRAM}");
const { main } = await import("/${UNPACKED}/${UNPACKED_PACKAGE}/${BUNDLE}/main.js");
Deno.exit(await main());
`;

/** The source of each file in `/licenses`. The paths for the shared libraries are those of Debian and Ubuntu. */
const LICENSE_FILES = {
  "LICENSE": join(ROOT, "LICENSE"),
  "glibc/copyright": "/usr/share/doc/libc6/copyright",
  "glibc/LGPL-2.1": "/usr/share/common-licenses/LGPL-2.1",
  "libgcc/copyright": "/usr/share/doc/libgcc-s1/copyright",
  "libgcc/GPL-3": "/usr/share/common-licenses/GPL-3",
} as const;

/** Paths of the libraries in the output of `ldd`, including the loader. */
export function librariesOf(ldd: string): string[] {
  const lines = ldd.split("\n").map((line) => line.trim()).filter((line) => line !== "");
  const missing = lines.filter((line) => line.endsWith("=> not found"));
  if (missing.length > 0) throw new Error(`missing libraries: ${missing.join("; ")}`);
  return lines.flatMap((line) => /(\/\S+) \(0x[0-9a-f]+\)$/.exec(line)?.[1] ?? []);
}

/** Writes the directory `context` for the Containerfile; returns the libraries' paths. */
export async function prepareContext(context: string, binary: string): Promise<string[]> {
  await Deno.remove(context, { recursive: true }).catch(ignoreAbsent);
  const root = join(context, "root");
  await createFolder(join(context, "volume", "data"), 0o775);
  await createFolder(join(root, "tmp"), 0o1777);
  await createFolder(join(root, COMMANDS), 0o755);
  await Deno.symlink(`../../../${PROGRAM}`, join(root, COMMANDS, PROGRAM));
  const executable = await isSelfExtracting(binary)
    ? await copyUnpacked(binary, root)
    : await copy(binary, join(root, PROGRAM));
  const libraries = librariesOf(await runTool(".", "ldd", [executable]));
  // The binary contains the absolute path of the loader, so paths must not change.
  for (const path of libraries) await copy(path, join(root, path));
  await writeLicenses(join(root, "licenses"), binary);
  return libraries;
}

async function writeLicenses(folder: string, binary: string): Promise<void> {
  for (const [name, path] of Object.entries(LICENSE_FILES)) {
    if (existsSync(path)) await copy(path, join(folder, name), 0o644);
    else console.error(`warning: ${path} does not exist; add /licenses/${name} before you publish`);
  }
  const notices = await runTool(".", binary, ["licenses"]);
  await Deno.writeTextFile(join(folder, "THIRD_PARTY_NOTICES.txt"), `${notices}\n`);
}

/** Returns the path of Deno. */
async function copyUnpacked(binary: string, root: string): Promise<string> {
  const cache = await Deno.makeTempDir({ dir: dirname(root) });
  try {
    await runTool(".", binary, ["--version"], { XDG_CACHE_HOME: cache });
    const [link] = (await Array.fromAsync(Deno.readDir(join(cache, PROGRAM))))
      .filter(({ isSymlink }) => isSymlink);
    if (link === undefined) throw new Error(`${binary} cannot unpack itself in ${cache}`);
    const folder = join(cache, PROGRAM, link.name);
    for (const file of filesBelow(folder).filter((file) => !file.startsWith("cache/"))) {
      await copy(join(folder, file), join(root, UNPACKED, file));
    }
  } finally {
    await Deno.remove(cache, { recursive: true });
  }
  await Deno.writeTextFile(join(root, PROGRAM), COMMAND, { mode: 0o755 });
  const config = { unstable: manifest.unstable, lock: false, nodeModulesDir: "manual" };
  await Deno.writeTextFile(join(root, "deno.json"), JSON.stringify(config));
  return join(root, UNPACKED, "deno");
}

/** Sets the mode separately, since `mkdir` applies the umask. */
async function createFolder(path: string, mode: number): Promise<void> {
  await Deno.mkdir(path, { recursive: true });
  await Deno.chmod(path, mode);
}

async function copy(from: string, to: string, mode = 0o755): Promise<string> {
  await Deno.mkdir(dirname(to), { recursive: true });
  await Deno.copyFile(from, to);
  await Deno.chmod(to, mode);
  return to;
}

function ignoreAbsent(error: unknown): void {
  if (!(error instanceof Deno.errors.NotFound)) throw error;
}
