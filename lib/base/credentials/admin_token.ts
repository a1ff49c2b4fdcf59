import { hashToken } from "../auth/mod.ts";
import { ConveyorError, TOKEN_LIMITS } from "../mod.ts";
import { type Reloaded, reloadFiles, type ReloadOptions } from "./reloaded.ts";

/** The hash of the token in a file, without surrounding blanks. Throws ConveyorError. */
export function openAdminToken(path: string, options: ReloadOptions): Reloaded<string> {
  return reloadFiles([path], ([content]) => {
    const token = content?.toString().trim() ?? "";
    if (token.length >= TOKEN_LIMITS.adminTokenMin && !/\s/.test(token)) return hashToken(token);
    const message = `${path}: must contain one token of at least ${TOKEN_LIMITS.adminTokenMin} ` +
      "characters; create it with: openssl rand -hex 32";
    throw new ConveyorError("invalid_argument", message);
  }, options);
}
