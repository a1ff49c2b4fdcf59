// Commands, flags, settings, JSON output, routes and metrics of every release from 0.8.0 on still exist.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { withTempDir } from "../support/nodes.ts";
import { DIR, programIn, RELEASES, unpack } from "./release.ts";
import { readSurface } from "./surface.ts";

/** What was removed on purpose. The changelog names what to use instead. */
const REMOVED: readonly RegExp[] = [
  /^json dead list dead: \.records\[\]\.record\./,
  /^route POST \/api\/manifests\/\w+ responses \.pipelines\.changes$/,
];

Deno.test("programs that were written against a release keep working", () =>
  withTempDir(async (dir) => {
    // The data of each release has everything that earlier ones have.
    await unpack(RELEASES.at(-1)!, dir);
    const current = new Set(await readSurface(programIn(dir)));
    for (const release of RELEASES.slice(RELEASES.indexOf("0.8.0"))) {
      const recorded = (await Deno.readTextFile(join(DIR, release, "surface.txt"))).trimEnd();
      const missing = recorded.split("\n").filter((line) =>
        !current.has(line) && !REMOVED.some((it) => it.test(line))
      );
      assert.deepEqual({ [release]: missing }, { [release]: [] });
    }
  }));
