/**
 * Deno appends all of `ca` to the chain that a server sends, and clients refuse a large one. For each
 * connection it copies the context and converts `ca` to a string twice: first for that chain, then to
 * verify the client.
 */
import type { Buffer } from "node:buffer";
import type { Server } from "node:tls";

type Pem = Buffer | string;

/** The connection that `startTls` starts sends `issuers` in place of `ca`. */
export function sendOwnChainOnly(
  server: Server,
  { ca, issuers }: { readonly ca?: Pem | undefined; readonly issuers: Pem },
  startTls: () => void,
): void {
  if (ca === undefined) return startTls();
  const { context } = Reflect.get(server, "_sharedCreds");
  let count = 0;
  context.ca = { toString: () => `${count++ === 0 ? issuers : ca}` };
  try {
    startTls();
  } finally {
    // `getPeerCertificate(true)` would parse all of it for every client.
    context.ca = undefined;
  }
}
