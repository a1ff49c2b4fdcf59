import { join, matchKey } from "../../base/paths/mod.ts";
import { ConveyorError, decodeText, MANIFEST_LIMITS, messageOf } from "../../base/mod.ts";
import type { ManifestFile } from "../../model/manifest/mod.ts";

export type FoundFile = {
  readonly path: string;
  /** Changes with the content. */
  readonly stamp: string;
  /** On the wall clock. */
  readonly modifiedAt: number;
};

/** The .yaml and .yml files directly in `dir`, sorted. */
export async function findFiles(dir: string): Promise<readonly FoundFile[]> {
  const files: FoundFile[] = [];
  for await (const { name } of Deno.readDir(dir)) {
    if (name.startsWith(".") || !/\.ya?ml$/.test(matchKey(name))) continue;
    const path = join(dir, name);
    // Kubernetes mounts the files of a ConfigMap as symbolic links, whose targets it replaces.
    const info = await Deno.stat(path).catch(() => undefined);
    // Reading a broken link reports it.
    if (info === undefined) files.push({ path, stamp: "unreadable", modifiedAt: 0 });
    else if (info.isFile) {
      const modifiedAt = info.mtime?.getTime() ?? 0;
      files.push({ path, stamp: `${info.ino} ${info.size} ${modifiedAt}`, modifiedAt });
    }
    if (files.length > MANIFEST_LIMITS.files) {
      const message = `${dir} has more than ${MANIFEST_LIMITS.files} manifests, which is the limit`;
      throw new ConveyorError("resource_exhausted", message);
    }
  }
  return files.sort((a, b) => a.path < b.path ? -1 : 1);
}

export async function readFile(path: string): Promise<ManifestFile> {
  const { size } = await Deno.stat(path);
  if (size > MANIFEST_LIMITS.fileBytes) {
    const message = `${path}: is ${size} bytes, the limit is ${MANIFEST_LIMITS.fileBytes}`;
    throw new ConveyorError("invalid_argument", message);
  }
  const bytes = await Deno.readFile(path);
  try {
    return { name: path, content: decodeText(bytes) };
  } catch (error) {
    const message = `${path}: ${messageOf(error)}; save it in the encoding UTF-8`;
    throw new ConveyorError("invalid_argument", message);
  }
}
