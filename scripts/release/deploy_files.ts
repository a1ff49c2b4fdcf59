/** The files of config/deploy for an image in a registry. In the repository, they name a local image. */
import { dirname, join } from "@std/path";
import manifest from "../../deno.json" with { type: "json" };
import { DEPLOYMENT_FILES } from "../../lib/api/manual/mod.ts";
import { writeTar } from "../compile/archives.ts";
import { PROGRAM } from "../compile/arguments.ts";
import { ROOT } from "../program.ts";

const FOLDER = `${PROGRAM}-${manifest.version}-deploy`;

/** Kustomize replaces the names in the manifests of Kubernetes, so those stay as they are. */
function nameImage(text: string, repository: string): string {
  return text
    .replaceAll(`newName: ${PROGRAM},`, `newName: ${repository},`)
    .replaceAll(`CONVEYOR_IMAGE:-${PROGRAM}:`, `CONVEYOR_IMAGE:-${repository}:`);
}

/** Writes the archive into the absolute `folder`, and returns its path. */
export async function writeDeployArchive(folder: string, repository: string): Promise<string> {
  const archive = join(folder, `${FOLDER}.tar.gz`);
  const scratch = await Deno.makeTempDir();
  try {
    for (const file of DEPLOYMENT_FILES) {
      const path = join(scratch, file.replace("config/deploy", FOLDER));
      const text = await Deno.readTextFile(join(ROOT, file));
      await Deno.mkdir(dirname(path), { recursive: true });
      await Deno.writeTextFile(path, nameImage(text, repository));
    }
    await writeTar(archive, scratch, [FOLDER]);
  } finally {
    await Deno.remove(scratch, { recursive: true });
  }
  return archive;
}
