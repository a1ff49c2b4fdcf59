/** Command lines for hints. They name the program as the user has started it. */
import {
  basename,
  dirname,
  isSamePath,
  listSeparator,
  resolve,
  toNative,
} from "../../base/paths/mod.ts";
import { PACKAGE_DIR } from "../../base/mod.ts";

const DENO = `npx -y deno@${Deno.version.deno}`;

/** Launchers set it to their path, or to `npx PACKAGE`. */
const VARIABLE = "ROUTER_STARTED_AS";

/** How the user runs a command. */
export function commandLine(command: string): string {
  return `${startedAs((path) => path) ?? `${DENO} task cli`} ${command}`;
}

/** The same from any folder, where `deno task` and relative paths do not work. */
export function commandLineAnywhere(command: string): string {
  const file = (name: string) => quote(resolve(PACKAGE_DIR, name));
  const program = startedAs(resolve) ??
    `${DENO} run -A --config ${file("deno.json")} ${file("main.ts")}`;
  return `${program} ${command}`;
}

/** Undefined if the program runs from source. */
function startedAs(toPath: (path: string) => string): string | undefined {
  const program = Deno.build.standalone ? Deno.execPath() : Deno.env.get(VARIABLE);
  if (program === undefined) return undefined;
  if (program.startsWith("npx ")) return `npx ${quote(program.slice("npx ".length))}`;
  const folders = Deno.env.get("PATH")?.split(listSeparator) ?? [];
  const isInPath = program === basename(program) ||
    folders.some((folder) => isSamePath(folder, dirname(program)));
  return quote(isInPath ? basename(program) : toNative(toPath(program)));
}

/** Runs `command` in another folder. Windows PowerShell has no `&&`. */
export function inFolder(folder: string, command: string): string {
  return `cd ${quote(folder)}${Deno.build.os === "windows" ? ";" : " &&"} ${command}`;
}

/** Makes a path one word for the user's shell. */
export function quote(word: string): string {
  if (Deno.build.os === "windows") return word.includes(" ") ? `"${word}"` : word;
  return /^[\w@%+=:,./#-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
