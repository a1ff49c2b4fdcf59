import { ROOT } from "../../scripts/program.ts";
import { run } from "../support/commands.ts";

const builds = new Map<string, Promise<unknown>>();

/** Runs `task compile`, once for the same flags. */
export async function compile(...flags: readonly string[]): Promise<void> {
  const command = ["compile", ...flags].join(" ");
  if (!builds.has(command)) {
    console.log(`running task ${command}`);
    builds.set(command, run(Deno.execPath(), "task", "--cwd", ROOT, "compile", ...flags));
  }
  await builds.get(command);
}
