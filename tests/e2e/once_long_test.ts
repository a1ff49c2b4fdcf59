// `once` as cron and shell pipes use it.

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { join } from "@std/path";
import { once, read, rows, start, writeManifest } from "../support/jobs.ts";
import { withTempDir } from "../support/nodes.ts";
import { until } from "../support/until.ts";

Deno.test("dead letters go to the file of rejects once, also thousands in a row", () =>
  withTempDir(async (folder) => {
    await Deno.writeTextFile(join(folder, "in.jsonl"), `${"oops\n".repeat(2_500)}${rows(1, 2)}`);
    await writeManifest(folder, "source: { file: in.jsonl }, sink: { file: out.jsonl }");
    const args = ["--data-dir", "state", "--rejects", "rejects.jsonl", "-o", "json"];
    const first = await once(folder, args);
    assert.equal(first.code, 3, first.err);
    const { problems, ...result } = JSON.parse(first.out);
    assert.equal(problems.length, 1);
    assert.partialDeepStrictEqual(problems, [{ code: "dead_letters", pipeline: "job" }]);
    assert.deepEqual(result, {
      outcome: "finished",
      errors: [],
      loads: [{ name: "in.jsonl", action: "new" }],
      pipelines: [{
        id: "job",
        accepted: 2_502,
        delivered: 2,
        filtered: 0,
        dead: 2_500,
        waiting: 0,
      }],
    });
    assert.equal((await once(folder, args)).code, 3);
    const letters = (await read(folder, "rejects.jsonl")).trim().split("\n").map((it) =>
      JSON.parse(it)
    );
    assert.deepEqual(
      letters.map(({ metadata }) => Number(metadata.line)).sort((a, b) => a - b),
      Array.from({ length: 2_500 }, (_, i) => i + 1),
    );
    assert.equal(await read(folder, "out.jsonl"), rows(1, 2));
  }));

Deno.test("a missing or unreadable input fails the job after the other files", () =>
  withTempDir(async (folder) => {
    await writeManifest(folder, "source: { file: 'in/*' }, sink: { file: out.jsonl }");
    const missing = await once(folder, ["--timeout", "1d"]);
    assert.deepEqual([missing.code, missing.err], [1, "job/source: in/* matches no file\n"]);
    await Deno.mkdir(join(folder, "in"));
    await Deno.writeTextFile(join(folder, "in/a.pdf"), "%PDF-1.7\n");
    await Deno.writeTextFile(join(folder, "in/b.jsonl"), rows(1, 3));
    const { code, err } = await once(folder, ["--timeout", "1d"]);
    assert.deepEqual([code, err], [1, "job/source: in/a.pdf is a PDF document\n"]);
    assert.equal(await read(folder, "out.jsonl"), rows(1, 3));
  }));

Deno.test("a followed file is read as far as its lines are complete", () =>
  withTempDir(async (folder) => {
    await Deno.writeTextFile(join(folder, "in.jsonl"), `${rows(1, 2)}{"id":`);
    const source = "source: { file: { path: in.jsonl, follow: true } }";
    await writeManifest(folder, `${source}, sink: { file: out.jsonl }`);
    const { code, err } = await once(folder, ["--data-dir", "state"]);
    assert.equal(code, 0, err);
    assert.match(err, /^warning: job\/source: in.jsonl:3: waiting for /);
    await Deno.writeTextFile(join(folder, "in.jsonl"), "3}\n", { append: true });
    assert.equal((await once(folder, ["--data-dir", "state"])).code, 0);
    assert.equal(await read(folder, "out.jsonl"), rows(1, 3));
  }));

Deno.test("after kill -9, only the record in delivery is written twice", () =>
  withTempDir(async (folder) => {
    const received: number[] = [];
    const killed = Promise.withResolvers<void>();
    await using server = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      async (request) => {
        const ids = (await request.text()).matchAll(/"id":(\d+)/g);
        for (const [, id] of ids) received.push(Number(id));
        if (received.includes(2)) await killed.promise;
        return new Response("");
      },
    );
    const sink = `sink: { http: { url: "http://127.0.0.1:${server.addr.port}/" } }`;
    await writeManifest(folder, `source: { file: in.jsonl }, ${sink}`);
    const args = ["--data-dir", "state"];
    await Deno.writeTextFile(join(folder, "in.jsonl"), rows(1, 1));
    assert.equal((await once(folder, args)).code, 0);
    await Deno.writeTextFile(join(folder, "in.jsonl"), rows(2, 2), { append: true });
    const job = start(folder, args);
    await job.close();
    await until("the sink is called", () => received.includes(2) || undefined);
    job.child.kill("SIGKILL");
    await job.ended;
    killed.resolve();
    assert.equal((await once(folder, args)).code, 0);
    assert.deepEqual(received, [1, 2, 2]);
  }));

Deno.test("records survive a blocked sink, kill -9 and Ctrl-C", () =>
  withTempDir(async (folder) => {
    const received = new Set<number>();
    let [isUp, refusedCount] = [false, 0];
    const server = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      async (request) => {
        const ids = (await request.text()).matchAll(/"id":(\d+)/g);
        if (!isUp) return new Response("", { status: (refusedCount++, 503) });
        for (const [, id] of ids) received.add(Number(id));
        return new Response("");
      },
    );
    try {
      await Deno.writeTextFile(join(folder, "in.jsonl"), rows(1, 50));
      const sink = `sink: { http: { url: "http://127.0.0.1:${server.addr.port}/" } }`;
      await writeManifest(folder, `source: { file: in.jsonl }, ${sink}`);
      const args = ["--data-dir", "state"];
      const blocked = await once(folder, [...args, "--timeout", "0s"]);
      assert.equal(blocked.code, 1);
      assert.match(blocked.err, /^job\/sink is blocked for longer than --timeout: .*503/);
      assert.match(blocked.out, /50 accepted: 0 delivered, 0 filtered, 0 dead, 50 waiting/);
      for (const [signal, code] of [["SIGKILL", 137], ["SIGINT", 130]] as const) {
        const [job, before] = [start(folder, args), refusedCount];
        await until("the sink is called", () => refusedCount > before || undefined);
        job.child.kill(signal);
        assert.equal((await job.ended).code, code);
        await job.close();
      }
      isUp = true;
      const { code, out } = await once(folder, args);
      assert.deepEqual([code, received.size], [0, 50]);
      assert.match(out, /50 accepted: 50 delivered/);
    } finally {
      await server.shutdown();
    }
  }));

Deno.test("standard input is delivered while it is open, and Ctrl-C names a line that was cut", () =>
  withTempDir(async (folder) => {
    const source = "source: { file: { path: '-', format: csv } }";
    await writeManifest(folder, `${source}, sink: { file: out.jsonl }`);
    const job = start(folder, []);
    const waitFor = (text: string) =>
      until(text, async () => (await read(folder, "out.jsonl")).includes(text) || undefined);
    await job.write('id,note\n1,a\n2,"b\n');
    await waitFor('"a"');
    await job.write('c"\n3,"d');
    await waitFor('"b\\nc"');
    job.child.kill("SIGINT");
    const { code, out, err } = await job.ended;
    await job.close();
    assert.equal(code, 130);
    assert.match(err, /stdin: line 5 lacks /);
    assert.match(out, /2 accepted: 2 delivered/);
  }));

Deno.test("a job warns of a field that no record has, and not of one that comes late", () =>
  withTempDir(async (folder) => {
    const steps = "[{ dedupe: { key: record.json.id, within: 1h } }, { remove: [late, absent] }]";
    await writeManifest(
      folder,
      `source: { file: '-' }, steps: ${steps}, sink: { file: out.jsonl }`,
    );
    const job = start(folder, ["--rejects", "rejects.jsonl"]);
    const send = async (line: string, file: string, text: string) => {
      await job.write(`${line}\n`);
      await until(text, async () => (await read(folder, file)).includes(text) || undefined);
    };
    await send('{"id":""}', "out.jsonl", "id");
    // Between two writes of dead letters, the job has looked at its warnings.
    await send("oops", "rejects.jsonl", "stdin:2:");
    await send("oops", "rejects.jsonl", "stdin:3:");
    await job.write('{"id":2,"late":1}\n');
    await job.close();
    const { code, err } = await job.ended;
    assert.equal(code, 3, err);
    assert.deepEqual(err.match(/the .* so far/g), ["the field absent was in no record so far"]);
  }));

Deno.test("a large compressed input on a pipe comes out whole, without the ledger", () =>
  withTempDir(async (folder) => {
    await writeManifest(folder, "source: { file: '-' }, sink: { stdout: {} }");
    const job = start(folder, []);
    await job.write(gzipSync(rows(1, 60_000)));
    await job.close();
    const { code, out, err } = await job.ended;
    assert.equal(code, 0, err);
    assert.ok(out === rows(1, 60_000));
    assert.match(err, /60000 accepted: 60000 delivered/);
  }));

Deno.test("what needs a node is refused, and so is the data directory of one", () =>
  withTempDir(async (folder) => {
    await writeManifest(folder, "source: { http: {} }, sink: { service: store }");
    const { code, err } = await once(folder);
    assert.equal(code, 1);
    assert.match(err, /stage source receives pushed records.*\n.*stage store is a service/);
    await writeManifest(folder, "source: { generate: { count: 1 } }, sink: { stdout: {} }");
    await Deno.mkdir(join(folder, "data"));
    await Deno.writeTextFile(join(folder, "data/identity.json"), "{}");
    assert.match((await once(folder, ["--data-dir", "data"])).err, /data directory of a node/);
    const { out } = await once(folder, ["-o", "json"], "absent");
    assert.partialDeepStrictEqual(JSON.parse(out), {
      outcome: "failed",
      problems: [{ code: "job_failed" }],
    });
    assert.equal((await once(folder, ["--timeout", "soon"])).code, 2);
  }));

Deno.test("jobs that share a data directory run only their own pipelines", () =>
  withTempDir(async (folder) => {
    await Deno.writeTextFile(join(folder, "in.jsonl"), rows(1, 1));
    for (const name of ["a", "b"]) {
      await writeManifest(
        folder,
        `source: { file: in.jsonl }, sink: { file: ${name}.jsonl }`,
        name,
      );
    }
    await once(folder, ["--data-dir", "state"], "a");
    await Deno.writeTextFile(join(folder, "in.jsonl"), rows(2, 2), { append: true });
    await once(folder, ["--data-dir", "state"], "b");
    assert.equal(await read(folder, "a.jsonl"), rows(1, 1));
    await once(folder, ["--data-dir", "state"], "a");
    assert.deepEqual([await read(folder, "a.jsonl"), await read(folder, "b.jsonl")], [
      rows(1, 2),
      rows(1, 2),
    ]);
  }));
