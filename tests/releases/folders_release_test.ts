// This version continues in the working directories of jobs and nodes that releases have left.

import { existsSync } from "node:fs";
import { join } from "@std/path";
import type { Program } from "../../scripts/program.ts";
import { withTempDir } from "../support/nodes.ts";
import { DIR, programIn, RELEASES, unpack } from "./release.ts";
import { checkLists, LISTS_ARCHIVE } from "./released_lists.ts";
import { checkLoads, LOADS_ARCHIVE } from "./released_loads.ts";
import { checkNights, NIGHTS_ARCHIVE } from "./released_nights.ts";
import { checkOptions, OPTIONS_ARCHIVE } from "./released_options.ts";
import { checkProblems, PROBLEMS_ARCHIVE } from "./released_problems.ts";
import { checkSchedules, SCHEDULES_ARCHIVE } from "./released_schedules.ts";
import { checkSources, SOURCES_ARCHIVE } from "./released_sources.ts";

/** Registers a test for each release that has the archive. */
function testArchive(
  archive: string,
  name: string,
  check: (program: Program) => Promise<void>,
): void {
  for (const release of RELEASES.filter((it) => existsSync(join(DIR, it, archive)))) {
    Deno.test(`${release}: ${name}`, () =>
      withTempDir(async (dir) => {
        await unpack(release, dir, archive);
        await check(programIn(dir));
      }));
  }
}

testArchive(NIGHTS_ARCHIVE, "failed nightly copies continue, and repeat no row", checkNights);
testArchive(
  LISTS_ARCHIVE,
  "lists of loads continue, in the directory and in the target",
  checkLists,
);
testArchive(LOADS_ARCHIVE, "once and a sync continue their lists and tables", checkLoads);
testArchive(OPTIONS_ARCHIVE, "stored pipelines equal their manifests", checkOptions);
testArchive(
  SOURCES_ARCHIVE,
  "a node recognizes the messages and rows that it has read",
  checkSources,
);
testArchive(
  PROBLEMS_ARCHIVE,
  "a data directory keeps its losses, open alerts and paused partitions",
  (program) => checkProblems(program, "directory"),
);
testArchive(
  PROBLEMS_ARCHIVE,
  "a backup keeps its losses and paused partitions",
  (program) => checkProblems(program, "backup"),
);
testArchive(
  SCHEDULES_ARCHIVE,
  "a data directory keeps its jobs, their history and state, and the keys of dedupe",
  (program) => checkSchedules(program, "directory"),
);
testArchive(
  SCHEDULES_ARCHIVE,
  "a backup keeps its jobs, their history and state",
  (program) => checkSchedules(program, "backup"),
);
