/** Commands inside the box. */
import { dirname } from "@std/path";
import { until } from "../../support/until.ts";
import { BOX_VARIABLE } from "../box/layout.ts";

// Outside the box, these commands would reach the machine's own Docker or a real Kubernetes cluster.
if (!Deno.env.has(BOX_VARIABLE)) throw new Error("run this file with deno task test:platform");

const COMMAND_TIMEOUT_SECS = 420;
const PRINTED_LINE_LENGTH = 1_000;

export type ShellOptions = { readonly cwd?: string; readonly input?: string };
export type ShellResult = {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
};

export async function trySh(
  script: string,
  { cwd = "/", input = "" }: ShellOptions = {},
): Promise<ShellResult> {
  const args = ["-v", `${COMMAND_TIMEOUT_SECS}`, "bash", "-eo", "pipefail", "-c", script];
  const pipes = { stdin: "piped", stdout: "piped", stderr: "piped" } as const;
  const child = new Deno.Command("timeout", { args, cwd, ...pipes }).spawn();
  // A command can end without reading its input.
  const written = new Blob([input]).stream().pipeTo(child.stdin).catch(() => {});
  const { code, stdout, stderr } = await child.output();
  await written;
  const decoder = new TextDecoder();
  return { code, stdout: decoder.decode(stdout).trimEnd(), stderr: decoder.decode(stderr) };
}

/** Returns the standard output of a script. Throws if it fails. */
export async function sh(script: string, options: ShellOptions = {}): Promise<string> {
  const { code, stdout, stderr } = await trySh(script, options);
  if (code !== 0) throw new Error(`${script}\nexit code ${code}\n${stdout}\n${stderr}`);
  return stdout;
}

/** Repeats a script until it succeeds, and returns its output. */
export function untilSh(script: string, options: ShellOptions = {}): Promise<string> {
  let output = "";
  return until(script, async () => {
    const { code, stdout, stderr } = await trySh(script, options);
    output = `${stdout}\n${stderr}`;
    return code === 0 ? stdout : undefined;
  }, { everyMs: 1_000, state: () => output });
}

/** Starts a server that runs until the box ends, and waits until the script `check` succeeds. */
export async function startDaemon(
  name: string,
  command: readonly string[],
  check: string,
): Promise<void> {
  const log = `/var/log/${name}.log`;
  await sh(`setsid --fork ${command.join(" ")} > ${log} 2>&1 < /dev/null`);
  await untilSh(`${check} || { tail -n 20 ${log}; false; }`);
}

export async function writeFile(path: string, text: string): Promise<string> {
  await Deno.mkdir(dirname(path), { recursive: true });
  await Deno.writeTextFile(path, text);
  return path;
}

/** Runs `body`. If it fails, prints the output of `script`, since the logs end with the box. */
export async function withDiagnosis(script: string, body: () => Promise<void>): Promise<void> {
  try {
    await body();
  } catch (error) {
    const { stdout } = await trySh(`set +e; exec 2>&1; ${script}`);
    console.log(stdout.split("\n").map((line) => line.slice(0, PRINTED_LINE_LENGTH)).join("\n"));
    throw error;
  }
}
