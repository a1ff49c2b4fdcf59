// What all programs share. It imports nothing from `lib`, which would apply patches.

import { once } from "node:events";
import type { AddressInfo, Server } from "node:net";

export const HOST = "127.0.0.1";
export const isPatched: boolean = Deno.args[0] === "patched";

export type Identity = { readonly cert: string; readonly key: string; readonly ca: string };

/** A certificate for `HOST`. The two CAs have the same name. */
export function readIdentity(name: "own" | "other"): Identity {
  return JSON.parse(Deno.env.get("IDENTITIES")!)[name];
}

export async function listen(server: Server): Promise<{ host: string; port: number }> {
  await once(server.listen(0, HOST), "listening");
  return { host: HOST, port: (server.address() as AddressInfo).port };
}

export function finish(result: string): never {
  console.log(result);
  Deno.exit();
}

addEventListener("error", ({ message }) => finish(`uncaught: ${message}`));
