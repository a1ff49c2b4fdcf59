// Saves the data and the public surface of a release, which later versions must keep:
//
//   deno run -A tests/releases/create.ts [NAME [CHECKOUT]]
//
// NAME is the folder, by default the version. CHECKOUT has the source of the release, if it is not this one.

import { basename, join, resolve } from "@std/path";
import manifest from "../../deno.json" with { type: "json" };
import { run } from "../support/commands.ts";
import { TestNode, withTempDir } from "../support/nodes.ts";
import { formatFeatures } from "./features.ts";
import { SAMPLES_FILE } from "./formats.ts";
import { DIR, programIn, runIn, unpack } from "./release.ts";
import { fillNode, readNode } from "./released_node.ts";
import { fillRecords, startBuiltInSource } from "./released_records.ts";
import { fillTypedRecords, TYPED_ARCHIVE } from "./released_types.ts";
import { readSurface } from "./surface.ts";

const [name = manifest.version, source] = Deno.args;
const checkout = source === undefined ? undefined : resolve(source);
const target = join(DIR, name);
await Deno.mkdir(target, { recursive: true });
if (checkout === undefined) await Deno.copyFile(SAMPLES_FILE, join(target, basename(SAMPLES_FILE)));

await withTempDir(async (dir) => {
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
  await run("tar", "-czf", join(target, "data.tar.gz"), "--exclude=audit", "-C", dir, ".");
});

await withTempDir(async (dir) => {
  const program = programIn(dir, checkout);
  const node = await TestNode.start({ dataDir: "data", program });
  try {
    await fillTypedRecords(node, program);
  } finally {
    await node.crash();
  }
  await run("tar", "-czf", join(target, TYPED_ARCHIVE), "--exclude=audit", "-C", dir, ".");
});

await withTempDir(async (dir) => {
  await unpack(name, dir);
  await Deno.writeTextFile(join(target, "features.txt"), formatFeatures());
  const surface = await readSurface(programIn(dir, checkout));
  await Deno.writeTextFile(join(target, "surface.txt"), `${surface.join("\n")}\n`);
});
