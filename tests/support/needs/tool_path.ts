import { homedir } from "node:os";
import { join } from "@std/path";

/** Not in the home of root, since PostgreSQL then runs as another user. */
const CACHE = Deno.uid() === 0 ? "/var/cache" : join(homedir(), ".cache");
const FOLDER = Deno.env.get("TEST_TOOLS") ?? join(CACHE, "conveyor-test-tools");

/** A path in the folder of `task test:install`, which all clones share. */
export function toolPath(...parts: readonly string[]): string {
  return join(FOLDER, ...parts);
}
