import assert from "node:assert/strict";
import { join } from "@std/path";
import { jobFolder, writeManifest } from "../support/jobs.ts";
import { runProgram } from "../support/nodes.ts";

Deno.test("a path from a variable is shown by its name, and a wrong extension is a warning", async () => {
  await using folder = await jobFolder();
  const sink = JSON.stringify(join(folder.path, "out.avro"));
  await writeManifest(
    folder.path,
    `source: { file: { path: { env: INPUT } } }, sink: { file: ${sink} }`,
  );
  const env = { INPUT: join(folder.path, "missing.jsonl") };
  const { stderr } = await runProgram(["once", "-f", join(folder.path, "job.yaml")], { env });
  assert.match(stderr, /^job\/source: \$INPUT does not exist/m);
  assert.match(stderr, /ends with .avro, but the sink writes JSON lines/);
});
