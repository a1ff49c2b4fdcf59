// `once` over several runs, with errors in between. The remedies in its messages are followed.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { join } from "@std/path";
import { DELIVERY_LIMITS } from "../../lib/base/mod.ts";
import { once, read, rows, spawn, start, writeManifest } from "../support/jobs.ts";
import { withTempDir } from "../support/nodes.ts";
import { until } from "../support/until.ts";

const STATE = ["--data-dir", "state", "--timeout", "20s"];
const REJECTS = [...STATE, "--rejects", "rejects.jsonl"];
const BROKEN = "{ lookup: { file: none.csv, column: id, key: record.json.id, into: row } }";

const write = (folder: string, name: string, text: string) =>
  Deno.writeTextFile(join(folder, name), text);
const pipeline = (folder: string, steps: string, rest = "sink: { file: out.jsonl }") =>
  writeManifest(folder, `source: { file: in.jsonl }, steps: [${steps}], ${rest}`);

/** The flag that a message advises. */
function advised(message: string): string {
  const flag = /(?:with|once) (--from-start|--replay)\b/.exec(message)?.[1];
  assert.ok(flag, message);
  return flag;
}

Deno.test("dedupe remembers the rows of earlier runs, but not those that were dead letters", async () => {
  for (const dlq of ["", ", dlq: { sink: { file: dead.jsonl } }"]) {
    await withTempDir(async (folder) => {
      const steps = "{ dedupe: { key: [record.json.id], within: 7d } }, { parse: { n: number } }";
      await pipeline(folder, steps, `sink: { file: out.jsonl }${dlq}`);
      await write(folder, "in.jsonl", '{"id":1,"n":1}\n{"id":2,"n":"x"}\n');
      const first = await once(folder, STATE);
      assert.equal(first.code, 3, first.err);
      await write(folder, "in.jsonl", '{"id":2,"n":2}\n{"id":1,"n":1}\n');
      const { code, err } = await once(folder, STATE);
      assert.equal(code, dlq === "" ? 3 : 0);
      assert.match(
        err,
        /^warning: job.source: in.jsonl is read from its start, since it differs .*\n(.* of earlier runs.*\n)?$/,
      );
      assert.equal(await read(folder, "out.jsonl"), '{"id":1,"n":1}\n{"id":2,"n":2}\n');
    });
  }
});

Deno.test("kill -9 leaves the keys of delivered rows, and of no others", () =>
  withTempDir(async (folder) => {
    const source = "source: { file: '-' }, steps: [{ dedupe: { key: record.json.id, within: 1h } }";
    await writeManifest(folder, `${source}], sink: { file: out.jsonl }`);
    const job = start(folder, STATE);
    await job.write(rows(1, 2));
    await until("two keys are stored", async () => {
      const keys = join(folder, "state/dedupe");
      const [name] = await Array.fromAsync(Deno.readDir(keys)).catch(() => []);
      const files = name ? await Array.fromAsync(Deno.readDir(join(keys, name.name))) : [];
      const file = files.find((it) => it.name.endsWith(".keys"));
      const text = await read(keys, `${name?.name}/${file?.name}`);
      return text.length > 2 * 48 || undefined;
    });
    job.child.kill("SIGKILL");
    await job.ended;
    await job.close();
    const feed = async (text: string) => {
      const job = start(folder, STATE);
      await job.write(text);
      await job.close();
      const { code, err } = await job.ended;
      return { code, warns: /the last run was killed, so dedupe/.test(err) };
    };
    await writeManifest(folder, `${source}, ${BROKEN}], sink: { file: out.jsonl }`);
    assert.deepEqual(await feed(rows(1, 3)), { code: 1, warns: true });
    await writeManifest(folder, `${source}], sink: { file: out.jsonl }`);
    assert.deepEqual(await feed(rows(1, 4)), { code: 0, warns: false });
    assert.equal(await read(folder, "out.jsonl"), rows(1, 4));
  }));

Deno.test("a sink does not get its records again because another one has failed", () =>
  withTempDir(async (folder) => {
    await write(folder, "in.jsonl", '{"l":[{"id":1},{"id":2}]}\n{"l":[{"id":3}]}\n');
    const received: string[] = [];
    let limit = 1;
    const server = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      async (request) => {
        const body = await request.text();
        await until(
          "the file is written",
          async () => await read(folder, "out.jsonl") || undefined,
        );
        if (received.length >= limit) {
          return new Response("", { status: 401 });
        }
        received.push(`${body}\n`);
        return new Response("");
      },
    );
    try {
      const http = `{ http: { url: "http://127.0.0.1:${server.addr.port}/" } }`;
      await pipeline(folder, "{ split: l }", `sinks: [{ file: out.jsonl }, ${http}]`);
      const codes = [];
      for (limit of [1, 2, 9]) codes.push((await once(folder, STATE)).code);
      assert.deepEqual(codes, [1, 1, 0]);
      assert.deepEqual([await read(folder, "out.jsonl"), received.join("")], [
        rows(1, 3),
        rows(1, 3),
      ]);
      // As after a run with --from-start that was killed at its beginning.
      await write(folder, "state/from-start", '["job"]');
      await write(folder, "out.jsonl", "");
      assert.match((await once(folder, STATE)).out, /2 accepted: 2 delivered/);
    } finally {
      await server.shutdown();
    }
  }));

Deno.test("a job that fails waits for the answer of a slow sink, and does not repeat its record", () =>
  withTempDir(async (folder) => {
    await write(folder, "in.jsonl", rows(1, 1));
    const [asked, refused] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    let [status, slowCount] = [401, 0];
    await using server = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      async ({ url }) => {
        if (url.endsWith("/slow")) {
          slowCount++;
          asked.resolve();
          await refused.promise;
          await sleep(3 * DELIVERY_LIMITS.blockedGraceMs);
          return new Response("");
        }
        await asked.promise;
        refused.resolve();
        return new Response("", { status });
      },
    );
    const sinks = ["slow", "refusing"].map((path) =>
      `{ http: { url: "http://127.0.0.1:${server.addr.port}/${path}" } }`
    );
    await pipeline(folder, "", `sinks: [${sinks}]`);
    assert.equal((await once(folder, STATE)).code, 1);
    status = 200;
    assert.deepEqual([(await once(folder, STATE)).code, slowCount], [0, 1]);
  }));

Deno.test("--from-start reads everything once, and leaves other pipelines alone", () =>
  withTempDir(async (folder) => {
    await write(folder, "in.jsonl", rows(1, 3));
    await writeManifest(folder, "source: { file: in.jsonl }, sink: { file: other.jsonl }", "other");
    await once(folder, STATE, "other");
    const dedupe = "{ dedupe: { key: record.json.id, within: 1h } }";
    await pipeline(folder, `${dedupe}, { set: { id: "6 / (record.json.id - 2) < 9 ? 0 : 0" } }`);
    assert.equal((await once(folder, STATE)).code, 3);
    await write(folder, "in.jsonl", rows(1, 5));
    await pipeline(folder, `${dedupe}, ${BROKEN}`);
    const failed = await once(folder, STATE);
    assert.equal(failed.code, 1);
    assert.match(
      failed.err,
      /^warning: .* the steps have changed.*\n.* of earlier runs.*\njob\/lookup: none.csv: does not exist\n.* 2 records waiting/,
    );
    await pipeline(folder, dedupe, "sink: { file: new.jsonl }");
    const { code, err } = await once(folder, [...STATE, "--from-start"]);
    assert.equal(code, 0, err);
    assert.match(err, /waiting records of an earlier run \(2\) are dropped/);
    assert.match((await once(folder, STATE)).out, /^job: 0 accepted/);
    await once(folder, STATE, "other");
    for (const name of ["new", "other"]) {
      assert.equal(await read(folder, `${name}.jsonl`), rows(1, 5));
    }
  }));

Deno.test("--replay delivers each dead letter once from its stage, also after a failed replay", () =>
  withTempDir(async (folder) => {
    const count = 1_500;
    const input = Array.from({ length: count }, (_, i) => `{"id":${i},"n":"1,5","7":1.10}\n`);
    await write(folder, "in.jsonl", `${input.join("")}oops\n`);
    const small = "sink: { file: out.jsonl }, maxBufferedRecords: 400";
    const double = "{ set: { id: record.json.id * 2 } }";
    const parse = '{ parse: { n: { decimal: "," } } }';
    await pipeline(folder, `${double}, { parse: { n: number } }`);
    const replay = [...REJECTS, advised((await once(folder, REJECTS)).err)];
    await pipeline(folder, `${double}, ${parse}, ${BROKEN}`, small);
    const failed = await once(folder, replay);
    assert.equal(failed.code, 1);
    assert.match(failed.err, new RegExp(`^${count + 1} dead letters left in rejects.jsonl`));
    await pipeline(folder, `${double}, ${parse}`, small);
    assert.equal((await once(folder, replay)).code, 3);
    const rest = await read(folder, "rejects.jsonl");
    await write(folder, "rejects.jsonl", rest.trim().replace(/"payload_base64":"\w+=*"/, "oops"));
    const invalid = await once(folder, replay);
    assert.equal(invalid.code, 1);
    assert.match(invalid.err, /rejects.jsonl:1: is not a JSON object/);
    const corrected = `"payload":{"id":${count},"n":"1,5","7":1.10}`;
    await write(
      folder,
      "rejects.jsonl",
      rest.trim().replace(/"payload_base64":"\w+=*"/, corrected),
    );
    assert.equal((await once(folder, replay)).code, 0);
    assert.equal(await read(folder, "rejects.jsonl"), "");
    assert.deepEqual(
      (await read(folder, "out.jsonl")).trim().split("\n").sort(),
      Array.from({ length: count + 1 }, (_, i) => `{"id":${2 * i},"n":1.5,"7":1.10}`).sort(),
    );
  }));

Deno.test("--replay follows a sink that has moved, through a new mask, or says why it cannot", () =>
  withTempDir(async (folder) => {
    await write(folder, "in.jsonl", '{"id":1,"pin":"1234"}\n');
    const [routed, fixed] = ['{ file: "${record.json.to}.jsonl" }', "{ file: fixed.jsonl }"];
    const rejects = ["--rejects", "rejects.jsonl"];
    await pipeline(folder, "", `sinks: [${routed}, { file: all.jsonl }]`);
    assert.equal((await once(folder, rejects)).code, 3);
    const line = await read(folder, "rejects.jsonl");
    await pipeline(folder, "{ remove: [pin] }", `sinks: [{ file: all.jsonl }, ${fixed}]`);
    assert.equal((await once(folder, [...rejects, "--replay"])).code, 0);
    assert.equal(await read(folder, "all.jsonl"), '{"id":1,"pin":"1234"}\n');
    assert.equal(await read(folder, "fixed.jsonl"), '{"id":1}\n');

    await write(folder, "rejects.jsonl", line);
    await pipeline(
      folder,
      "",
      "sinks: [{ file: a.jsonl }, { file: b.jsonl }, { file: all.jsonl }]",
    );
    const { code, err } = await once(folder, [...rejects, "--replay"]);
    assert.deepEqual([code, await read(folder, "rejects.jsonl")], [1, line]);
    assert.match(
      err,
      /rejects.jsonl:1: several sinks are new.* remove the field place and set stage_id/,
    );
    const corrected = { ...JSON.parse(line), place: undefined, stage_id: "sink-2" };
    await write(folder, "rejects.jsonl", JSON.stringify(corrected));
    assert.equal((await once(folder, [...rejects, "--replay"])).code, 0);
    assert.deepEqual([await read(folder, "a.jsonl"), await read(folder, "b.jsonl")], [
      "",
      '{"id":1,"pin":"1234"}\n',
    ]);
  }));

Deno.test("a closed pipe ends the job, and does not hide its exit code", () =>
  withTempDir(async (folder) => {
    const exitCode = async () => {
      const child = spawn(folder, ["--timeout", "20s"]);
      await Promise.all([child.stdout.cancel(), child.stdin.close()]);
      const err = await new Response(child.stderr).text();
      return [(await child.status).code, err.split("\n")[0]];
    };
    await write(folder, "in.jsonl", rows(1, 3));
    await pipeline(folder, "", "sink: { stdout: {} }");
    assert.match(String(await exitCode()), /^1,job\/sink: standard output is closed/);
    await pipeline(folder, BROKEN);
    assert.deepEqual(await exitCode(), [1, "job/lookup: none.csv: does not exist"]);
  }));

Deno.test("/dev/stdin is standard input", () =>
  withTempDir(async (folder) => {
    await writeManifest(folder, "source: { file: /dev/stdin }, sink: { stdout: {} }");
    const job = start(folder, []);
    await job.write(rows(1, 2));
    await job.close();
    assert.equal((await job.ended).out, rows(1, 2));
  }));
