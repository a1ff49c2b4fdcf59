import {
  basename,
  dirname,
  isOnShare,
  join,
  readLink,
  readRealPath,
  resolve,
} from "../../base/paths/mod.ts";
import { PermanentError, StepUnavailableError } from "../../steps/step.ts";

/** The absolute path without symbolic links. Its last parts may not exist yet. */
export async function realPath(given: string): Promise<string> {
  const path = resolve(given);
  try {
    return await readRealPath(path);
  } catch (error) {
    const parent = dirname(path);
    if (!(error instanceof Deno.errors.NotFound) || parent === path) {
      if (error instanceof Deno.errors.NotCapable) throw refuseGuarded(path);
      const Failure = isLasting(error) ? PermanentError : StepUnavailableError;
      throw new Failure(`cannot access ${path}: ${(error as Error).message}`);
    }
    // Writing to a link creates its target, wherever that is.
    const target = await readLink(path).catch(() => undefined);
    if (target !== undefined) {
      throw new PermanentError(`${path} is a link to ${target}, which does not exist`);
    }
    return join(await realPath(parent), basename(path));
  }
}

/** Deno guards devices and shares, and advises a flag of its own. */
export function refuseGuarded(path: string): PermanentError {
  return new PermanentError(
    isOnShare(path)
      ? `${path} is outside of the folders that steps may use; add its share to steps.paths in the node's settings`
      : `${path} is a file of the system, which steps may not use`,
  );
}

/** Whether a file operation fails again until the path or its permissions change. */
export function isLasting(error: unknown): boolean {
  const { NotFound, NotADirectory, IsADirectory, PermissionDenied, FilesystemLoop } = Deno.errors;
  return [NotFound, NotADirectory, IsADirectory, PermissionDenied, FilesystemLoop]
    .some((kind) => error instanceof kind);
}

/** As many as Linux follows. */
const MAX_LINKS = 40;

/** Where a path leads, or will lead once the target of a dangling link exists. Never throws. */
export async function destinationOf(given: string): Promise<string> {
  let linksLeft = MAX_LINKS;
  const follow = async (path: string): Promise<string> => {
    const real = await readRealPath(path).catch(() => undefined);
    if (real !== undefined || dirname(path) === path) return real ?? path;
    const parent = await follow(dirname(path));
    const entry = join(parent, basename(path));
    const target = await readLink(entry).catch(() => undefined);
    return target === undefined || linksLeft-- <= 0 ? entry : follow(resolve(parent, target));
  };
  return await follow(resolve(given));
}
