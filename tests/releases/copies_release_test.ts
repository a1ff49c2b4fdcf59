import { existsSync } from "node:fs";
import { join } from "@std/path";
import { withTempDir } from "../support/nodes.ts";
import { DIR, RELEASES, unpack } from "./release.ts";
import {
  checkCopies,
  COPIES_ARCHIVE,
  NODE_FOLDERS,
  WORKER_COPIES_ARCHIVE,
} from "./released_copies.ts";

for (const release of RELEASES.filter((it) => existsSync(join(DIR, it, COPIES_ARCHIVE)))) {
  Deno.test(`the owner and the holder of ${release} each deliver all waiting records and dead letters`, () =>
    withTempDir(async (dir) => {
      await unpack(release, dir, COPIES_ARCHIVE);
      for (const folder of NODE_FOLDERS) await checkCopies(dir, folder);
    }));
}

for (const release of RELEASES.filter((it) => existsSync(join(DIR, it, WORKER_COPIES_ARCHIVE)))) {
  Deno.test(`each voter of ${release} delivers the waiting records and dead letters of a lost worker`, () =>
    withTempDir(async (dir) => {
      await unpack(release, dir, WORKER_COPIES_ARCHIVE);
      for (const folder of NODE_FOLDERS) await checkCopies(dir, folder);
    }));
}
