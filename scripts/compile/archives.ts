/** The downloads of a release. Writing them needs GNU tar, and zip for Windows. */
import { rm } from "node:fs/promises";
import { join } from "@std/path";
import manifest from "../../deno.json" with { type: "json" };
import { NOTICES_FILE } from "../../lib/base/mod.ts";
import { ROOT } from "../program.ts";
import { PROGRAM } from "./arguments.ts";
import { writeChecksums } from "./digest.ts";
import { runTool } from "./run_tool.ts";

export type Binary = { readonly target: string; readonly path: string };

/** Without an owner, root would unpack files that belong to the user id of the build. */
const TAR_FLAGS = ["--owner=0", "--group=0", "--numeric-owner"];

export function archiveName(target: string): string {
  return `${PROGRAM}-${manifest.version}-${target}${isWindows(target) ? ".zip" : ".tar.gz"}`;
}

/** Replaces the absolute `folder` by an archive for each binary, and SHA256SUMS. Returns their paths. */
export async function writeArchives(
  folder: string,
  binaries: readonly Binary[],
): Promise<string[]> {
  await rm(folder, { recursive: true, force: true });
  await Deno.mkdir(folder, { recursive: true });
  for (const binary of binaries) await pack(binary, join(folder, archiveName(binary.target)));
  const names = binaries.map(({ target }) => archiveName(target));
  return [...names.map((name) => join(folder, name)), await writeChecksums(folder, names)];
}

export async function writeTar(
  archive: string,
  folder: string,
  names: readonly string[],
): Promise<void> {
  await runTool(folder, "tar", ["-czf", archive, ...TAR_FLAGS, ...names]);
}

async function pack({ target, path }: Binary, archive: string): Promise<void> {
  const files = [
    { name: isWindows(target) ? `${PROGRAM}.exe` : PROGRAM, source: path, mode: 0o755 },
    { name: "LICENSE", source: join(ROOT, "LICENSE"), mode: 0o644 },
    { name: "THIRD_PARTY_NOTICES.txt", source: join(ROOT, NOTICES_FILE), mode: 0o644 },
  ];
  const scratch = await Deno.makeTempDir();
  try {
    for (const { name, source, mode } of files) {
      await Deno.copyFile(source, join(scratch, name));
      await Deno.chmod(join(scratch, name), mode);
    }
    const names = files.map(({ name }) => name);
    if (isWindows(target)) await runTool(scratch, "zip", ["-q", "-X", archive, ...names]);
    else await writeTar(archive, scratch, names);
  } finally {
    await Deno.remove(scratch, { recursive: true });
  }
}

function isWindows(target: string): boolean {
  return target.includes("windows");
}
