// Every process that has HTTP/2 sessions survives their end. glibc overwrites freed memory, so that reading it crashes.

import assert from "node:assert/strict";
import { once } from "node:events";
import http2 from "node:http2";
import type { AddressInfo } from "node:net";
import { join } from "@std/path";
import { Metadata, status as Code } from "@grpc/grpc-js";
import { readStream } from "../../lib/app/cli/client.ts";
import { ROOT } from "../../scripts/program.ts";
import { Project } from "../cluster/generated_services/project.ts";
import { eventually } from "../support/eventually.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { UnmetNeed } from "../support/needs/mod.ts";
import {
  PROTOS,
  runCommand,
  runDeno,
  runProgram,
  withNode,
  withTempDir,
} from "../support/nodes.ts";
import { until } from "../support/until.ts";

const PATCH = "lib/base/runtime/patch_http2.ts";
const env = { MALLOC_PERTURB_: "165", GLIBC_TUNABLES: "glibc.malloc.tcache_count=0" };

function test(name: string, body: () => Promise<void>): void {
  Deno.test(name, async () => {
    if (Deno.build.env !== "gnu") throw new UnmetNeed("glibc");
    await body();
  });
}

async function visitAndSayGoaway(address: string): Promise<void> {
  for (let i = 0; i < 20; i++) {
    const session = http2.connect(`http://${address}`);
    await Promise.race([once(session.request().end().resume(), "close"), once(session, "close")]);
    session.close();
    await once(session, "close");
  }
}

/** Starts a server that answers each call with a GOAWAY that ends its session at once. */
async function startLeavingServer() {
  let callCount = 0;
  const server = http2.createServer().on("stream", (stream) => {
    callCount++;
    stream.on("error", () => {}).session!.goaway(http2.constants.NGHTTP2_INTERNAL_ERROR);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    callCount: () => callCount,
    [Symbol.dispose]: () => void server.close(),
  };
}

/** Freed memory can also cause an endless loop, so the program has a time limit. */
function endSessions(ending: string, ...flags: string[]) {
  const program = [
    "-A",
    "--v8-flags=--expose-gc",
    "tests/runtime/programs/http2_sessions.ts",
    ending,
  ];
  return runCommand([
    "timeout",
    "--signal=KILL",
    "60",
    Deno.execPath(),
    "run",
    ...flags,
    ...program,
  ], { env });
}

test("Deno crashes after a GOAWAY without the patch", async () => {
  const { code } = await endSessions("the client says GOAWAY");
  assert.ok(code > 128, `exit code ${code}: if Deno no longer has the defect, the patch can go`);
});

test("with the patch, a session can end from any callback", async () => {
  const endings = [
    "the client says GOAWAY",
    "the server says GOAWAY",
    "a listener destroys its session",
  ];
  for (const ending of endings) {
    const { code, stdout, stderr } = await endSessions(ending, `--preload=./${PATCH}`);
    assert.deepEqual([code, stdout], [0, "alive\n"], `${ending}: ${stderr}`);
  }
});

for (
  const [name, ending, defect] of [
    ["a GOAWAY right behind a request ends a server", "goaway", /The stream has been destroyed/],
    ["a stream with unsent data outlives its reset", "reset", /^kept/],
  ] as const
) {
  test(`${name} only without the patch`, async () => {
    const program = ["-A", "tests/runtime/programs/http2_frames.ts", ending];
    const patched = await runDeno(["run", `--preload=./${PATCH}`, ...program]);
    assert.deepEqual([patched.code, patched.stdout], [0, "gone\n"], patched.stderr);
    const { stdout, stderr } = await runDeno(["run", ...program]);
    assert.match(stdout + stderr, defect, "Deno no longer has the defect; the patch can go");
  });
}

test("a node and a TypeScript service survive the GOAWAY of their clients and servers", () =>
  withNode((node) =>
    withTempDir(async (dir) => {
      await visitAndSayGoaway(node.address);
      using leaving = await startLeavingServer();
      await using sink = new Project("typescript", "sink", dir);
      await sink.create();
      sink.start({ ...env, CONVEYOR_SERVER: `${leaving.address},${node.address}` });
      const address = await until(
        "the service is registered",
        () => /registered \S+ at (\S+)/.exec(sink.read("log"))?.[1],
      );
      assert.ok(leaving.callCount() > 0);
      await visitAndSayGoaway(address);
      // A connection without calls must not hold up the stop.
      using silent = await Deno.connect({
        hostname: "127.0.0.1",
        port: Number(address.split(":")[1]),
      });
      await silent.read(new Uint8Array(1));
      await sink.stop();
      await node.stop();
    }), { env }));

test("a command survives the GOAWAY of a node", async () => {
  using leaving = await startLeavingServer();
  const { code, stderr } = await runProgram(["call", "ListServices", "--server", leaving.address], {
    env,
  });
  assert.deepEqual([code, leaving.callCount() > 0], [1, true], stderr);
});

test("a command takes a reset stream for a lost connection, after which a watch resumes", async () => {
  using leaving = await startLeavingServer();
  using client = new GrpcClient(leaving.address);
  const read = readStream(
    client.channel,
    PROTOS.registry.WatchServices,
    {},
    new Metadata(),
    () => true,
  );
  await assert.rejects(read, { code: Code.UNAVAILABLE, details: "connection lost" });
});

test("a node survives the GOAWAY of a service", () =>
  withNode((node) =>
    withTempDir(async (dir) => {
      using leaving = await startLeavingServer();
      const manifest = {
        apiVersion: "conveyor.etl/v1",
        kind: "Pipeline",
        metadata: { name: "leaving" },
        spec: { source: { generate: { rate: 100 } }, sink: { service: "leaving" } },
      };
      const [host = "", port] = leaving.address.split(":");
      await node.register({
        identity: { service_id: "leaving-1", name: "leaving", service_type: "SERVICE_TYPE_SINK" },
        endpoint: { host, port: Number(port) },
      });
      const file = join(dir, "pipeline.yaml");
      await Deno.writeTextFile(file, JSON.stringify(manifest));
      const applied = await runProgram(["apply", "-f", file, "--server", node.address]);
      assert.equal(applied.code, 0, applied.stderr);
      await eventually("the node has retried", () =>
        leaving.callCount() > 3 || !node.process.isRunning);
      assert.deepEqual(await node.ids(), ["leaving-1"]);
    }), { env }));

Deno.test("the TypeScript starter has the same patch", () => {
  const read = (path: string) => Deno.readTextFileSync(join(ROOT, path));
  assert.equal(read("config/templates/typescript/conveyor/patch_http2.ts"), read(PATCH));
});
