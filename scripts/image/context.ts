/** The build context of the image: the program, its shared libraries and their licenses. */
import { existsSync } from "node:fs";
import { dirname, join } from "@std/path";
import manifest from "../../deno.json" with { type: "json" };
import { BUNDLE } from "../compile/bundle.ts";
import {
  isSelfExtracting,
  UNPACKED_PACKAGE,
  unpackSelfExtracting,
} from "../compile/self_extracting.ts";
import { filesBelow } from "../files.ts";
import { ROOT } from "../program.ts";
import type { ImageProgram } from "./programs.ts";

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

/** Writes the directory `context` for the Containerfile; returns the libraries' paths. */
export async function prepareContext(context: string, program: ImageProgram): Promise<string[]> {
  await Deno.remove(context, { recursive: true }).catch(ignoreAbsent);
  const root = join(context, "root");
  await createFolder(join(context, "volume", "data"), 0o775);
  await createFolder(join(root, "tmp"), 0o1777);
  await createFolder(join(root, COMMANDS), 0o755);
  await Deno.symlink(`../../../${PROGRAM}`, join(root, COMMANDS, PROGRAM));
  const executable = await isSelfExtracting(program.binary)
    ? await copyUnpacked(program.binary, root)
    : await copy(program.binary, join(root, PROGRAM));
  const libraries = await program.findLibraries(executable);
  for (const [path, source] of libraries) await copy(source, join(root, path));
  await writeLicenses(join(root, "licenses"), program);
  return [...libraries.keys()];
}

async function writeLicenses(folder: string, program: ImageProgram): Promise<void> {
  // The paths for the shared libraries are those of Debian and Ubuntu.
  const sources = {
    "LICENSE": join(ROOT, "LICENSE"),
    "glibc/copyright": program.copyrights.glibc,
    "glibc/LGPL-2.1": "/usr/share/common-licenses/LGPL-2.1",
    "libgcc/copyright": program.copyrights.libgcc,
    "libgcc/GPL-3": "/usr/share/common-licenses/GPL-3",
  };
  for (const [name, path] of Object.entries(sources)) {
    if (existsSync(path)) await copy(path, join(folder, name), 0o644);
    else console.error(`warning: ${path} does not exist; add /licenses/${name} before you publish`);
  }
  await Deno.writeTextFile(join(folder, "THIRD_PARTY_NOTICES.txt"), program.notices);
}

/** Returns the path of Deno. */
async function copyUnpacked(binary: string, root: string): Promise<string> {
  const folder = await Deno.makeTempDir({ dir: dirname(root) });
  try {
    await unpackSelfExtracting(binary, folder);
    for (const file of filesBelow(folder)) {
      await copy(join(folder, file), join(root, UNPACKED, file));
    }
  } finally {
    await Deno.remove(folder, { recursive: true });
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
