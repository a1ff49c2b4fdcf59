/** Deno for Windows under Wine, with the portable suite or the quick tests. */
import { existsSync } from "node:fs";
import { dirname, fromFileUrl, join } from "@std/path";
import { BUNDLE } from "../../../scripts/compile/bundle.ts";
import { listPackageFiles, UNPACKED_PACKAGE } from "../../../scripts/compile/self_extracting.ts";
import { RUN_FLAGS } from "../../../scripts/package/deno_flags.ts";
import { ROOT } from "../../../scripts/program.ts";
import { run } from "../../support/commands.ts";
import { DEBIAN_12, ROOT_USER, type Stages } from "../needs.ts";
import { portableArguments, runVisibly, type System, X86_LINUX } from "./system.ts";
import { WINDOWS_DENO, WINE } from "./tools.ts";

const SCRIPT = fromFileUrl(new URL("wine.sh", import.meta.url));
const UNSHARE = ["unshare", "--mount", "--pid", "--fork", "--kill-child"];

const NEEDS: Stages = [
  [DEBIAN_12, X86_LINUX, ROOT_USER],
  [{ name: "namespaces", check: `${UNSHARE.join(" ")} true` }],
];

async function copyFiles(from: string, names: readonly string[], to: string): Promise<void> {
  for (const name of names) {
    await Deno.mkdir(dirname(join(to, name)), { recursive: true });
    await Deno.copyFile(join(from, name), join(to, name));
  }
}

/** The files of the repository as they are now, also those that are not committed. */
async function listSources(): Promise<string[]> {
  const flags = ["-z", "--cached", "--others", "--exclude-standard"];
  const names = (await run("git", "-C", ROOT, "ls-files", ...flags)).split("\0");
  return names.filter((name) => name !== "" && existsSync(join(ROOT, name)));
}

/** Runs Deno in `C:\clone`, a copy of the repository. */
async function runDeno(dir: string, args: readonly string[]): Promise<boolean> {
  await copyFiles(WINDOWS_DENO.folder, ["deno.exe"], join(dir, "c", "deno"));
  await copyFiles(ROOT, await listSources(), join(dir, "c", "clone"));
  return await runVisibly([...UNSHARE, "sh", SCRIPT, join(WINE.folder, "root"), dir, ...args]);
}

/** Runs the bundle as the npm package does, since only Deno's release host has the runtime for a binary. */
export const WINE_BUNDLE: System = {
  needs: NEEDS,
  tools: [WINE, WINDOWS_DENO],
  compileFlags: [],
  async run(dir, only) {
    await copyFiles(ROOT, listPackageFiles(ROOT), join(dir, "c", UNPACKED_PACKAGE));
    const main = `C:/${UNPACKED_PACKAGE}/${BUNDLE}/main.js`.replaceAll("/", "\\");
    const places = ["--drive=D:\\", "--share=\\\\localhost\\share"];
    const command = ["C:\\deno\\deno.exe", "run", ...RUN_FLAGS, main];
    return await runDeno(dir, [...portableArguments(only), ...places, ...command]);
  },
};

export const WINE_QUICK_TESTS: System = {
  needs: NEEDS,
  tools: [WINE, WINDOWS_DENO],
  compileFlags: undefined,
  run: (dir, only) =>
    runDeno(dir, ["task", "test", ...only === undefined ? [] : [`--only=${only}`]]),
};
