/** The portable suite on the program in the archive for this machine. */
import { join } from "@std/path";
import { archiveName, writeArchives } from "../../../scripts/compile/archives.ts";
import { PROGRAM } from "../../../scripts/compile/arguments.ts";
import { run } from "../../support/commands.ts";
import { CURRENT } from "../box/layout.ts";
import { portableArguments, runVisibly, type System } from "./system.ts";

export const LINUX: System = {
  needs: [[{ name: "Linux", check: 'test "$(uname)" = Linux' }]],
  tools: [],
  compileFlags: [],
  async run(dir, only) {
    const { target } = Deno.build;
    await writeArchives(dir, [{ target, path: CURRENT.binary }]);
    await run("tar", "-xzf", join(dir, archiveName(target)), "-C", dir);
    return await runVisibly([Deno.execPath(), ...portableArguments(only), join(dir, PROGRAM)]);
  },
};
