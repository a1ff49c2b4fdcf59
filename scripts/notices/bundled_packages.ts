/** Asks the bundler which packages it takes code from. */
import { existsSync } from "node:fs";
import { basename, dirname, join, resolve } from "@std/path";
import { runTool } from "../compile/run_tool.ts";
import { PAGE_ENTRIES } from "../web.ts";

export type BundledPackage = {
  readonly name: string;
  readonly version: string;
  /** An SPDX id. */
  readonly license: string | undefined;
  readonly author: string | undefined;
  readonly folder: string;
  /** The paths of the files that are bundled. */
  readonly modules: readonly string[];
};

/**
 * Without `--minify`, the bundler starts each module with its path in a comment. Source maps would miss packages,
 * since they follow the maps that a package has of its own.
 */
const MODULE_COMMENT = /^(?:\/\/|\/\*) (\S.*?)(?: \*\/)?$/gm;

/** Returns the packages in the program and in the web page of the repository at `root`, sorted by name. */
export async function findBundledPackages(root: string): Promise<BundledPackage[]> {
  const modules = await Promise.all([
    listModules(root, "main.ts", "deno"),
    ...PAGE_ENTRIES.map((entry) => listModules(root, entry, "browser")),
  ]);
  const byFolder = Map.groupBy(new Set(modules.flat()), findPackageFolder);
  const foreign = byFolder.get(undefined)?.find((path) => !path.startsWith(join(root, "/")));
  if (foreign !== undefined) throw new Error(`${foreign} is bundled, but belongs to no package`);
  return [...byFolder]
    .flatMap(([folder, paths]) => folder === undefined ? [] : readPackage(folder, paths))
    .sort((a, b) => `${a.name} ${a.version}` < `${b.name} ${b.version}` ? -1 : 1);
}

async function listModules(root: string, entry: string, platform: string): Promise<string[]> {
  const args = ["bundle", "--quiet", `--platform=${platform}`, entry];
  const code = await runTool(root, Deno.execPath(), args);
  return Array.from(code.matchAll(MODULE_COMMENT), ([, path = ""]) => resolve(root, path))
    .filter((path) => /\.\w+$/.test(path) && existsSync(path));
}

/** Deno's cache has a package in a folder that is named after its version. */
function findPackageFolder(path: string): string | undefined {
  const folder = dirname(path);
  if (folder === path) return undefined;
  const isPackage = /^\d+\.\d+\.\d+/.test(basename(folder)) &&
    existsSync(join(folder, "package.json"));
  return isPackage ? folder : findPackageFolder(folder);
}

function readPackage(folder: string, modules: readonly string[]): BundledPackage {
  const { name, version, license, author } = JSON.parse(
    Deno.readTextFileSync(join(folder, "package.json")),
  );
  return { name, version, license, author: author?.name ?? author, folder, modules };
}
