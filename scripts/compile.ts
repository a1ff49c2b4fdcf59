/**
 * `deno task compile`: builds one executable file, `dist/conveyor-etl-router`. `--target=TARGET`
 * builds for another platform, `--all` for every platform, with SHA256SUMS. `--traces` builds binaries
 * that export traces. `--output=FILE` names the file. `--archive` also packs each binary for download,
 * into dist/release.
 *
 * `deno compile` appends the program to the runtime `denort`, which Deno downloads from its release
 * host, or takes from `DENORT_BIN`. If the download fails, the file is a self-extracting one.
 */
import { rm } from "node:fs/promises";
import { join, resolve } from "@std/path";
import { writeArchives } from "./compile/archives.ts";
import { compileArgs, outputName, type Target, TARGETS } from "./compile/arguments.ts";
import { bundle, writeBuild } from "./compile/bundle.ts";
import { parseCommandLine } from "./compile/command_line.ts";
import { writeChecksums } from "./compile/digest.ts";
import { canSelfExtract, writeSelfExtracting } from "./compile/self_extracting.ts";
import { ROOT } from "./program.ts";
import { runProgram, UsageError } from "./usage_error.ts";

const DIST = join(ROOT, "dist");
const RUNTIME_VARIABLE = "DENORT_BIN";
/** Names a module with the patches that the runtime in `DENORT_BIN` needs. */
const PRELOAD_VARIABLE = "DENORT_PRELOAD";
/** With an empty cache, Deno's module analysis overflows the default stack of 2 MiB. */
const STACK_BYTES = String(64 * 1024 * 1024);

/** `deno compile` stores these settings in the binary. Logs and metrics do not use OpenTelemetry. */
function telemetry(traces: boolean): Record<string, string> {
  return { OTEL_DENO: String(traces), OTEL_DENO_METRICS: "false", OTEL_DENO_CONSOLE: "ignore" };
}

/** Writes a binary to `output`. Returns undefined, or the error message. */
async function compile(
  output: string,
  target: Target | undefined,
  traces: boolean,
): Promise<string | undefined> {
  // `deno compile` overwrites only its own binaries.
  await rm(output, { force: true });
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: compileArgs({ output, target, preload: Deno.env.get(PRELOAD_VARIABLE) }),
    cwd: ROOT,
    env: {
      NO_COLOR: "1",
      RUST_MIN_STACK: STACK_BYTES,
      // Deno panics if it cannot download the runtime; the trace would hide the message.
      RUST_BACKTRACE: "0",
      ...telemetry(traces),
    },
  }).output();
  return success ? undefined : new TextDecoder().decode(stderr).trim();
}

async function compileAll(traces: boolean): Promise<number> {
  if (Deno.env.has(RUNTIME_VARIABLE)) {
    throw new UsageError(
      `--all: unset ${RUNTIME_VARIABLE}; every platform needs a different runtime`,
    );
  }
  for (const target of TARGETS) {
    const output = join(DIST, outputName(target));
    const problem = await compile(output, target, traces);
    if (problem !== undefined) {
      console.error(`${problem}\ncannot build for ${target}: --all needs Deno's release host`);
      return 1;
    }
    console.log(`wrote ${output}`);
  }
  console.log(`wrote ${await writeChecksums(DIST, TARGETS.map(outputName))}`);
  return 0;
}

async function compileOne(
  output: string,
  target: Target | undefined,
  traces: boolean,
): Promise<number> {
  const problem = await compile(output, target, traces);
  if (problem === undefined) {
    console.log(`wrote ${output}`);
    return 0;
  }
  if (Deno.env.has(RUNTIME_VARIABLE) || !/denort|download/i.test(problem)) {
    console.error(problem);
    return 1;
  }
  const platform = target ?? Deno.build.target;
  const cause = "cannot download the runtime of deno compile from Deno's release host";
  if (!canSelfExtract(platform)) {
    console.error(`${cause}; for ${platform}, set ${RUNTIME_VARIABLE} or use the npm package`);
    return 1;
  }
  console.log(`${cause}; building a self-extracting file with Deno from npm`);
  await writeBuild(ROOT, { traces: true });
  await writeSelfExtracting(ROOT, platform, output);
  console.log(`wrote ${output}`);
  return 0;
}

await runProgram(async (args) => {
  const { target, traces, output, archives } = parseCommandLine(args);
  const problem = await bundle(ROOT, { traces });
  if (problem !== undefined) {
    console.error(problem);
    return 1;
  }
  const pathOf = (one: Target | undefined): string =>
    resolve(output ?? join(DIST, outputName(one)));
  const code = target === "all"
    ? await compileAll(traces)
    : await compileOne(pathOf(target), target, traces);
  if (code !== 0 || !archives) return code;
  const binaries = (target === "all" ? TARGETS : [target])
    .map((one) => ({ target: one ?? Deno.build.target, path: pathOf(one) }));
  for (const path of await writeArchives(join(DIST, "release"), binaries)) {
    console.log(`wrote ${path}`);
  }
  return 0;
});
