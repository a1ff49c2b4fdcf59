// Runs `once` and `copy` in a folder.

import { dirname, join } from "@std/path";
import { PROGRAM } from "../../scripts/program.ts";

type Ended = { readonly code: number; readonly out: string; readonly err: string };

type RunningJob = {
  readonly child: Deno.ChildProcess;
  readonly ended: Promise<Ended>;
  write(data: string | Uint8Array): Promise<void>;
  close(): Promise<void>;
};

export function writeManifest(folder: string, spec: string, name = "job"): Promise<void> {
  return Deno.writeTextFile(join(folder, `${name}.yaml`), manifestOf("Pipeline", name, spec));
}

export function writeJob(folder: string, spec: string, name = "job"): Promise<void> {
  return Deno.writeTextFile(join(folder, `${name}.yaml`), manifestOf("Job", name, spec));
}

function manifestOf(kind: string, name: string, spec: string): string {
  return `apiVersion: conveyor.etl/v1\nkind: ${kind}\nmetadata: { name: ${name} }\nspec: { ${spec} }\n`;
}

export function spawn(folder: string, args: readonly string[], name = "job"): Deno.ChildProcess {
  return spawnCommand(folder, ["once", "-f", `${name}.yaml`, ...args]);
}

/** The program with `args`, for any working directory. */
export function jobCommand(args: readonly string[]): string[] {
  const program = PROGRAM.command.map((arg) => arg === "main.ts" ? join(PROGRAM.cwd, arg) : arg);
  return [...program, ...args];
}

function spawnCommand(folder: string, args: readonly string[], env = {}): Deno.ChildProcess {
  const [command = "", ...rest] = jobCommand(args);
  return new Deno.Command(command, {
    args: rest,
    env,
    ...{ cwd: folder, stdin: "piped", stdout: "piped", stderr: "piped" },
  }).spawn();
}

export function start(folder: string, args: readonly string[], name = "job"): RunningJob {
  return watch(spawn(folder, args, name));
}

export function startCopy(folder: string, args: readonly string[]): RunningJob {
  return watch(spawnCommand(folder, ["copy", ...args]));
}

export async function copy(
  folder: string,
  args: readonly string[],
  { input = "", env = {} }: { input?: string | Uint8Array; env?: Record<string, string> } = {},
): Promise<Ended> {
  const job = watch(spawnCommand(folder, ["copy", ...args], env));
  if (input.length > 0) await job.write(input);
  await job.close();
  return await job.ended;
}

/** Writes the manifest of a copy to `job.yaml`, with a further line in its spec. */
export async function printCopy(folder: string, args: readonly string[], line = ""): Promise<void> {
  const { code, out, err } = await copy(folder, [...args, "--print"]);
  if (code !== 0) throw new Error(err);
  const urls = args.slice(0, 2).map((it) => JSON.stringify(it));
  const manifest = out.replaceAll(
    /env: COPY_(FROM|TO)/g,
    (_, side) => urls[side === "FROM" ? 0 : 1]!,
  );
  await Deno.writeTextFile(join(folder, "job.yaml"), `${manifest}  ${line}\n`);
}

function watch(child: Deno.ChildProcess): RunningJob {
  const ended = child.output().then(({ code, stdout, stderr }) => {
    return { code, out: new TextDecoder().decode(stdout), err: new TextDecoder().decode(stderr) };
  });
  const writer = child.stdin.getWriter();
  const write = (data: string | Uint8Array) =>
    writer.write(typeof data === "string" ? new TextEncoder().encode(data) : data);
  return { child, ended, write, close: () => writer.close().catch(() => {}) };
}

export async function once(
  folder: string,
  args: readonly string[] = [],
  name = "job",
): Promise<Ended> {
  const job = start(folder, args, name);
  await job.close();
  return await job.ended;
}

export const rows = (from: number, to: number): string =>
  Array.from({ length: to - from + 1 }, (_, i) => `{"id":${from + i}}\n`).join("");
export const read = (folder: string, name: string): Promise<string> =>
  Deno.readTextFile(join(folder, name)).catch(() => "");

export async function jobFolder(
  files: Record<string, string> = {},
): Promise<AsyncDisposable & { readonly path: string }> {
  const path = await Deno.makeTempDir({ prefix: "conveyor-job-" });
  for (const [name, content] of Object.entries(files)) {
    await Deno.mkdir(dirname(join(path, name)), { recursive: true });
    await Deno.writeTextFile(join(path, name), content);
  }
  return { path, [Symbol.asyncDispose]: () => Deno.remove(path, { recursive: true }) };
}
