/**
 * `deno task image`: builds an OCI image of the binary in dist/ and its shared libraries, without a
 * base image. Uses the first of docker, podman and buildah that works, or `--builder=NAME`;
 * `--tag=NAME:TAG` names the image. `--compile` builds the binary first, as the task does.
 *
 * `--arm64` builds for arm64 on another processor, with the libraries of Debian's cross packages,
 * which are installed or unpacked in `--sysroot=DIR`.
 */
import { parseArgs } from "@std/cli";
import { join, resolve } from "@std/path";
import { outputName } from "./compile/arguments.ts";
import { prepareContext } from "./image/context.ts";
import {
  ARM64,
  findArm64Libraries,
  readArm64Program,
  readNativeProgram,
} from "./image/programs.ts";
import { V8_FLAGS } from "./package/deno_flags.ts";
import { runProgram, UsageError } from "./usage_error.ts";

const ROOT = join(import.meta.dirname ?? ".", "..");
const CONTAINERFILE = join(ROOT, "config", "deploy", "Containerfile");
const CONTEXT = join(ROOT, "dist", "image");
const BUILDERS = ["docker", "podman", "buildah"] as const;

type Builder = typeof BUILDERS[number];
type Options = {
  readonly tag: string | undefined;
  readonly builder: Builder | undefined;
  readonly compiles: boolean;
  /** Has the libraries for arm64. Undefined if the image is for this machine. */
  readonly sysroot: string | undefined;
};

function parseCommandLine(args: readonly string[]): Options {
  const { tag, builder, compile, arm64, sysroot } = parseArgs(args, {
    string: ["tag", "builder", "sysroot"],
    boolean: ["compile", "arm64"],
    unknown: (arg) => {
      throw new UsageError(
        `${arg}: unknown flag; use --tag=NAME:TAG, --builder=NAME, --arm64 and --sysroot=DIR`,
      );
    },
  });
  const known = BUILDERS.find((one) => one === builder);
  if (builder !== undefined && known === undefined) {
    throw new UsageError(`--builder=${builder}: must be one of ${BUILDERS.join(", ")}`);
  }
  if (sysroot !== undefined && arm64 !== true) throw new UsageError("--sysroot needs --arm64");
  const isForeign = arm64 === true && Deno.build.target !== ARM64;
  return {
    tag: typeof tag === "string" ? tag : undefined,
    builder: known,
    compiles: compile === true,
    sysroot: isForeign ? resolve(String(sysroot ?? "/")) : undefined,
  };
}

/** `info` also fails if the client is installed but its daemon does not run. */
async function isUsable(builder: Builder): Promise<boolean> {
  const command = new Deno.Command(builder, { args: ["info"], stdout: "null", stderr: "null" });
  try {
    return (await command.output()).success;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}

async function findBuilder(): Promise<Builder | undefined> {
  for (const builder of BUILDERS) if (await isUsable(builder)) return builder;
  return undefined;
}

async function compile(flags: readonly string[]): Promise<boolean> {
  const args = ["task", "--quiet", "compile", ...flags];
  return (await new Deno.Command(Deno.execPath(), { args, cwd: ROOT }).spawn().status).success;
}

async function main(args: readonly string[]): Promise<number> {
  const options = parseCommandLine(args);
  const { sysroot } = options;
  const target = sysroot === undefined ? undefined : ARM64;
  // Missing libraries are reported before the long build.
  if (sysroot !== undefined) findArm64Libraries(sysroot);
  if (options.compiles && !await compile(target ? [`--target=${target}`] : [])) return 1;
  const binary = join(ROOT, "dist", outputName(target));
  const program = sysroot === undefined
    ? await readNativeProgram(binary)
    : await readArm64Program(binary, sysroot);
  const { version, commit } = program.build;
  const tag = options.tag ?? `conveyor-etl-router:${version}${target ? "-arm64" : ""}`;
  const libraries = await prepareContext(CONTEXT, program);
  console.log(`wrote ${CONTEXT}: the program and ${libraries.length} libraries`);
  const build = [
    ...["build", "--file", CONTAINERFILE, "--tag", tag],
    ...target ? ["--platform", "linux/arm64"] : [],
    ...["--build-arg", `VERSION=${version}`, "--build-arg", `COMMIT=${commit}`],
    ...["--build-arg", `V8_FLAGS=${V8_FLAGS}`, CONTEXT],
  ];
  const builder = options.builder ?? await findBuilder();
  if (builder === undefined) {
    console.error(
      `none of ${BUILDERS.join(", ")} works on this machine; on another one run:\n` +
        `  podman ${build.join(" ")}`,
    );
    return 1;
  }
  // Docker's image format has health checks, the OCI format has not.
  const format = builder === "docker" ? [] : ["--format", "docker"];
  const [command = "", ...flags] = build;
  const { code } = await new Deno.Command(builder, { args: [command, ...format, ...flags] }).spawn()
    .status;
  if (code === 0) console.log(`built ${tag} with ${builder}`);
  return code;
}

await runProgram(main);
