import { existsSync } from "node:fs";
import { join } from "@std/path";
import { withTempDir } from "../support/nodes.ts";
import { DIR, programIn, RELEASES, unpack } from "./release.ts";
import { checkLists, LISTS_ARCHIVE } from "./released_lists.ts";
import { checkNights, NIGHTS_ARCHIVE } from "./released_nights.ts";

for (const release of RELEASES.filter((it) => existsSync(join(DIR, it, NIGHTS_ARCHIVE)))) {
  Deno.test(`the failed nightly copies of ${release} continue, and repeat no row`, () =>
    withTempDir(async (dir) => {
      await unpack(release, dir, NIGHTS_ARCHIVE);
      await checkNights(programIn(dir));
    }));
}

for (const release of RELEASES.filter((it) => existsSync(join(DIR, it, LISTS_ARCHIVE)))) {
  Deno.test(`the lists of loads of ${release} continue, in the directory and in the target`, () =>
    withTempDir(async (dir) => {
      await unpack(release, dir, LISTS_ARCHIVE);
      await checkLists(programIn(dir));
    }));
}
