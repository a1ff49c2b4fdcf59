// Commands, flags, settings, JSON output, routes and metrics of every release still exist.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { withTempDir } from "../support/nodes.ts";
import { DIR, programIn, RELEASES, unpack } from "./release.ts";
import { readSurface } from "./surface.ts";

/** Where releases contradict each other. docs/upgrading-older.md lists these. */
const CHANGED: Readonly<Record<string, readonly string[]>> = {
  "0.1.0": [
    "json dead list dead: .records[].node_id string",
    "json dead replay dead: .replayed string",
  ],
};

Deno.test("programs that were written against a release keep working", () =>
  withTempDir(async (dir) => {
    // The data of each release has everything that earlier ones have.
    await unpack(RELEASES.at(-1)!, dir);
    const current = new Set(await readSurface(programIn(dir)));
    for (const release of RELEASES) {
      const recorded = (await Deno.readTextFile(join(DIR, release, "surface.txt"))).trimEnd();
      const missing = recorded.split("\n").filter((line) => !current.has(line));
      assert.deepEqual({ [release]: missing }, { [release]: CHANGED[release] ?? [] });
    }
  }));
