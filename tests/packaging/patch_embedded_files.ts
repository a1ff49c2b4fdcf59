/**
 * In a compiled binary, Deno's `accessSync` reports "permission denied" for an embedded file when a
 * mode is given, though the file is readable. proto-loader makes that check before reading. A binary
 * on the stand-in preloads this file.
 *
 * Only the older runtime of `tests/packaging/stand_in.ts` has this defect.
 */
import fs from "node:fs";

if (Deno.build.standalone) {
  const access = fs.accessSync;
  fs.accessSync = (path, mode) => access(path, mode === fs.constants.R_OK ? undefined : mode);
}
