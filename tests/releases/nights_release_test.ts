import { existsSync } from "node:fs";
import { join } from "@std/path";
import { withTempDir } from "../support/nodes.ts";
import { DIR, programIn, RELEASES, unpack } from "./release.ts";
import { checkNights, NIGHTS_ARCHIVE } from "./released_nights.ts";

for (const release of RELEASES.filter((it) => existsSync(join(DIR, it, NIGHTS_ARCHIVE)))) {
  Deno.test(`the failed nightly copies of ${release} continue, and repeat no row`, () =>
    withTempDir(async (dir) => {
      await unpack(release, dir, NIGHTS_ARCHIVE);
      await checkNights(programIn(dir));
    }));
}
