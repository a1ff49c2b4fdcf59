// Saves the data and the public surface of a release, which later versions must keep:
//
//   deno run -A tests/releases/create.ts [NAME [CHECKOUT]]
//
// NAME is the folder, by default the version. CHECKOUT has the source of the release, if it is not this one.
// Files that the folder has are kept. It needs `deno task test:install postgres mariadb kafka queues`.

import { existsSync } from "node:fs";
import { basename, join, resolve } from "@std/path";
import manifest from "../../deno.json" with { type: "json" };
import { run } from "../support/commands.ts";
import { TestNode, withTempDir } from "../support/nodes.ts";
import { formatFeatures } from "./features.ts";
import { SAMPLES_FILE } from "./formats.ts";
import { DIR, programIn, runIn, unpack } from "./release.ts";
import { COPIES_ARCHIVE, saveCopies } from "./released_copies.ts";
import { fillJobs, JOBS_ARCHIVE } from "./released_jobs.ts";
import { JOURNAL_FILE, saveJournal } from "./released_journal.ts";
import { fillLists, LISTS_ARCHIVE } from "./released_lists.ts";
import { fillNights, NIGHTS_ARCHIVE } from "./released_nights.ts";
import { POSITIONS_FILE } from "./released_positions.ts";
import { fillNode, readNode } from "./released_node.ts";
import { fillRecords, startBuiltInSource } from "./released_records.ts";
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

await save(TYPED_ARCHIVE, async (path, dir) => {
  const program = programIn(dir, checkout);
  const node = await TestNode.start({ dataDir: "data", program });
  try {
    await fillTypedRecords(node, program);
  } finally {
    await node.crash();
  }
  await run("tar", "-czf", path, "--exclude=audit", "-C", dir, ".");
});

await save("surface.txt", async (path, dir) => {
  await unpack(name, dir);
  await Deno.writeTextFile(join(target, "features.txt"), formatFeatures());
  const surface = await readSurface(programIn(dir, checkout));
  await Deno.writeTextFile(path, `${surface.join("\n")}\n`);
});

await save(JOBS_ARCHIVE, async (path, dir) => {
  await fillJobs(programIn(dir, checkout), name !== "0.5.0");
  await run("tar", "-czf", path, "-C", dir, ".");
});

if (name !== "0.5.0") {
  await save(NIGHTS_ARCHIVE, async (path, dir) => {
    await fillNights(programIn(dir, checkout));
    await run("tar", "-czf", path, "-C", dir, ".");
  });
}

const isSince070 = name.localeCompare("0.7.0", "en", { numeric: true }) >= 0;
if (isSince070) {
  await save(LISTS_ARCHIVE, async (path, dir) => {
    await fillLists(programIn(dir, checkout));
    await run("tar", "-czf", path, "-C", dir, ".");
  });
  await save(JOURNAL_FILE, (path, dir) => saveJournal(programIn(dir, checkout), path));
}

await save(COPIES_ARCHIVE, (path, dir) => saveCopies(programIn(dir, checkout), path));
await save(
  POSITIONS_FILE,
  (path, dir) => savePositions(programIn(dir, checkout), path, isSince070),
);
