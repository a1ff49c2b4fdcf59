/**
 * Bundles the program and its packages: hundreds of separate modules take 30 MB more memory and longer
 * to start. The bundle is split at each `import()`, since V8 keeps all code of a file in memory.
 */
import { createRequire } from "node:module";
import { basename, dirname, join } from "@std/path";
import manifest from "../../deno.json" with { type: "json" };
import type { VersionInfo } from "../../lib/app/cli/mod.ts";
import { DEPLOYMENT_FILES } from "../../lib/api/manual/mod.ts";
import { formatManifestSchema, SCHEMA_FILE } from "../../lib/api/operations/manifest_schema.ts";
import { NOTICES_FILE } from "../../lib/base/mod.ts";
import { filesBelow } from "../files.ts";
import { findBundledPackages } from "../notices/bundled_packages.ts";
import { formatNotices } from "../notices/notices.ts";
import { RUN_FLAGS } from "../package/deno_flags.ts";
import { bundleEditor } from "../web.ts";
import { runTool } from "./run_tool.ts";

/** As deep below the root as lib/base/package_dir.ts. */
export const BUNDLE = "dist/bundle";

/** Files of the repository that the program reads at run time. package.json lists them too. */
export const ASSETS = [
  "CHANGELOG.md",
  "docs",
  ...DEPLOYMENT_FILES,
  "proto",
  "config/router.yaml",
  "config/templates",
  "lib/api/web/files",
] as const;

/** Files beside the bundle that the program reads at run time. */
const BESIDE = {
  build: `${BUNDLE}/build.json`,
  protos: `${BUNDLE}/proto`,
  kafka: `${BUNDLE}/kafka.wasm`,
  flags: `${BUNDLE}/deno_flags.json`,
} as const;

/** Where the Kafka client looks for its WebAssembly module, relative to its own file. */
const KAFKA_MODULE = "../dist/native.wasm";

/** Packages that read their own protobuf files from `__dirname/../../proto`. */
const WITH_PROTOS = [
  { name: "grpc-health-check", folder: "proto", file: "health/v1/health.proto" },
  { name: "@grpc/reflection", folder: "build/proto", file: "grpc/reflection/v1/reflection.proto" },
  {
    name: "@grpc/reflection",
    folder: "build/proto",
    file: "grpc/reflection/v1alpha/reflection.proto",
  },
] as const;

/** CommonJS variables that bundled packages expect; `__dirname` is the same for all of them. */
const PREFACE = `import { createRequire as __createRequire } from "node:module";
var require = __createRequire(import.meta.url);
var __dirname = import.meta.dirname + "/packages/src";
`;

/** `--keep-names` would define a property on every closure, which costs a tenth of a job's time. */
const BUNDLE_FLAGS = ["--quiet", "--minify", "--code-splitting"];

type BuildOptions = { readonly traces: boolean };

/** Bundles `main.ts` of the repository in `root`. Returns undefined, or the error message. */
export async function bundle(root: string, options: BuildOptions): Promise<string | undefined> {
  const problem = await bundleInto(root, join(root, BUNDLE));
  if (problem !== undefined) return problem;
  await writeBuild(root, options);
  const notices = formatNotices(await findBundledPackages(root));
  await Deno.writeTextFile(join(root, NOTICES_FILE), notices);
  return undefined;
}

/** As `bundle`, without the description of the build and the notices. `folder` must be as deep as BUNDLE. */
export async function bundleInto(root: string, folder: string): Promise<string | undefined> {
  await Deno.remove(folder, { recursive: true }).catch((error) => {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  });
  await Deno.mkdir(folder, { recursive: true });
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["bundle", ...BUNDLE_FLAGS, `--outdir=${folder}`, "main.ts"],
    cwd: root,
    env: { NO_COLOR: "1" },
  }).output();
  if (!success) return new TextDecoder().decode(stderr).trim();
  for (const file of filesBelow(folder)) {
    const path = join(folder, file);
    const code = await Deno.readTextFile(path);
    await Deno.writeTextFile(
      path,
      PREFACE + removeKafkaCache(hideImports(code)).replace(KAFKA_MODULE, "./kafka.wasm"),
    );
  }
  const beside = (path: string): string => join(folder, basename(path));
  await bundleEditor();
  await copyProtos(beside(BESIDE.protos));
  await copyKafkaModule(beside(BESIDE.kafka));
  await Deno.writeTextFile(beside(BESIDE.flags), JSON.stringify(RUN_FLAGS));
  await Deno.writeTextFile(join(folder, SCHEMA_FILE), formatManifestSchema());
  return undefined;
}

/** With an empty cache, Deno parses every chunk that an `import()` names, before it runs any. */
function hideImports(code: string): string {
  return code.replaceAll(/\bimport\(("\.\/[^"]+\.js")\)/g, "import(String($1))");
}

/**
 * The Kafka client loads a cache for the hashes of keys with `createRequire`, which the bundler does
 * not follow. Its partitioners do not use the cache, so an empty one takes its place.
 */
function removeKafkaCache(code: string): string {
  return code.replace(/[\w$]+\("mnemonist\/lru-cache\.js"\)/, "class{get(){}set(){}}");
}

/** Writes what `version` prints. */
export async function writeBuild(root: string, { traces }: BuildOptions): Promise<void> {
  const commit = await runTool(root, "git", ["rev-parse", "--short=12", "HEAD"])
    .catch(() => "unknown");
  const build: VersionInfo = { version: manifest.version, commit, runtime: "release", traces };
  await Deno.writeTextFile(join(root, BESIDE.build), JSON.stringify(build));
}

/** The module belongs to a package that only the Kafka client can resolve. */
async function copyKafkaModule(target: string): Promise<void> {
  const client = createRequire(import.meta.url).resolve("@platformatic/kafka");
  const utilities = createRequire(client).resolve("@platformatic/wasm-utils");
  await Deno.copyFile(join(dirname(utilities), "native.wasm"), target);
}

async function copyProtos(target: string): Promise<void> {
  const { resolve } = createRequire(import.meta.url);
  for (const { name, folder, file } of WITH_PROTOS) {
    const packageDir = dirname(resolve(`${name}/package.json`));
    await Deno.mkdir(dirname(join(target, file)), { recursive: true });
    await Deno.copyFile(join(packageDir, folder, file), join(target, file));
  }
}
