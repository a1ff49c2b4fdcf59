// Records that wait for their object: on a node, in a cluster and in a job.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { withCluster } from "../support/cluster.ts";
import { once, read, rows, writeManifest } from "../support/jobs.ts";
import { PROTOS, runProgram, TestNode, withTempDir } from "../support/nodes.ts";
import { MockS3, s3Error } from "../support/s3/mock.ts";
import { retry, until } from "../support/until.ts";

const COUNT = 30_000;
const LINES = rows(1, COUNT).trimEnd().split("\n");

async function apply(folder: string, server: string, spec: object) {
  await writeManifest(folder, JSON.stringify(spec).slice(1, -1));
  const { code, stderr } = await runProgram([
    "apply",
    "-f",
    join(folder, "job.yaml"),
    "--server",
    server,
  ]);
  assert.equal(code, 0, stderr);
}

async function describe(server: string): Promise<string> {
  return (await runProgram(["describe", "pipeline", "job", "--server", server])).stdout;
}

async function metric(node: TestNode, pattern: string): Promise<number> {
  const { http } = await node.process.event("serving");
  const text = await (await fetch(`http://${http}/metrics`)).text();
  return Number(new RegExp(`^${pattern} (.+)`, "m").exec(text)?.[1]);
}

const reaches = (node: TestNode, state: string, count: number) =>
  until(
    `${count} records are ${state}`,
    async () => await metric(node, `conveyor_ledger_records.*"${state}"}`) === count || undefined,
  );

/** The ledger counts a record before it is stored, and a sink holds it only afterwards. */
const allAreHeld = (node: TestNode) =>
  until(
    "all records are held",
    async () => await metric(node, "conveyor_buffer_used_records") === 0 || undefined,
  );

for (const follow of [false, true]) {
  const where = follow ? "on disk" : "in their source";
  Deno.test(`records wait ${where} beyond the buffer's limit, through a crash, a stop and an edit`, () =>
    withTempDir(async (folder) => {
      await using s3 = new MockS3();
      const path = join(folder, "in.jsonl");
      const specOf = (prefix: string, every: string) => ({
        source: { file: { path, follow } },
        sink: { s3: { ...s3.options, prefix, every } },
      });
      await Deno.writeTextFile(path, rows(1, COUNT));
      const start = () =>
        TestNode.start({ dataDir: join(folder, "data"), env: { CONVEYOR_STEPS__PATHS: folder } });
      let node = await start();
      try {
        await apply(folder, node.address, specOf("a/", "1h"));
        const areHeld = async (count: number) => {
          await reaches(node, "waiting", count);
          await allAreHeld(node);
        };
        await areHeld(COUNT);
        await node.crash();
        assert.deepEqual(s3.keys, []);
        node = await start();
        await areHeld(COUNT);
        await node.stop();
        assert.deepEqual([s3.keys.length, s3.lines()], [1, LINES]);

        await Deno.writeTextFile(path, rows(1, COUNT), { append: true });
        s3.intercept = ({ method, url }) =>
          method === "PUT" && url.includes("/denied/") ? s3Error(403, "AccessDenied") : undefined;
        node = await start();
        await areHeld(COUNT);
        await apply(folder, node.address, specOf("denied/", "200ms"));
        await reaches(node, "delivered", 2 * COUNT);
        await Deno.writeTextFile(path, rows(1, COUNT), { append: true });
        await until(
          "a denied write",
          () => s3.requests.find(({ url }) => url.includes("/denied/")),
        );
        await until(
          "the cause",
          async () =>
            /cannot write denied.*AccessDenied/s.test(await describe(node.address)) || undefined,
        );
        await apply(folder, node.address, specOf("b/", "200ms"));
        await reaches(node, "delivered", 3 * COUNT);
        await reaches(node, "waiting", 0);
        assert.deepEqual(s3.lines("a/"), [...LINES, ...LINES]);
        // A batch in flight during the edit can reach the new sink before all are redelivered.
        const written = s3.lines("b/");
        assert.equal(written.slice(-COUNT).join("\n"), LINES.join("\n"));
        assert.equal(new Set(written).size, COUNT);
      } finally {
        await node.crash();
      }
    }));
}

Deno.test("records of a followed object survive a crash after it was overwritten", () =>
  withTempDir(async (folder) => {
    await using s3 = new MockS3();
    const start = () => TestNode.start({ dataDir: join(folder, "data") });
    let node = await start();
    try {
      s3.put("in/a.jsonl", rows(1, 10));
      await apply(folder, node.address, {
        source: { s3: { ...s3.options, prefix: "in/", follow: true, interval: "200ms" } },
        sink: { s3: { ...s3.options, prefix: "out/", every: "1h" } },
      });
      await reaches(node, "waiting", 10);
      await allAreHeld(node);
      await node.crash();
      s3.put("in/a.jsonl", rows(11, 25));
      node = await start();
      await until(
        "both versions wait",
        async () => await metric(node, `conveyor_ledger_records.*"waiting"}`) >= 25 || undefined,
      );
      await allAreHeld(node);
      await node.stop();
      assert.deepEqual([...new Set(s3.lines("out/"))], LINES.slice(0, 25));
    } finally {
      await node.crash();
    }
  }));

Deno.test("a job does not replace a file that another of its sinks writes", () =>
  withTempDir(async (folder) => {
    await Deno.writeTextFile(join(folder, "in.jsonl"), '{"c":"a"}\n');
    await Deno.writeTextFile(join(folder, "a.jsonl"), "old\n");
    const source = { file: "in.jsonl" };
    await writeManifest(
      folder,
      "source: { file: in.jsonl }, sink: { file: { path: a.jsonl, replace: true } }",
    );
    for (const file of ["./a.jsonl", { path: "${record.json.c}.jsonl", replace: true }]) {
      const head = { apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name: "b" } };
      const manifest = JSON.stringify({ ...head, spec: { source, sink: { file } } });
      await Deno.writeTextFile(join(folder, "b.yaml"), manifest);
      const { code, err } = await once(folder, ["-f", "b.yaml"]);
      assert.match(err, /a.jsonl.*give each sink its own file/);
      assert.deepEqual([code === 0, await read(folder, "a.jsonl")], [false, "old\n"]);
    }
  }));

Deno.test("in a cluster, another node reads and writes what a killed one has held", () =>
  withTempDir((folder) =>
    withCluster(
      { size: 3, env: { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "3" } },
      async (cluster) => {
        await using s3 = new MockS3();
        s3.put("in/1.jsonl", rows(1, 100));
        const { addresses, client } = cluster.node(1);
        await retry("apply", () =>
          apply(folder, addresses.grpc, {
            source: { s3: { ...s3.options, prefix: "in/", follow: true, interval: "200ms" } },
            sink: { s3: { ...s3.options, prefix: "out/", every: "200ms" } },
          }));
        await retry("the first object is committed", async () => {
          const request = { source_id: "job/source" };
          const { offsets } = await client.call(PROTOS.checkpoint.GetSourceOffset, request);
          assert.ok(Object.values(offsets).some((offset) => offset !== "0"));
        });
        // Before the commit, an election can have repeated them.
        const first = s3.lines("out/");
        assert.deepEqual([...new Set(first)], LINES.slice(0, 100));
        s3.intercept = ({ method }) => method === "PUT" ? s3Error(503, "SlowDown") : undefined;
        s3.put("in/0.jsonl", rows(101, COUNT));
        const owner = await until("a blocked node", () =>
          cluster.nodes.find((it) =>
            it.process.log.some((line) =>
              /SlowDown/.test(JSON.stringify(line))
            )
          ));
        await owner.kill();
        s3.intercept = undefined;
        await until("all records", () => new Set(s3.lines("out/")).size >= COUNT || undefined);
        // A source that starts again, as after an election, repeats its last batch.
        const lines = s3.lines("out/");
        assert.equal([...new Set(lines)].join("\n"), LINES.join("\n"));
        assert.equal(lines.lastIndexOf(LINES[99]!), first.length - 1);
        for (const node of cluster.running) await node.kill();
      },
    )
  ));

Deno.test("a job replaces its file only if it succeeds", () =>
  withTempDir(async (folder) => {
    await writeManifest(
      folder,
      "source: { file: in.jsonl }, sink: { file: { path: out/a.csv, format: csv, replace: true } }",
    );
    const run = async (input: string, args: string[] = []) => {
      await Deno.writeTextFile(join(folder, "in.jsonl"), input);
      const { code } = await once(folder, args);
      assert.equal((await Array.fromAsync(Deno.readDir(join(folder, "out")))).length, 1);
      return [code === 0, await read(folder, "out/a.csv")];
    };
    assert.deepEqual(await run('{"a":1}\n{"b":2}\n'), [true, "a,b\n1,\n,2\n"]);
    assert.deepEqual(await run('{"a":3}\n{"torn\n'), [false, "a,b\n1,\n,2\n"]);
    assert.deepEqual(await run('{"a":3}\n', ["--data-dir", "state"]), [false, "a,b\n1,\n,2\n"]);
    assert.deepEqual(await run('{"a":3}\n'), [true, "a\n3\n"]);
    assert.deepEqual(await run(""), [true, ""]);
  }));

Deno.test("a job takes the credentials of its role", () =>
  withTempDir(async (folder) => {
    await using s3 = new MockS3();
    const role = {
      AccessKeyId: "rolekey",
      SecretAccessKey: "s",
      Token: "t",
      Expiration: "2099-01-01T00:00:00Z",
    };
    s3.intercept = ({ url }) => url.endsWith("/role") ? Response.json(role) : undefined;
    s3.put("a.jsonl", '{"a":1,"b":2}\n');
    await writeManifest(
      folder,
      `source: { s3: ${JSON.stringify(s3.options)} }, sink: { stdout: { format: csv } }`,
    );
    const { stdout, stderr } = await runProgram(["once", "-f", join(folder, "job.yaml")], {
      env: {
        AWS_ACCESS_KEY_ID: "",
        AWS_CONTAINER_CREDENTIALS_FULL_URI: `${s3.options.endpoint}/role`,
      },
    });
    assert.equal(stdout, "a,b\n1,2\n", stderr);
    assert.match(s3.requests.at(-1)!.headers.get("authorization")!, /Credential=rolekey\//);
  }));
