import { join } from "@std/path";

/** Writes the manifest of a pipeline into `dir`, and returns its path. */
export async function writeManifest(dir: string, spec: object): Promise<string> {
  const path = join(dir, "job.yaml");
  const manifest = {
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: "job" },
    spec,
  };
  await Deno.writeTextFile(path, JSON.stringify(manifest));
  return path;
}
