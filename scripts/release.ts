/**
 * `deno task release`: completes the downloads in dist/release, or in `--dir=DIR`. It adds the
 * deployment files for the image `--image=REPOSITORY`, and writes SHA256SUMS for all files. It
 * publishes nothing.
 */
import { existsSync } from "node:fs";
import { parseArgs } from "@std/cli";
import { join, resolve } from "@std/path";
import { CHECKSUMS, writeChecksums } from "./compile/digest.ts";
import { filesBelow } from "./files.ts";
import { ROOT } from "./program.ts";
import { writeDeployArchive } from "./release/deploy_files.ts";
import { runProgram, UsageError } from "./usage_error.ts";

/** A host can have a port; the last part has no tag. */
const REPOSITORY = /^[a-z0-9.-]+(:\d+)?(\/[a-z0-9._-]+)+$/;

await runProgram(async (args) => {
  const { image = "", dir = join(ROOT, "dist", "release") } = parseArgs(args, {
    string: ["image", "dir"],
    unknown: (arg) => {
      throw new UsageError(`${arg}: unknown flag; use --image=REPOSITORY and --dir=DIR`);
    },
  });
  const repository = String(image);
  if (!REPOSITORY.test(repository)) {
    throw new UsageError(
      `--image=${repository}: must be a name without a tag, such as registry.example.com/conveyor`,
    );
  }
  const folder = resolve(String(dir));
  if (!existsSync(join(folder, CHECKSUMS))) {
    throw new UsageError(`${folder} has no archives; run task compile --all --archive first`);
  }
  console.log(`wrote ${await writeDeployArchive(folder, repository)}`);
  const names = filesBelow(folder).filter((name) => name !== CHECKSUMS);
  console.log(`wrote ${await writeChecksums(folder, names)}`);
  return 0;
});
