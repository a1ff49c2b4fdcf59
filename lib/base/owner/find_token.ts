import { type Environment, findOwnerFolder, tokenPathOf } from "./locations.ts";

export type OwnerToken = {
  readonly token: string;
  /** Send the token only to this address. Another user can listen on the other address of `localhost`. */
  readonly hostPort: string;
};

type Server = { readonly host: string; readonly port: number };

/** Returns the token that a node of this user has written for the address. */
export function findOwnerToken({ host, port }: Server, env: Environment): OwnerToken | undefined {
  const folder = findOwnerFolder(env);
  if (folder === undefined) return undefined;
  for (const ip of host === "localhost" ? ["127.0.0.1", "::1"] : [host]) {
    try {
      const token = Deno.readTextFileSync(tokenPathOf(folder, ip, port)).trim();
      return { token, hostPort: ip.includes(":") ? `[${ip}]:${port}` : `${ip}:${port}` };
    } catch {
      // The node there checks sockets, has tokens, or belongs to another user.
    }
  }
  return undefined;
}
