import { join } from "@std/path";
import { NodeProcess } from "../../node_process.ts";
import { PROGRAM, type Program } from "../../program.ts";
import { writeManifest } from "./manifest.ts";

/** Starts a node with the pipeline `job`. Its data, and the files of its steps, are in `dir`. */
export async function startPipelineNode(
  dir: string,
  spec: object,
  program: Program = PROGRAM,
  env: Readonly<Record<string, string>> = {},
): Promise<NodeProcess> {
  const manifests = join(dir, "pipelines");
  await Deno.mkdir(manifests, { recursive: true });
  await writeManifest(manifests, spec);
  return NodeProcess.start({
    dataDir: join(dir, "data"),
    flags: ["--pipelines", manifests],
    env: { CONVEYOR_STEPS__PATHS: dir, ...env },
    program,
  });
}
