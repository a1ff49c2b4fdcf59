// Clients in other languages.

import { fromFileUrl, join } from "@std/path";
import { ROOT } from "../../scripts/program.ts";
import { run } from "../support/commands.ts";
import { needs, toolPath } from "../support/needs/mod.ts";

const DIR = fromFileUrl(new URL(".", import.meta.url));
export const SCENARIO = join(DIR, "scenario.json");

export type Language = {
  readonly name: string;
  /** Generates what the client needs, and returns the command that runs it. */
  readonly prepare: (dir: string) => Promise<Command>;
};

type Command = {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
};

export const PYTHON_WITH_GRPC: string = toolPath("python-grpc/bin/python");

async function preparePython(dir: string): Promise<Command> {
  await needs("python-grpc");
  const [protoDir, generated] = [join(ROOT, "proto"), join(dir, "generated")];
  await Deno.mkdir(generated);
  const protos = (await Array.fromAsync(Deno.readDir(protoDir))).map(({ name }) => name)
    .filter((name) => name.endsWith(".proto"));
  const outputs = ["--python_out", "--grpc_python_out"].map((flag) => `${flag}=${generated}`);
  const protoc = [PYTHON_WITH_GRPC, "-m", "grpc_tools.protoc", `-I${protoDir}`] as const;
  await run(...protoc, ...outputs, ...protos);
  return { command: [PYTHON_WITH_GRPC, join(DIR, "client.py")], env: { PYTHONPATH: generated } };
}

/** Node looks for packages beside the program. */
export async function linkNodePackages(dir: string): Promise<void> {
  await needs("node-grpc");
  await Deno.symlink(toolPath("node-grpc/node_modules"), join(dir, "node_modules"));
}

async function prepareNode(dir: string): Promise<Command> {
  await linkNodePackages(dir);
  await Deno.copyFile(join(DIR, "client.mjs"), join(dir, "client.mjs"));
  return { command: ["node", join(dir, "client.mjs")], env: {} };
}

export const LANGUAGES: readonly Language[] = [
  { name: "python", prepare: preparePython },
  { name: "node", prepare: prepareNode },
];
