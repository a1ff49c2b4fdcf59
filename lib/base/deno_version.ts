/** The Deno that this program ships with and is tested on. A test holds all other mentions against it. */
export const DENO_VERSION = "2.9.6";
