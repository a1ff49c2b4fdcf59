// `register` with real servers. The registry, as a client reads it, is the judge.

import assert from "node:assert/strict";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { HealthImplementation } from "grpc-health-check";
import { freeAddress } from "../../scripts/ports.ts";
import { TestAuthority } from "../support/certificates.ts";
import {
  PROTOS,
  runProgram,
  type TestNode,
  testsWithSharedNode,
  withTempDir,
} from "../support/nodes.ts";
import { jobCommand } from "../support/jobs.ts";
import { RegisterProcess } from "../support/register_process.ts";
import { ADMIN_TOKEN, withSecureNode } from "../support/secure_node.ts";
import { until } from "../support/until.ts";

const { Deregister, GetServiceEndpoints, ListServices } = PROTOS.registry;
const test = testsWithSharedNode();

function flags(name: string, endpoint: string): string[] {
  return ["--name", name, "--type", "lookup", "--endpoint", endpoint];
}

function register(node: TestNode, name: string, endpoint: string, ...rest: string[]) {
  const env = { CONVEYOR_SERVER: node.address };
  return new RegisterProcess([...flags(name, endpoint), ...rest], env);
}

async function find(node: TestNode, name: string) {
  return (await node.call(ListServices, { name, include_unhealthy: true })).services[0];
}

/** Waits until the service is an endpoint, is listed with this message, or is not listed. */
async function expect(node: TestNode, name: string, wanted: "endpoint" | "absent" | RegExp) {
  let found = "";
  await until(`${name}: ${wanted}`, async () => {
    const { endpoints } = await node.call(GetServiceEndpoints, { service_name: name });
    found = endpoints.length > 0
      ? "endpoint"
      : (await find(node, name))?.health?.message ?? "absent";
    return (wanted instanceof RegExp ? wanted.test(found) : wanted === found) || undefined;
  }, { state: () => found });
}

function serve(endpoint: string, handler: Deno.ServeHandler = () => new Response()) {
  const port = Number(endpoint.split(":")[1]);
  return Deno.serve({ hostname: "127.0.0.1", port, onListen() {} }, handler);
}

/** A command that listens, prints its signals, and ends with 7 at SIGTERM. */
function serverCommand(endpoint: string): string[] {
  const script = `
    for (const name of ["SIGHUP", "SIGQUIT", "SIGUSR1", "SIGUSR2", "SIGWINCH", "SIGALRM"]) process.on(name, () => console.log("got", name));
    process.on("SIGTERM", () => process.stderr.write("got SIGTERM\\n", () => process.exit(7)));
    console.log("pid", process.pid, JSON.stringify(process.argv.slice(1)));
    require("node:net").createServer((it) => it.destroy()).listen(${
    endpoint.split(":")[1]
  }, "127.0.0.1");`;
  return ["--", "node", "-e", script, "--", "--help", "007", "a b"];
}

test("a server is an endpoint exactly while it accepts connections", async (node) => {
  const endpoint = freeAddress();
  const fields = ["--label=zone=a=b", "--group=g", "--service-version=1.2", "--weight=3"];
  await using process = register(node, "plain", endpoint, ...fields);
  await process.waitFor(/waiting for the check to pass.*Connection refused/);
  assert.equal(await find(node, "plain"), undefined);
  for (let round = 0; round < 2; round++) {
    const server = serve(endpoint);
    await expect(node, "plain", "endpoint");
    await server.shutdown();
    await expect(node, "plain", /^check failed: Connection refused$/);
  }
  const { identity, metadata } = (await find(node, "plain"))!;
  assert.deepEqual(
    [
      identity?.service_id,
      identity?.group_id,
      identity?.version,
      metadata?.labels,
      metadata?.weight,
    ],
    [`plain-${endpoint}`, "g", "1.2", { zone: "a=b" }, 3],
  );
  process.signal("SIGINT");
  assert.equal(await process.exitCode(), 0);
  assert.equal(await find(node, "plain"), undefined);
});

test("a URL passes by its status, without a proxy, and its secrets are not shown", async (node) => {
  const endpoint = freeAddress();
  let status: number | undefined = 302;
  const release = Promise.withResolvers<Response>();
  const logins = new Set<string | null>();
  const server = serve(endpoint, ({ headers }) => {
    logins.add(headers.get("authorization"));
    return status ? new Response("", { status, headers: { location: "/" } }) : release.promise;
  });
  const url = `http://me:hunter2@${endpoint}/health?key=hunter2`;
  const env = {
    CONVEYOR_SERVER: node.address,
    HTTP_PROXY: `http://${freeAddress()}`,
    NO_PROXY: "",
    no_proxy: "",
  };
  await using process = new RegisterProcess([
    ...flags("web", endpoint),
    "--check",
    url,
    "--timeout=0.5",
  ], env);
  await expect(node, "web", "endpoint");
  status = 503;
  await expect(node, "web", /status 503/);
  status = undefined;
  await expect(node, "web", /no answer within 0.5 s/);
  release.resolve(new Response());
  await server.shutdown();
  await expect(node, "web", /^check failed: .*Connection refused$/);
  assert.deepEqual([...logins], [`Basic ${btoa("me:hunter2")}`]);
  assert.doesNotMatch(process.output, /hunter2/);
});

test("a gRPC server passes by the status of its health service", async (node) => {
  const endpoint = freeAddress();
  const health = new HealthImplementation({ "": "NOT_SERVING", "shop.Orders": "SERVING" });
  const server = new Server();
  health.addToServer(server);
  const credentials = ServerCredentials.createInsecure();
  await new Promise((resolve) => server.bindAsync(endpoint, credentials, resolve));
  try {
    await using _ = register(node, "orders", endpoint, "--check=grpc:shop.Orders");
    await expect(node, "orders", "endpoint");
    health.setStatus("shop.Orders", "NOT_SERVING");
    await expect(node, "orders", /status NOT_SERVING/);
    server.forceShutdown();
    await expect(node, "orders", /ECONNREFUSED [\d.:]+$/);
  } finally {
    server.forceShutdown();
  }
});

test("a check over TLS passes only with the authority of the server", (node) =>
  withTempDir(async (dir) => {
    const files = await (await TestAuthority.create(dir)).node("127.0.0.1");
    const cert = await Deno.readTextFile(files.cert);
    const key = await Deno.readTextFile(files.key);
    const options = { hostname: "127.0.0.1", port: 0, cert, key, onListen() {} };
    await using server = Deno.serve(options, () => new Response());
    const endpoint = `127.0.0.1:${server.addr.port}`;
    const check = [`--check=https://${endpoint}/`, "--endpoint-tls"];
    await using doubting = register(node, "doubted", endpoint, ...check);
    await using _ = register(node, "trusted", endpoint, ...check, "--check-ca", files.ca);
    await doubting.waitFor(/is not trusted: .*set --check-ca/);
    await expect(node, "trusted", "endpoint");
    assert.equal((await find(node, "trusted"))?.endpoint?.use_tls, true);
  }));

test("a command gets its arguments and signals, and gives its exit code", async (node) => {
  const endpoint = freeAddress();
  await using process = register(node, "child", endpoint, ...serverCommand(endpoint));
  await expect(node, "child", "endpoint");
  await process.waitFor(/\["--help","007","a b"\]/);
  for (const name of ["SIGHUP", "SIGQUIT", "SIGUSR1", "SIGUSR2", "SIGWINCH", "SIGALRM"] as const) {
    process.signal(name);
    await process.waitFor(new RegExp(`got ${name}`));
  }
  assert.doesNotMatch(process.output, /deregistered|Debugger/);
  const stoppedAt = performance.now();
  process.signal("SIGTERM");
  assert.equal(await process.exitCode(), 7);
  assert.equal(process.count(/got SIGTERM/), 1);
  // On a slow machine, the signal is passed on after its time limit.
  const isInOrder = /deregistered.*got SIGTERM/s.test(process.output);
  assert.ok(isInOrder || performance.now() - stoppedAt >= 2_000, process.output);
  assert.equal(await find(node, "child"), undefined);
});

test("a command serves for --stop-delay after it is deregistered", async (node) => {
  const endpoint = freeAddress();
  await using process = register(
    node,
    "slow",
    endpoint,
    "--stop-delay=2s",
    ...serverCommand(endpoint),
  );
  await expect(node, "slow", "endpoint");
  const stoppedAt = performance.now();
  process.signal("SIGTERM");
  await process.waitFor(/got SIGTERM/);
  assert.ok(performance.now() - stoppedAt >= 2_000);
  assert.match(process.output, /deregistered.*got SIGTERM/s);
  assert.equal(await process.exitCode(), 7);
});

test("a check has its Host, and fails only after --check-failures in a row", async (node) => {
  const endpoint = freeAddress();
  const statuses = [200, 500, 500, 200, 501, 502, 503];
  await using _ = serve(endpoint, ({ headers }) => {
    const isNamed = headers.get("host")?.startsWith("shop.test:");
    return new Response(null, { status: isNamed ? statuses.shift() ?? 200 : 404 });
  });
  const check = [
    `--check=http://${endpoint}/`,
    "--check-server-name=shop.test",
    "--check-failures=3",
  ];
  await using process = register(node, "patient", endpoint, ...check);
  await process.waitFor(/the check passes/, 2);
  assert.deepEqual(process.output.match(/status \d+/g), ["status 503"]);
});

test("a command that is killed or cannot start gives the exit code of a shell", async (node) => {
  const endpoint = freeAddress();
  await using process = register(node, "killed", endpoint, ...serverCommand(endpoint));
  await expect(node, "killed", "endpoint");
  await process.waitFor(/pid \d+ /);
  Deno.kill(Number(/pid (\d+)/.exec(process.output)![1]), "SIGKILL");
  assert.equal(await process.exitCode(), 137);
  assert.equal(await find(node, "killed"), undefined);
  await using realTime = register(node, "killed", endpoint, "--", "sh", "-c", "kill -35 $$");
  assert.equal(await realTime.exitCode(), 163);
  for (const [program, code] of [["no-such-program", 127], ["./deno.json", 126]] as const) {
    await using failed = register(node, "killed", endpoint, "--", program);
    assert.equal(await failed.exitCode(), code, failed.output);
    assert.match(failed.output, /^cannot start/);
  }
});

test("under nohup, register and its command survive a hang-up", async (node) => {
  const command = ["--", "sh", "-c", "kill -HUP $PPID $$; exit 5"];
  const env = { CONVEYOR_SERVER: node.address };
  await using process = new RegisterProcess([...flags("calm", freeAddress()), ...command], env, [
    "nohup",
  ]);
  assert.equal(await process.exitCode(), 5);
});

test("a removed service registers again, and a replaced one waits for its id", async (node) => {
  const first = freeAddress();
  const second = freeAddress();
  await using _first = serve(first);
  await using _second = serve(second);
  const port = async (name: string) => `127.0.0.1:${(await find(node, name))?.endpoint?.port}`;
  await using older = register(node, "twin", first, "--id=twin-1");
  await older.waitFor(/ registered/);
  await node.call(Deregister, { service_id: "twin-1" });
  await older.waitFor(/ registered/, 2);
  await using newer = register(node, "other", second, "--id=twin-1");
  await older.waitFor(/another process has this id/);
  assert.equal(await port("other"), second);
  newer.signal("SIGTERM");
  await older.waitFor(/ registered/, 3);
  assert.equal(await port("twin"), first);
  assert.equal(newer.count(/ registered/), 1);
});

Deno.test("a refused registration stops the command; a token that is revoked later does not", () =>
  withSecureNode(async (node) => {
    const { ca, cert, key } = node.client;
    const envOf = (token: string) => ({
      CONVEYOR_SERVER: node.grpcAddress,
      CONVEYOR_TLS__CA: ca,
      CONVEYOR_TLS__CERT: cert,
      CONVEYOR_TLS__KEY: key,
      CONVEYOR_TOKEN: token,
    });
    const admin = (...args: string[]) => runProgram(args, { env: envOf(ADMIN_TOKEN) });
    const token = (await admin("token", "create", "web", "--role=worker", "--only=web*")).stdout;
    const start = (name: string, endpoint = freeAddress()) =>
      new RegisterProcess([...flags(name, endpoint), ...serverCommand(endpoint)], envOf(token));

    const check = ["--check=grpc", "--endpoint-tls"];
    await using overTls = new RegisterProcess(
      [...flags("node", node.grpcAddress), ...check],
      envOf(ADMIN_TOKEN),
    );
    await using refused = start("shop");
    await using allowed = start("web");
    assert.equal(await refused.exitCode(), 1);
    assert.match(refused.output, /PERMISSION_DENIED/);
    assert.match(refused.output, /got SIGTERM/);
    await overTls.waitFor(/ registered/);
    await allowed.waitFor(/ registered/);
    await admin("token", "revoke", "web");
    await allowed.waitFor(/ERROR the service cannot stay listed.*revoked token/);
    allowed.signal("SIGHUP");
    await allowed.waitFor(/got SIGHUP/);
  }));

test("in a terminal, a SIGINT for register alone reaches a command whose check fails", async (node) => {
  const inTerminal = `
import os, pty, signal, subprocess, sys
reader, terminal = pty.openpty()
process = subprocess.Popen(sys.argv[1:], stdin=terminal, stdout=terminal, stderr=terminal)
seen = b""
while b"has started" not in seen:
    seen += os.read(reader, 4096)
process.send_signal(signal.SIGINT)
sys.exit(process.wait())`;
  const hangs = 'process.on("SIGINT", () => process.exit(9)); console.log("has", "started"); ' +
    "setTimeout(() => {}, 60_000)";
  const args = ["register", ...flags("hung", freeAddress()), "--", "node", "-e", hangs];
  const { code } = await new Deno.Command("python3", {
    args: ["-c", inTerminal, ...jobCommand(args)],
    env: { CONVEYOR_SERVER: node.address },
  }).output();
  assert.equal(code, 9);
});
