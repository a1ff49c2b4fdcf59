// A job without a data directory keeps its state in memory.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { needs } from "../support/needs/mod.ts";
import { jobCommand, jobFolder, read } from "../support/jobs.ts";
import { runCommand, runDeno } from "../support/nodes.ts";

Deno.test("a job without a data directory syncs only its output, and makes no temporary file", async () => {
  await needs("strace");
  await using folder = await jobFolder({ "in.csv": "id\n1\n2\n3\n" });
  const path = await Deno.realPath(folder.path);
  const trace = ["strace", "-f", "-y", "-o", "trace", "-e", "fsync,fdatasync,sync,syncfs,%file"];
  const { code, stderr } = await runCommand(
    [...trace, ...jobCommand(["copy", "in.csv", "out/rows.jsonl"])],
    { cwd: path, env: { TMPDIR: join(path, "temporary") } },
  );
  assert.equal(code, 0, stderr);
  assert.equal(await read(path, "out/rows.jsonl"), '{"id":1}\n{"id":2}\n{"id":3}\n');
  // Deno syncs its own cache when it loads new code.
  const { denoDir } = JSON.parse((await runDeno(["info", "--json"])).stdout);
  const calls = (await read(path, "trace")).split("\n").filter((it) => !it.includes(denoDir));
  const synced = calls.filter((it) => /^\d+ +f?(data)?sync(fs)?\(/.test(it))
    .map((it) => /<(.*?)>/.exec(it)?.[1]?.replace(/\.\w+\.tmp$/, "FILE"));
  assert.deepEqual(synced, [join(path, "out/FILE"), join(path, "out")]);
  assert.deepEqual(calls.filter((it) => /\/temporary\/|\.kv\b/.test(it)), []);
});
