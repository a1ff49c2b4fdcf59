/** The Deno that this program ships with and is tested on. A test holds all other mentions against it. */
export const DENO_VERSION = "2.9.6";

/** The first version that frees HTTP/2 sessions, and lets a server wait for a client. */
const FIRST_WITHOUT_LEAKS = [2, 9, 4];

/** Says what a node leaks on this version of Deno, if anything. */
export function warnOfDeno(version: string): string | undefined {
  const parts = version.split(".").map((part) => Number.parseInt(part));
  const order = FIRST_WITHOUT_LEAKS.map((part, i) => (parts[i] ?? 0) - part).find(Boolean) ?? 0;
  if (order >= 0) return undefined;
  return `Deno ${version} leaks memory with every closed connection, and buffers without limit ` +
    `for a gRPC client that does not read; start the node with npx -y deno@${DENO_VERSION}`;
}
