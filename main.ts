/** Entry point: runs a node or a subcommand. Each loads only its own code. */
import manifest from "./deno.json" with { type: "json" };
import { systemClock, systemTimers } from "./lib/base/system.ts";
import {
  commandLine,
  decodeInput,
  EXIT,
  type Io,
  isStdin,
  prepareQuickstart,
  programHelp,
  readStdinText,
  runCommand,
  selectProgram,
  type VersionInfo,
  versionText,
} from "./lib/app/cli/mod.ts";
import { type Launcher, openLauncher, RUN_ARGUMENT } from "./lib/app/runs/launcher.ts";
import type { Host } from "./lib/app/serve.ts";
import { formatConfigErrors, resolveConfig } from "./lib/base/config/mod.ts";
import { openDescriptorList, raiseDescriptorLimit } from "./lib/base/descriptors/mod.ts";
import { openSocketOwners } from "./lib/base/owner/mod.ts";
import { lineWriter } from "./lib/base/telemetry/mod.ts";

/** Deno opens a share or a mapped drive only with all permissions. A command keeps them, and a node if its settings name one. */
const HAS_SHARES = Deno.build.os === "windows";

function readFile(path: string): string | undefined {
  if (isStdin(path)) return readStdinText();
  try {
    return decodeInput(path, Deno.readFileSync(path));
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
}

/** build.json is beside the bundle, not beside the source. */
function versionInfo(): VersionInfo {
  const buildInfo = readFile(`${import.meta.dirname}/build.json`);
  if (!buildInfo) return { version: manifest.version };
  return JSON.parse(buildInfo) as VersionInfo;
}

/** Needs the permission to run programs. */
function openRunLauncher(): Launcher {
  if (Deno.build.standalone) return openLauncher([]);
  const bundleFlags = readFile(`${import.meta.dirname}/deno_flags.json`);
  const v8Flags = () => readFile(`${import.meta.dirname}/config/v8_flags.txt`)?.trim();
  const flags: string[] = bundleFlags === undefined
    ? ["--quiet", "--allow-all", `--v8-flags=${v8Flags()}`]
    : JSON.parse(bundleFlags);
  return openLauncher(["run", ...flags, import.meta.filename as string]);
}

/** Runs an attempt of a scheduled job for the node that has started this process. */
async function runScheduled(): Promise<number> {
  raiseDescriptorLimit();
  const memory = await import("./lib/base/memory/mod.ts");
  memory.openProcessMemory();
  memory.volunteerForKill();
  if (!HAS_SHARES) revokePermissions(false);
  const { runAttempt } = await import("./lib/app/runs/run_process.ts");
  return await runAttempt(createIo({ name: "once" }));
}

/** Runs a node, unless the arguments are invalid or ask for help or the version. */
async function runNode(args: readonly string[], host: Host): Promise<number> {
  const resolution = resolveConfig({ args, env: Deno.env.toObject(), readFile });
  switch (resolution.kind) {
    case "help":
      console.log(resolution.text.trimEnd());
      return EXIT.ok;
    case "version":
      console.log(versionText(versionInfo()));
      return EXIT.ok;
    case "invalid":
      console.error(formatConfigErrors(resolution.errors));
      console.error(`See "${commandLine("run --help")}" for all flags and settings.`);
      return EXIT.usage;
    case "run": {
      if (HAS_SHARES) {
        const { usesShare } = await import("./lib/app/shares.ts");
        if (!await usesShare(resolution.config)) revokePermissions(false);
      }
      const { serve } = await import("./lib/app/serve.ts");
      return await serve(resolution.config, versionInfo(), host);
    }
    default: {
      const rest: never = resolution;
      return rest;
    }
  }
}

/** Commands whose work or exit code counts, also if their output is not read. */
const RUN_TO_END: ReadonlySet<string> = new Set(
  "once copy apply validate test verify cutover doctor health".split(" "),
);

const JOBS: ReadonlySet<string> = new Set(["once", "copy"]);

function createIo(command: { readonly name: string }): Io {
  return {
    // The reader of a pipe, such as `head`, has seen enough.
    out: lineWriter(Deno.stdout, () => !RUN_TO_END.has(command.name) && Deno.exit(EXIT.ok)),
    outBytes: async (bytes) => {
      for (let at = 0; at < bytes.length;) at += await Deno.stdout.write(bytes.subarray(at));
    },
    err: lineWriter(Deno.stderr),
    env: Deno.env.toObject(),
    readFile,
    clock: systemClock,
    timers: systemTimers,
    isTerminal: Deno.stdout.isTerminal(),
    version: versionInfo(),
  };
}

function revokePermissions(startsProgram: boolean): void {
  for (const name of ["ffi", "import"] as const) Deno.permissions.revokeSync({ name });
  if (!startsProgram) Deno.permissions.revokeSync({ name: "run" });
}

/** `openOwners` returns undefined on a system that does not tell the user of a socket. */
export async function main(
  openOwners: () => Host["socketOwners"] = openSocketOwners,
): Promise<number> {
  if (Deno.args[0] === RUN_ARGUMENT) return await runScheduled();
  const program = selectProgram(Deno.args);
  const startsProgram = program.kind === "command" && !!program.command.arguments[0]?.isProgram;
  // The user's program would inherit the limit, and one that calls `select` fails above 1,024.
  if (!startsProgram) raiseDescriptorLimit();
  if (program.kind !== "command" || JOBS.has(program.command.name)) {
    (await import("./lib/base/memory/mod.ts")).openProcessMemory();
  }
  if (program.kind !== "command") {
    openDescriptorList();
    const udp = await import("./lib/base/udp/mod.ts");
    udp.openUdpTables();
    udp.loadSocketOptions();
    (await import("./lib/base/thread/mod.ts")).openThreadTimes();
  }
  const socketOwners = program.kind === "command" ? undefined : openOwners();
  const isNode = program.kind === "node" || program.kind === "quickstart";
  const host = { socketOwners, launcher: isNode ? openRunLauncher() : undefined };
  if (!HAS_SHARES) revokePermissions(startsProgram);
  switch (program.kind) {
    case "node":
      return await runNode(program.args, { ...host, isInteractive: Deno.stdout.isTerminal() });
    case "quickstart": {
      const flags = await prepareQuickstart(program.args, console, socketOwners === undefined);
      if (flags === undefined) return EXIT.failure;
      return await runNode(flags, { ...host, isInteractive: true });
    }
    case "help":
      console.log(programHelp().trimEnd());
      return EXIT.ok;
    case "command":
      return await runCommand(program.command, program.args, createIo(program.command));
    case "unknown":
      console.error(program.message);
      return EXIT.usage;
    default: {
      const rest: never = program;
      return rest;
    }
  }
}

if (import.meta.main) Deno.exit(await main());
