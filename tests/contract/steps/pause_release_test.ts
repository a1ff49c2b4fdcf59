/** Pauses of jobs whose sinks need no server. The other sinks have theirs beside their contract. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { jobFolder, spawn, start } from "../../support/jobs.ts";
import { SINKS } from "./local_sinks.ts";
import { assertPauseRepeatsNothing, PAUSE_MS, PAYLOADS, writeJob } from "./pause.ts";

for (const [name, open] of Object.entries(SINKS)) {
  Deno.test(`sink ${name}: a pause repeats nothing`, () => assertPauseRepeatsNothing(name, open));
}

Deno.test("sink stdout: a pause repeats nothing", async () => {
  await using folder = await jobFolder();
  await writeJob(folder.path, { stdout: {} });
  await using child = spawn(folder.path, []);
  await child.stdin.close();
  const err = child.stderr.text();
  let out = "";
  // The output exceeds the pipe, so the job cannot end before the pause.
  for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
    if (out === "") {
      child.kill("SIGSTOP");
      await sleep(PAUSE_MS);
      child.kill("SIGCONT");
    }
    out += text;
  }
  assert.equal((await child.status).code, 0, await err);
  assert.deepEqual(out.trimEnd().split("\n"), PAYLOADS);
});

Deno.test("a pause that exceeds the time limit of a call does not end it", async () => {
  await using folder = await jobFolder();
  const lines: string[] = [];
  const paused = Promise.withResolvers<void>();
  const address = { hostname: "127.0.0.1", port: 0, onListen() {} };
  await using server = Deno.serve(address, async (request) => {
    if (request.method !== "POST") return new Response();
    const body = await request.text();
    if (lines.length === 0) paused.resolve(job.child.kill("SIGSTOP"));
    lines.push(...body.trimEnd().split("\n"));
    return new Response();
  });
  const http = { url: `http://127.0.0.1:${server.addr.port}/`, batch: "lines", timeout: "2000ms" };
  const payloads = PAYLOADS.slice(0, 9);
  await writeJob(folder.path, { http }, payloads);
  const job = start(folder.path, []);
  await job.close();
  await Promise.race([paused.promise, job.ended]);
  await sleep(PAUSE_MS);
  job.child.kill("SIGCONT");
  const { code, err } = await job.ended;
  assert.equal(code, 0, err);
  assert.deepEqual(lines, payloads);
});
