// What a job leaves in its files when it cannot finish, or lacks a resource.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { TEMPORARY_VARIABLE } from "../../lib/base/system.ts";
import { copy, jobCommand, jobFolder, read, rows, start, writeManifest } from "../support/jobs.ts";
import { until } from "../support/until.ts";
import { needs } from "../support/needs/mod.ts";

Deno.test("after Ctrl-C, standard input is in a new file, and replaces none", async () => {
  await needs("signals");
  await using folder = await jobFolder({ "old.jsonl": rows(9, 9) });
  await writeManifest(
    folder.path,
    `source: { file: "-" }, sinks: [
      { id: new, file: { path: new.jsonl, requireEmpty: true } },
      { id: old, file: { path: old.jsonl, replace: true } },
      { id: log, file: log.jsonl } ]`,
  );
  const job = start(folder.path, []);
  await job.write(rows(1, 3));
  const isRead = async () => await read(folder.path, "log.jsonl") === rows(1, 3) || undefined;
  await until("the rows are read", isRead);
  job.child.kill("SIGINT");
  const { code, err } = await job.ended;
  await job.close();
  assert.equal(code, 130, err);
  assert.equal(await read(folder.path, "new.jsonl"), rows(1, 3));
  assert.equal(await read(folder.path, "old.jsonl"), rows(9, 9));
  assert.match(err, /old.jsonl is not replaced/);
  assert.doesNotMatch(err, /new.jsonl/);
});

Deno.test("standard input is in a new file although another sink fails the job", async () => {
  await using folder = await jobFolder({ "4.jsonl": rows(9, 9) });
  await writeManifest(
    folder.path,
    `source: { file: "-" }, sinks: [
      { id: new, file: { path: new.jsonl, requireEmpty: true } },
      { id: each, file: { path: "\${record.json.id}.jsonl", requireEmpty: true } },
      { id: log, file: log.jsonl } ]`,
  );
  const job = start(folder.path, []);
  await job.write(rows(1, 3));
  const isRead = async () => await read(folder.path, "log.jsonl") === rows(1, 3) || undefined;
  await until("the rows are read", isRead);
  await job.write(rows(4, 4));
  await job.close();
  const { code, out, err } = await job.ended;
  assert.equal(code, 1, err);
  assert.ok((await read(folder.path, "new.jsonl")).startsWith(rows(1, 3)), err);
  // The sink that has found data writes nothing.
  assert.equal(await read(folder.path, "1.jsonl"), "");
  assert.match(err, /job\/each: the records for 1.jsonl and 2 more are not written/);
  assert.match(out, /: 0 delivered, .*, 3 discarded$/m);
  assert.match(err, /although the other sinks have them/);
});

Deno.test("a failed copy of files names the file that it does not write", async () => {
  await using folder = await jobFolder({ "in/a.jsonl": rows(1, 3), "in/b.jsonl": "%PDF-1.7\n" });
  const args = ["in/*.jsonl", "out.jsonl", "--read", "detectTypes=false"];
  const { code, out, err } = await copy(folder.path, args);
  assert.equal(code, 1, err);
  assert.match(out, /: 0 delivered, .*, 3 discarded$/m);
  assert.match(err, /^warning: .* for out.jsonl are not written/m);
  await assert.rejects(Deno.stat(join(folder.path, "out.jsonl")), Deno.errors.NotFound);
});

Deno.test("a job writes more partitions than it may open files", async () => {
  await needs("posix-shell");
  const lines = Array.from({ length: 120 }, (_, i) => `{"id":${i},"part":${i}}\n`);
  await using folder = await jobFolder({ "in.jsonl": lines.join("") });
  const command = jobCommand(["copy", "in.jsonl", "lake/", "--write", "partitionBy=[part]"]);
  const { code, stderr } = await new Deno.Command("sh", {
    args: ["-c", 'ulimit -n 100 && exec "$@"', "sh", ...command],
    cwd: folder.path,
  }).output();
  assert.equal(code, 0, new TextDecoder().decode(stderr));
  for (const i of lines.keys()) await Deno.stat(join(folder.path, `lake/part=${i}/in.parquet`));
});

Deno.test("a missing TMPDIR is named, with the remedy", async () => {
  await using folder = await jobFolder();
  const env = { [TEMPORARY_VARIABLE]: join(folder.path, "missing") };
  const args = ["-", "out.db", "--into", "t", "--timeout", "0s"];
  const { code, err } = await copy(folder.path, args, { input: rows(1, 1), env });
  assert.equal(code, 1, err);
  assert.match(err, /temporary file in .+missing: (no such file or directory|.*\bpath\b.*); set /);
  assert.ok(err.includes(`; set ${TEMPORARY_VARIABLE} to `), err);
});

Deno.test("a device as --rejects is refused without a flag of the runtime", async () => {
  await needs("linux");
  await using folder = await jobFolder({ "in.jsonl": rows(1, 1) });
  const args = ["in.jsonl", "out.jsonl", "--rejects", "/dev/full"];
  const { code, err } = await copy(folder.path, args);
  assert.equal(code, 1, err);
  assert.match(err, /^--rejects: cannot write \/dev\/full: not a regular file; /);
});
