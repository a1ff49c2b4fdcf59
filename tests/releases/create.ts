// Saves the data and the public surface of a release, which later versions must keep:
//
//   deno run -A tests/releases/create.ts [NAME [CHECKOUT]]
//
// NAME is the folder, by default the version. CHECKOUT has the source of the release, if it is not this one.
// Files that the folder has are kept. It needs `deno task test:install postgres mariadb kafka queues`.

import { existsSync } from "node:fs";
import { basename, join, resolve } from "@std/path";
import manifest from "../../deno.json" with { type: "json" };
import type { Program } from "../../scripts/program.ts";
import { run } from "../support/commands.ts";
import { TestNode, withTempDir } from "../support/nodes.ts";
import { formatFeatures } from "./features.ts";
import { SAMPLES_FILE } from "./formats.ts";
import { DIR, programIn, runIn, unpack } from "./release.ts";
import { COPIES_ARCHIVE, saveCopies, WORKER_COPIES_ARCHIVE } from "./released_copies.ts";
import { fillJobs, JOBS_ARCHIVE } from "./released_jobs.ts";
import { JOURNAL_FILE, saveJournal } from "./released_journal.ts";
import { fillLists, LISTS_ARCHIVE } from "./released_lists.ts";
import { fillLoads, LOADS_ARCHIVE } from "./released_loads.ts";
import { fillNights, NIGHTS_ARCHIVE } from "./released_nights.ts";
import { fillOptions, OPTIONS_ARCHIVE } from "./released_options.ts";
import { POSITIONS_FILE } from "./released_positions.ts";
import { fillNode, readNode } from "./released_node.ts";
import { fillProblems, PROBLEMS_ARCHIVE } from "./released_problems.ts";
import { fillRecords, startBuiltInSource } from "./released_records.ts";
import { fillSchedules, SCHEDULES_ARCHIVE } from "./released_schedules.ts";
import { fillSources, SOURCES_ARCHIVE } from "./released_sources.ts";
import { fillTypedRecords, TYPED_ARCHIVE } from "./released_types.ts";
import { savePositions } from "./save_positions.ts";
import { readSurface } from "./surface.ts";

const [name = manifest.version, source] = Deno.args;
const checkout = source === undefined ? undefined : resolve(source);
const target = join(DIR, name);
await Deno.mkdir(target, { recursive: true });

/** Calls `write` with the path of the file and an empty working directory, unless the file exists. */
async function save(
  file: string,
  write: (path: string, dir: string) => Promise<void>,
): Promise<void> {
  const path = join(target, file);
  if (!existsSync(path)) await withTempDir((dir) => write(path, dir));
}

/** Saves the working directory that `fill` leaves. */
function saveFolder(archive: string, fill: (program: Program) => Promise<void>): Promise<void> {
  return save(archive, async (path, dir) => {
    await fill(programIn(dir, checkout));
    await run("tar", "-czf", path, "--exclude=audit", "-C", dir, ".");
  });
}

function isSince(version: string): boolean {
  return name.localeCompare(version, "en", { numeric: true }) >= 0;
}

if (checkout === undefined) {
  await save(basename(SAMPLES_FILE), (path) => Deno.copyFile(SAMPLES_FILE, path));
}

await save("data.tar.gz", async (path, dir) => {
  const program = programIn(dir, checkout);
  // The last entries are only in the log, the others also in a snapshot.
  const env = { CONVEYOR_CLUSTER__SNAPSHOT_INTERVAL: "10" };
  const node = await TestNode.start({ dataDir: "data", env, program });
  try {
    await fillNode(node);
    if (name !== "0.1.0") await startBuiltInSource(node, program);
    await fillRecords(node, name !== "0.1.0");
    const content = await readNode(node);
    await Deno.writeTextFile(join(target, "content.json"), `${JSON.stringify(content, null, 2)}\n`);
    await runIn(
      program,
      "backup",
      "save",
      join(target, "cluster.backup"),
      "--server",
      node.address,
    );
  } finally {
    await node.crash();
  }
  await run("tar", "-czf", path, "--exclude=audit", "-C", dir, ".");
});

await saveFolder(TYPED_ARCHIVE, async (program) => {
  const node = await TestNode.start({ dataDir: "data", program });
  try {
    await fillTypedRecords(node, program);
  } finally {
    await node.crash();
  }
});

await save("surface.txt", async (path, dir) => {
  await unpack(name, dir);
  await Deno.writeTextFile(join(target, "features.txt"), formatFeatures());
  const surface = await readSurface(programIn(dir, checkout));
  await Deno.writeTextFile(path, `${surface.join("\n")}\n`);
});

await saveFolder(JOBS_ARCHIVE, (program) => fillJobs(program, isSince("0.6.0")));
if (isSince("0.6.0")) await saveFolder(NIGHTS_ARCHIVE, fillNights);

if (isSince("0.7.0")) {
  await saveFolder(LISTS_ARCHIVE, fillLists);
  await save(JOURNAL_FILE, (path, dir) => saveJournal(programIn(dir, checkout), path));
}

if (isSince("0.8.0")) {
  await saveFolder(LOADS_ARCHIVE, fillLoads);
  await saveFolder(OPTIONS_ARCHIVE, fillOptions);
  await saveFolder(PROBLEMS_ARCHIVE, fillProblems);
  await saveFolder(SOURCES_ARCHIVE, fillSources);
  await save(
    WORKER_COPIES_ARCHIVE,
    (path, dir) => saveCopies(programIn(dir, checkout), path, "worker"),
  );
}

if (isSince("0.9.0")) await saveFolder(SCHEDULES_ARCHIVE, fillSchedules);

await save(COPIES_ARCHIVE, (path, dir) => saveCopies(programIn(dir, checkout), path, "voter"));

const features = { hasStreams: isSince("0.7.0"), hasMultiline: isSince("0.8.0") };
await save(POSITIONS_FILE, (path, dir) => savePositions(programIn(dir, checkout), path, features));
