import { dirname, join, relative, resolve } from "@std/path";
import { type FileAccess, StepUnavailableError } from "../step.ts";

export type AllowedFolders = {
  /** Steps may use the files below these folders. */
  readonly folders: readonly string[];
  /** Steps may not use the files below this folder, even if it is below another. */
  readonly dataDir: string;
  /**
   * Files with credentials of the node. Steps may use neither them nor other keys beside its key, such as that
   * of the CA.
   */
  readonly credentials?: readonly string[];
};

/** Follows symbolic links, so that a link cannot lead out of the allowed folders. */
export class AllowedFiles implements FileAccess {
  constructor(private readonly allowed: AllowedFolders) {}

  async resolve(path: string): Promise<string> {
    const real = await realPath(resolve(path));
    const dataDir = await realPath(resolve(this.allowed.dataDir));
    if (isBelow(real, dataDir)) {
      throw new StepUnavailableError(`${path} is in the data directory, which steps may not use`);
    }
    for (const file of this.allowed.credentials ?? []) {
      const credential = await realPath(resolve(file));
      const isKeyBeside = [real, credential].every((one) => one.endsWith(".key")) &&
        dirname(real) === dirname(credential);
      if (real !== credential && !isKeyBeside) continue;
      throw new StepUnavailableError(
        `${path} has credentials of the node, which steps may not use`,
      );
    }
    for (const folder of this.allowed.folders) {
      if (isBelow(real, await realPath(resolve(folder)))) return real;
    }
    throw new StepUnavailableError(
      `${path} is outside of the folders that steps may use (${
        this.allowed.folders.join(", ")
      }); ` +
        "add its folder to steps.paths in the node's settings",
    );
  }
}

/** The last parts of the path may not exist yet. */
async function realPath(path: string): Promise<string> {
  try {
    return await Deno.realPath(path);
  } catch (error) {
    const parent = dirname(path);
    if (!(error instanceof Deno.errors.NotFound) || parent === path) {
      throw new StepUnavailableError(`cannot access ${path}: ${(error as Error).message}`);
    }
    // Writing to a link creates its target, wherever that is.
    const target = await Deno.readLink(path).catch(() => undefined);
    if (target !== undefined) {
      throw new StepUnavailableError(`${path} is a link to ${target}, which does not exist`);
    }
    return join(await realPath(parent), relative(parent, path));
  }
}

function isBelow(path: string, folder: string): boolean {
  const rest = relative(folder, path);
  return rest === "" || (rest !== ".." && !/^\.\.[\\/]/.test(rest) && resolve(rest) !== rest);
}
